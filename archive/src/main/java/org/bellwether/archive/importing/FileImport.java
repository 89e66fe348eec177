package org.bellwether.archive.importing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Limits;
import org.bellwether.archive.importing.ImportState.StreamPosition;
import org.bellwether.redis.dump.RdbFileReader;

/// Loads RDB files and AOFs into the cluster. They are read twice, so that corruption or a key that does
/// not fit changes nothing.
public final class FileImport {
    private final SavedData data;
    private final ImportRun run;
    private final ImportClaim claim;

    private FileImport(SavedData data, ImportRun run, ImportClaim claim) {
        this.data = data;
        this.run = run;
        this.claim = claim;
    }

    /// Loads an RDB file, an AOF, or the directory of an AOF.
    ///
    /// @throws ImportException if it fails
    public static void load(Path path, ImportOptions options, ImportReporter reporter)
            throws IOException {
        try (var data = SavedData.open(path, options.spool())) {
            load(data, false, options, reporter);
        }
    }

    /// @param acceptsPart whether to load a corrupt file up to the corruption
    /// @throws ImportException if it fails
    public static void load(SavedData data, boolean acceptsPart, ImportOptions options,
            ImportReporter reporter) {
        try (var claim = new ImportClaim(options)) {
            try (var run = new ImportRun(options, reporter)) {
                new FileImport(data, run, claim).load(acceptsPart);
            } catch (ImportException failed) {
                throw claim.giveUp(failed);
            }
        }
    }

    private void load(boolean acceptsPart) {
        if (claim.read() == null && !run.options.flushes()) claim.requireNoKeys();
        run.warnOfEviction();
        if (!Files.isWritable(run.options.spool()))
            run.reporter.say("warning: cannot write to " + run.options.spool()
                    + ", so the import is slower; --spool names another directory");
        var check = new ImportCheck(run.options.excluded(), run.reporter);
        var checked = check.require(data, acceptsPart);
        var clock = new CopyProgress();
        begin(new SourceHistory(SourceHistory.NO_ID,
                HexFormat.of().toHexDigits(checked.checksum()), 0));
        try (var loader = new Loader(check.keys())) {
            var loaded = new SavedDataReader(data, loader, checked.records()).read();
            if (checked.flaws().isEmpty()
                    ? !loaded.equals(checked)
                    : loaded.records() != checked.records())
                throw ImportException
                        .refused("the " + data.name + " has changed while it was read");
            loader.copy.flush();
        }
        run.writer.drain();
        long keys = run.keyCounts().values().stream().mapToLong(Long::longValue).sum();
        run.writer.end();
        run.reporter.say("imported %,d keys in %.1f s".formatted(keys, clock.seconds()));
    }

    /// Without `--flush`, only the same data may replace what an interrupted import has loaded.
    private void begin(SourceHistory contents) {
        var loading = ImportState.loading(data.name, run.options.excluded(), Map.of(
                ImportState.ONLY_SHARD, new StreamPosition("file", 0, 0, 0, contents)));
        if (run.options.flushes()) {
            claim.takeAndFlush(loading, run.writer);
            return;
        }
        claim.takeAndKeep(data.name, found -> {
            if (found.positions().isEmpty()
                    ? !found.source().equals(data.name)
                    : !found.positions().equals(loading.positions()))
                throw ImportException.otherImport();
        }, run.writer);
        run.writer.change(loading, List.of(ImportedCommand.FLUSHALL));
    }

    private final class Loader implements SavedDataReader.Receiver, AutoCloseable {
        private static final int REPORT_EVERY_KEYS = 10_000;

        final SortedLoad copy = new SortedLoad(run.options.spool(), run::write, run.sortedKeys,
                this::onLoaded);
        private final CopyProgress progress = new CopyProgress();
        private final long snapshotKeys;

        Loader(long snapshotKeys) {
            this.snapshotKeys = snapshotKeys;
        }

        private void onLoaded() {
            run.copiedKeys.increment();
            if (run.copiedKeys.sum() % REPORT_EVERY_KEYS == 0) reportSnapshot();
        }

        private void reportSnapshot() {
            run.reporter.progress(run.describeCopy("loading", snapshotKeys, progress));
        }

        @Override
        public RdbFileReader.Visitor keys() {
            return run.rules.checking(copy);
        }

        @Override
        public void onCommand(int database, ReplicatedCommand command, boolean isOfRedis7) {
            copy.flush();
            if (command.isOfFunctions()) {
                run.write(command.asRepeatable());
            } else if (database < Limits.DATABASES || !command.name().equals("flushdb")) {
                // In a higher database, the check has allowed only commands without a key.
                for (var words : command.translate(run.rules, isOfRedis7))
                    run.writer.add(new ImportedCommand(database % Limits.DATABASES, words));
            }
        }

        @Override
        public void onProgress(long keys, double share) {
            run.tasks.check();
            if (run.copiedKeys.sum() < snapshotKeys)
                reportSnapshot();
            else
                run.reporter.progress(progress.describe("loading the commands", keys, share));
        }

        @Override
        public void close() {
            copy.close();
        }
    }
}
