package org.bellwether.storage.rocksdb;

import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Tells that a key is absent without a call into RocksDB. The scripts of job queues ask for more
/// absent keys than for present ones, and each write of a new key asks too.
///
/// A [KeyFilter] contains at least all keys of the tables: those of a view, which another thread
/// scans, and each key that was committed since that view. It never forgets a key, so it lets ever more
/// absent ones pass. A new one is built when lookups in vain have cost more than a scan will. So a
/// node that seldom looks for absent keys has no filter.
///
/// Scripts also ask again and again for keys that were deleted, which the filter lets pass. So the last
/// absent keys are remembered, each in one slot that the next key with that slot takes over.
///
/// An import sends its keys in descending order, so each is below all rows. That needs no filter.
///
/// *Threads.* The event loop.
final class AbsentKeys implements AutoCloseable {
    static final int MISSES_MIN = 4_096;
    /// A scan reads about this much in the time of one lookup.
    private static final int SCANNED_BYTES_PER_MISS = 4_096;
    private static final int SCANNED_KEYS_PER_MISS = 8;
    /// A scan of larger tables would keep the disk busy for too long.
    private static final long SCANNED_BYTES_MAX = 4L << 30;
    private static final int CAPACITY_MIN = 256 * 1024;
    private static final int CAPACITY_PER_KEY = 3;
    /// The keys of a larger commit would take too long to add.
    private static final int CHANGES_MAX = 100_000;
    private static final int RECENT_KEYS = 2_048;
    private static final int RECENT_KEY_BYTES_MAX = 256;

    /// The rows that an empty cluster keeps for itself are above this.
    private static final Bytes ABOVE_TEXT = Bytes.wrap(new byte[]{(byte) 0xff});

    private final @Nullable Bytes[] recent = new Bytes[RECENT_KEYS];
    private final int capacityMax;
    private @Nullable KeyFilter filter;
    private @Nullable Scan scan;
    /// No row is below this key; null if that is unknown.
    private @Nullable Bytes floor;
    private long misses;
    private boolean hasRecent;

    /// The next filter, while it is built.
    private static final class Scan {
        final KeyFilter filter;
        final View view;
        final Thread thread = Thread.ofPlatform().name("key-filter").daemon().unstarted(this::run);
        volatile boolean isComplete;
        boolean isCancelled;

        Scan(KeyFilter filter, View view) {
            this.filter = filter;
            this.view = view;
        }

        private void run() {
            try (view) {
                view.scan(Bytes.EMPTY, (key, _) -> {
                    filter.add(key);
                    return true;
                });
                isComplete = true;
            } catch (IllegalStateException | StorageException ended) {
                // The scan was cancelled, or a row is corrupt. A read of that row reports it.
            }
        }
    }

    /// @param bytesMax for one filter; two exist while the next is built
    AbsentKeys(long bytesMax) {
        this.capacityMax = (int) Math.min(bytesMax / KeyFilter.BYTES_PER_KEY, Integer.MAX_VALUE);
    }

    /// Returns true only if the tables have no such key.
    boolean isAbsent(Bytes key) {
        return floor != null && key.compareTo(floor) < 0 || isRecent(key)
                || filter != null && !filter.mayContain(key);
    }

    private boolean isRecent(Bytes key) {
        var known = recent[slotOf(key)];
        return known != null && known.hashCode() == key.hashCode() && known.equals(key);
    }

    private static int slotOf(Bytes key) {
        return key.hashCode() & RECENT_KEYS - 1;
    }

    /// Called for a key that has turned out to be absent.
    void remember(Bytes key) {
        if (capacityMax == 0 || key.length() > RECENT_KEY_BYTES_MAX) return;
        recent[slotOf(key)] = key;
        hasRecent = true;
    }

    /// Returns the size of the filters.
    long heapBytes() {
        return (filter == null ? 0 : filter.bytes()) + (scan == null ? 0 : scan.filter.bytes());
    }

    /// Called when RocksDB was asked for a key that it does not have.
    void missed(Database database) {
        finishScan();
        if (scan != null || ++misses < MISSES_MIN) return;
        long keys = database.metadata().keys();
        long bytes = database.fileBytes();
        if (misses < keys / SCANNED_KEYS_PER_MISS + bytes / SCANNED_BYTES_PER_MISS) return;
        misses = 0;
        if (keys >= capacityMax || bytes > SCANNED_BYTES_MAX) return;
        int capacity = (int) Math.min(capacityMax, Math.max(CAPACITY_MIN, CAPACITY_PER_KEY * keys));
        scan = new Scan(new KeyFilter(capacity), new RocksView(database));
        scan.thread.start();
    }

    private void finishScan() {
        if (scan == null || scan.thread.isAlive()) return;
        if (scan.isComplete && !scan.isCancelled) filter = scan.filter;
        scan = null;
    }

    /// Must get every commit.
    void committed(List<Change> changes, boolean isImporting) {
        if (changes.size() > CHANGES_MAX) forget();
        for (int i = 0; floor != null && i < changes.size(); i++) {
            var key = changes.get(i).key();
            // Other writes have no order that would repay these comparisons.
            if (key.compareTo(floor) < 0) floor = isImporting ? key : null;
        }
        if (hasRecent) {
            for (var change : changes)
                if (isRecent(change.key())) recent[slotOf(change.key())] = null;
        }
        if (filter != null) add(changes, filter);
        if (scan != null && !scan.isCancelled) add(changes, scan.filter);
    }

    private static void add(List<Change> changes, KeyFilter to) {
        for (var change : changes)
            if (change.value() != null) to.add(change.key());
    }

    /// Called when the tables have no row.
    void onTablesEmptied() {
        forget();
        floor = ABOVE_TEXT;
    }

    /// Called when the tables get keys in another way than by a commit.
    void forget() {
        floor = null;
        filter = null;
        Arrays.fill(recent, null);
        hasRecent = false;
        if (scan == null) return;
        scan.isCancelled = true;
        scan.view.close();
    }

    /// Waits until a scan has let go of the files.
    @Override
    public void close() {
        forget();
        if (scan != null) BacklogThread.awaitEnd(scan.thread::join);
    }
}
