package org.bellwether.archive.backups;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Versioned;
import org.bellwether.archive.backups.format.ArchiveKey;
import org.bellwether.archive.backups.format.ArchiveListing;
import org.bellwether.archive.backups.format.ClusterArchive;
import org.bellwether.archive.backups.format.LogPart;
import org.bellwether.archive.backups.store.ArchiveLocation;
import org.bellwether.archive.backups.store.ObjectStore;
import org.bellwether.raft.Entry;
import org.bellwether.storage.TableFormat;
import org.jspecify.annotations.Nullable;

/// One moment in an archive, and the objects that restore it.
public final class RestorePoint implements AutoCloseable {
    private final ObjectStore store;
    private final ClusterArchive archive;
    private final ArchiveListing.Chain chain;
    private final long atMillis;
    private final TableFormat.Head head;

    /// The moment that an operator asks for.
    ///
    /// @param cluster null if the location has only one
    /// @param at      null for the newest state
    public record Wish(ArchiveLocation from, @Nullable ClusterId cluster, @Nullable Instant at,
            @Nullable Path keyFile) {}

    private RestorePoint(ObjectStore store, Wish wish) throws IOException {
        this.store = store;
        this.archive = new ClusterArchive(store, clusterOf(store, wish),
                wish.keyFile() == null ? null : ArchiveKey.read(wish.keyFile()));
        this.atMillis = wish.at() == null ? Long.MAX_VALUE : wish.at().toEpochMilli();
        var listing = archive.list();
        var found = listing.chainFor(atMillis);
        if (listing.newest() == null)
            throw new IOException("the cluster has no checked backup there");
        if (found == null) {
            throw new IOException("it has no state of " + wish.at() + ", only of "
                    + listing.spans().stream().map(Object::toString)
                            .collect(Collectors.joining(", "))
                    + ". Leave out --at for the newest");
        }
        this.chain = found;
        this.head = archive.headOf(chain.base());
    }

    /// Finds the moment, and tries the key.
    ///
    /// @throws IOException with a message for the operator
    public static RestorePoint find(Wish wish) throws IOException {
        var store = wish.from().open();
        try {
            return new RestorePoint(store, wish);
        } catch (IOException | RuntimeException failed) {
            store.close();
            throw failed;
        }
    }

    private static ClusterId clusterOf(ObjectStore store, Wish wish) throws IOException {
        if (wish.cluster() != null) return wish.cluster();
        var clusters = ClusterArchive.clustersIn(store);
        if (clusters.size() == 1) return clusters.getFirst();
        throw new IOException(clusters.isEmpty()
                ? "there are no backups"
                : "it has backups of the clusters " + clusters + "; choose one with --cluster");
    }

    /// Returns the moment; for the newest state, the time up to which that is known to be complete.
    public Instant time() {
        return Instant.ofEpochMilli(Math.min(atMillis, chain.untilMillis()));
    }

    /// Returns the head of the backup with which the restore begins.
    public TableFormat.Head head() {
        return head;
    }

    /// Passes on the rows of that backup.
    public void readRows(BiConsumer<Bytes, Versioned> rows) throws IOException {
        archive.read(chain.base(), (key, row) -> {
            rows.accept(key, row);
            return true;
        });
    }

    /// Passes on the entries between that backup and the moment. One without a time, such as a change of
    /// the users, is passed on only if it is known to lie before the moment.
    ///
    /// @param millisOf returns the time of an entry, or 0
    public void readEntries(ToLongFunction<Entry> millisOf, LogPart.EntrySink sink)
            throws IOException {
        long[] next = {chain.base().index() + 1};
        var undated = new ArrayList<Entry>();
        for (var part : chain.log()) {
            archive.read(part, entry -> {
                if (entry.index() != next[0]) return;
                long millis = millisOf.applyAsLong(entry);
                if (millis > atMillis) return;
                next[0]++;
                undated.add(entry);
                if (millis != 0) passOn(undated, sink);
            });
            if (next[0] <= part.last()) return;
            if (part.untilMillis() <= atMillis) passOn(undated, sink);
        }
    }

    private static void passOn(List<Entry> entries, LogPart.EntrySink sink) throws IOException {
        for (var entry : entries)
            sink.accept(entry);
        entries.clear();
    }

    @Override
    public void close() {
        store.close();
    }
}
