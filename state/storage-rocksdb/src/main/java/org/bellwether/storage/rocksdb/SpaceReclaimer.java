package org.bellwether.storage.rocksdb;

import java.time.Duration;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.SyncedLog;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/// Returns the space of deleted rows to the disk.
///
/// RocksDB writes and merges files when new data arrives. A tombstone is tiny, however large its row is, so after a
/// delete nothing happens on an idle or full node. This class counts by how much the rows have shrunk. A *pass* then
/// writes the tombstones to a file. If that is worth the work, or space is lacking, it also merges all levels into the
/// last one, in the steps of [CompactionPace]. A queue that is filled as fast as it is emptied causes no pass.
///
/// While the rows keep shrinking and the disk has room, the pass waits. It would rewrite rows that are
/// about to be deleted, such as the rest of a backlog that workers drain.
///
/// *Threads.* The event loop. A pass has a thread of its own, because it can take many minutes.
final class SpaceReclaimer {
    /// Less than this fraction of a memtable is not worth a file.
    private static final int MEMTABLE_SHARE = 8;
    /// All levels are merged when the rows have shrunk by this fraction of the files.
    private static final int FILES_SHARE = 10;
    /// More deletes usually follow, and new data may soon take the place of the old.
    private static final long DELAY_NANOS = Duration.ofSeconds(3).toNanos();
    /// Shrinking by this much restarts the delay. That takes about 100 jobs of 1 KB a second.
    private static final long DRAIN_BYTES_MIN = 256 << 10;
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    /// RocksDB looks for free space every 5 s.
    private static final long RETRY_NANOS = Duration.ofSeconds(6).toNanos();

    private final Database database;
    private final CompactionPace pace;
    private final SyncedLog log;
    private final long shrunkBytesMin;
    /// By how much the rows have shrunk since the last pass, and since the last merge of all levels.
    private long shrunkSincePass;
    private long shrunkSinceMerge;
    /// Whether rows were replaced or deleted since that merge. That is unknown for files of an earlier process.
    private boolean mayHaveOldRows = true;
    /// When the next pass was last postponed, and `shrunkSincePass` at that time.
    private long postponedNanos = System.nanoTime();
    private long shrunkWhenPostponed;
    private @Nullable Pass latest;
    private @Nullable DuePass due;
    /// Whether files may hold deleted rows that a view needed during a pass, which sets this.
    private volatile boolean mayHaveKeptRows;
    /// Whether a view was open when a pass merged all levels, which sets this.
    private volatile boolean hasMergedBesideView;
    private boolean isFlushDue;
    private long revisitedNanos = System.nanoTime();

    /// A pass that waits until the log has synced its deletes, since RocksDB gets them no earlier.
    private record DuePass(CommitMetadata after, long sinceNanos, boolean merges,
            boolean retries) {}

    SpaceReclaimer(Database database, CompactionPace pace, RocksConfig config, SyncedLog log) {
        this.log = log;
        this.database = database;
        this.pace = pace;
        this.shrunkBytesMin = config.memtableBytes() / MEMTABLE_SHARE;
    }

    /// @param replaces whether the commit has deleted all other rows
    void committed(CommitSummary commit, boolean replaces) {
        long shrunk = commit.shrunkBytes() + (replaces ? pace.fileBytes() : 0);
        mayHaveOldRows |= replaces || commit.replacesRows();
        shrunkSincePass = Math.max(0, shrunkSincePass + shrunk);
        shrunkSinceMerge = Math.max(0, shrunkSinceMerge + shrunk);
    }

    /// Called regularly. Starts a pass if one is due, and returns whether it did.
    boolean poll(long now) {
        if (mayHaveKeptRows && now - revisitedNanos >= PAUSE_NANOS) revisitKeptRows(now);
        if (due == null) plan(now);
        var next = due;
        if (next == null) return false;
        // The log itself may be waiting for the space.
        boolean isOverdue = pace.lacksSpace() && now - next.sinceNanos >= RETRY_NANOS;
        if (!log.covers(next.after) && !isOverdue) return false;
        due = null;
        database.references.acquire("the storage");
        latest = new Pass(next.merges, next.retries);
        latest.thread.start();
        return true;
    }

    /// Makes RocksDB rewrite the files in which a merge has kept deleted rows for a view. It looks
    /// for them only when a snapshot is released, among files older than the last write,
    /// and not while it rewrites one. So this is repeated until no view or merge is in the way.
    /// RocksDB 11 then still waits for a flush, which an idle node gets from a pass without a merge.
    private void revisitKeptRows(long now) {
        revisitedNanos = now;
        // Cleared before the check, so that a pass that ends meanwhile is not forgotten.
        mayHaveKeptRows = false;
        var db = database.db();
        if (hasViewsOrMerges(db)) {
            mayHaveKeptRows = true;
        } else if (hasMergedBesideView) {
            hasMergedBesideView = false;
            isFlushDue = true;
        }
        try (var snapshot = db.getSnapshot()) {
            db.releaseSnapshot(snapshot);
        }
    }

