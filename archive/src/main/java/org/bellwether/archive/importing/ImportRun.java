package org.bellwether.archive.importing;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import org.bellwether.archive.resp.ServerError;
import org.bellwether.redis.toolkit.Words;
import org.jspecify.annotations.Nullable;

/// What the parts of one running import share. It owns the cluster's note until another process takes it.
final class ImportRun implements AutoCloseable {
    final ImportOptions options;
    final ImportReporter reporter;
    final ImportTasks tasks = new ImportTasks();
    final KeyRules rules;
    final ImportWriter writer;
    final LongAdder copiedKeys = new LongAdder();
    /// Collects the keys that the source changes; null until a comparison needs them.
    private volatile @Nullable ChangedKeys changed;

    /// Begins an import, or takes over the unfinished one of the same source.
    ///
    /// @param shards the names of the source's shards
    /// @throws ImportException if the cluster has other data
    ImportRun(String source, List<String> shards, ImportOptions options, ImportReporter reporter) {
        this.options = options;
        this.reporter = reporter;
        this.rules = new KeyRules(options.excluded());
        ImportState state;
        try (var cluster = new ClusterConnection(options.cluster(), null)) {
            String note;
            do {
                note = cluster.note();
                state = new ImportState(source, options.excluded(), UUID.randomUUID().toString(),
                        positionsToKeep(source, note, cluster));
                state.positions().keySet().retainAll(shards);
            } while (!cluster.replaceAnyNote(note, state.toNote()));
        }
        this.writer = new ImportWriter(connect(), tasks, state);
        writer.start();
    }

    private Map<String, ImportState.StreamPosition> positionsToKeep(String source, String note,
            ClusterConnection cluster) {
        if (options.flushes()) return new TreeMap<>();
        if (note.isEmpty()) {
            if (cluster.require("INFO", it -> it.info("keyspace")).isEmpty())
                return new TreeMap<>();
            throw ImportException.refused("the cluster has keys; --flush deletes them all first");
        }
        var earlier = ImportState.parse(note);
        if (!earlier.source().equals(source)) {
            throw ImportException.refused("the cluster has another unfinished import; see"
                    + " `bell import status`. --flush deletes all keys, and begins this one");
        }
        return earlier.excluded().equals(options.excluded())
                ? earlier.positions()
                : new TreeMap<>();
    }

    /// Returns a connection that waits for the cluster for as long as the import runs.
    ClusterConnection connect() {
        return new ClusterConnection(options.cluster(), why -> {
            tasks.check();
            reporter.say(why);
        });
    }

    /// Returns the receiver of keys that are copied into the cluster.
    ///
    /// @param replaces whether the cluster may have these keys
    KeyCommandMaker newCopy(boolean replaces) {
        return new KeyCommandMaker(writer::add, code -> loadFunctions(
                Words.of("FUNCTION", "LOAD", "REPLACE", code)), copiedKeys, replaces);
    }

    /// Sends a `FUNCTION` command that can be repeated. Libraries are no keys, so it needs no batch.
    void loadFunctions(List<byte[]> command) {
        try (var cluster = connect()) {
            cluster.require("a library of functions", it -> {
                try {
                    return it.call(command.toArray());
                } catch (ServerError error) {
                    if ("ERR Library not found".equals(error.getMessage())) return null;
                    throw error;
                }
            });
        }
    }

    /// Returns the keys that the source changes from now on.
    ChangedKeys watchChanges() {
        var keys = new ChangedKeys();
        changed = keys;
        return keys;
    }

    /// Returns null unless a comparison needs the changed keys.
    @Nullable
    ChangedKeys changed() {
        return changed;
    }

    /// Reports the keys that patterns have excluded.
    void reportExcluded() {
        if (rules.excludedKeys.sum() > 0)
            reporter.say("--exclude has left out %,d keys".formatted(rules.excludedKeys.sum()));
    }

    @Override
    public void close() {
        tasks.close();
    }
}