    private static boolean hasViewsOrMerges(RocksDB db) {
        try {
            return hasViews(db)
                    || db.getLongProperty("rocksdb.compaction-pending") > 0
                    || db.getLongProperty("rocksdb.num-running-compactions") > 0;
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot read the storage engine's statistics", failed);
        }
    }

    private static boolean hasViews(RocksDB db) throws RocksDBException {
        return db.getLongProperty("rocksdb.num-snapshots") > 0;
    }

    private void plan(long now) {
        boolean keepsShrinking = shrunkSincePass - shrunkWhenPostponed >= DRAIN_BYTES_MIN;
        if (shrunkSincePass < shrunkBytesMin || keepsShrinking && !pace.hasLittleSpace()) {
            postponedNanos = now;
            shrunkWhenPostponed = shrunkSincePass;
        }
        boolean isUrgent = pace.lacksSpace();
        if (latest != null && !latest.allowsNext(now, isUrgent)) return;
        boolean retries = latest != null && latest.hasFailed;
        boolean needsSpace = isUrgent && mayHaveOldRows && !pace.isCatchingUp();
        if (!needsSpace && !retries && now - postponedNanos < DELAY_NANOS) {
            if (isFlushDue) schedule(now, false, false);
            return;
        }
        boolean merges = needsSpace || retries
                || shrunkSinceMerge >= pace.fileBytes() / FILES_SHARE;
        shrunkSincePass = 0;
        shrunkWhenPostponed = 0;
        if (merges) {
            shrunkSinceMerge = 0;
            mayHaveOldRows = false;
        }
        schedule(now, merges, retries);
    }

    private void schedule(long now, boolean merges, boolean retries) {
        isFlushDue = false;
        database.freezeAll();
        due = new DuePass(database.metadata(), now, merges, retries);
    }

    /// Makes a running pass end soon.
    void cancel() {
        if (latest != null) latest.cancel();
    }

    /// Ends a running pass, and waits until it has released the database.
    void close() {
        cancel();
        if (latest != null) latest.await();
    }

    private final class Pass {
        final Thread thread = Thread.ofPlatform().name("tables-space").daemon()
                .unstarted(this::run);
        private final boolean merges;
        private final boolean retries;
        private final CompactRangeOptions options = new CompactRangeOptions()
                .setExclusiveManualCompaction(false).setAllowWriteStall(true);
        private final long begunNanos = System.nanoTime();
        /// Published by `hasEnded`.
        private long endedNanos;
        private boolean hasFailed;
        private volatile boolean hasEnded;

        Pass(boolean merges, boolean retries) {
            this.merges = merges;
            this.retries = retries;
        }

        private void run() {
            try {
                database.whileDraining(this::reclaim);
            } finally {
                end();
                database.references.release();
            }
        }

        private void reclaim() {
            try {
                database.drain();
                // RocksDB skips the flush of an empty memtable.
                if (!merges) database.advanceSequence();
                database.flush();
                if (merges && hasViews(database.db())) hasMergedBesideView = true;
                if (retries) divertNewFiles(database.db());
                if (merges) database.db().compactRange(null, null, null, options);
                database.advanceSequence();
                mayHaveKeptRows = true;
                database.drain(); // Measures the space again.
            } catch (RocksDBException | StorageException later) {
                // [DatabaseHealth] learns of the error from the flush, or from RocksDB's error counter.
                hasFailed = true;
            }
        }

        /// Merges the new files into an empty level, because their merge with the first level may be the one that is too
        /// large. RocksDB moves them on from there in small steps. A small merge also makes it forget that space was lacking.
        private static void divertNewFiles(RocksDB db) throws RocksDBException {
            var files = db.getColumnFamilyMetaData().levels().getFirst().files();
            if (files.isEmpty()) return;
            int level = (int) Math.max(1, db.getLongProperty("rocksdb.base-level") - 2);
            try (var plain = new CompactionOptions()
                    .setCompression(CompressionType.NO_COMPRESSION)) {
                db.compactFiles(plain, files.stream().map(SstFileMetaData::fileName).toList(),
                        level, 0, null);
            }
        }

        private synchronized void end() {
            options.close();
            endedNanos = System.nanoTime();
            hasEnded = true;
        }

        synchronized void cancel() {
            if (!hasEnded) options.setCanceled(true);
        }

        /// Unless space is lacking, passes take at most half of the time.
        boolean allowsNext(long nowNanos, boolean isUrgent) {
            if (!hasEnded) return false;
            long pause = isUrgent && !hasFailed ? 0 : endedNanos - begunNanos;
            return nowNanos - endedNanos >= Math.max(pause, hasFailed ? RETRY_NANOS : PAUSE_NANOS);
        }

        void await() {
            BacklogThread.awaitEnd(thread::join);
        }
    }
}
