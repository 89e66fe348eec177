package org.bellwether.storage.rocksdb;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Fits RocksDB's merges of files to the disk, and keeps space free for them.
///
/// Deleted rows leave the disk only in a merge, which writes its new files before it deletes the old ones. A merge that
/// runs out of space is worse than none: RocksDB then starts no other unless twice its input is free. So:
/// * A merge takes only a small part of the space that the tables have or can get, a *step*.
/// * With little free space, new files are merged at once. Otherwise their old values could fill the disk.
/// * New data waits, and is then refused, while it would take the space that merges need.
///
/// *Threads.* One at a time calls [#adapt], but not the event loop. The results can be read on any thread.
final class CompactionPace {
    /// Little space is less than this number of memtables, besides the space for merges. That is more than the files
    /// which RocksDB normally collects.
    private static final long MEMTABLES = 12;
    /// As many memtables as can be accepted, but not flushed yet.
    private static final long FLUSHED_MEMTABLES = 4;
    private static final long STEPS_PER_DISK = 32;
    private static final long FILES_PER_STEP = 4;
    /// A merge may exceed its step by some files.
    private static final long RESERVED_STEPS = 2;
    // RocksDB's defaults, which suit large disks.
    private static final long STEP_BYTES_MAX = 1600 << 20;
    private static final long FILE_BYTES_MAX = 64 << 20;
    private static final long FIRST_LEVEL_BYTES_MAX = 256 << 20;

    private static final long GRACE_NANOS = Duration.ofSeconds(5).toNanos();
    /// Listing the files of large tables takes milliseconds.
    private static final long IDLE_CHECK_NANOS = Duration.ofMillis(50).toNanos();

    private final RocksDB db;
    private final File directory;
    private final boolean compacts;
    private volatile boolean hasBadBlock;
    private final long memtableBytes;
    /// 0 while RocksDB starts no merge.
    private long stepBytes;
    private volatile boolean hasLittleSpace;
    private boolean mergesAtOnce;
    private long errorsSeen;
    private long errorNanos = System.nanoTime() - GRACE_NANOS;
    private volatile long checkedNanos;
    private volatile long fileBytes;
    private volatile boolean isShortOfSpace;
    private volatile boolean lacksSpace;
    private volatile boolean isMergingNewFiles;
    private volatile long lackingSinceNanos;

    CompactionPace(RocksDB db, Path directory, RocksConfig config, boolean hasBadBlock) {
        this.db = db;
        this.directory = directory.toFile();
        this.compacts = config.compacts();
        this.hasBadBlock = hasBadBlock;
        this.memtableBytes = config.memtableBytes();
    }

    boolean merges() {
        return compacts && !hasBadBlock;
    }

    /// Ends the merges for good, from the next [#adapt] on. RocksDB accepts no write after a merge
    /// has met a bad block.
    void stopMerges() {
        hasBadBlock = true;
    }

    /// Returns the size of all files with rows, as of the last check.
    long fileBytes() {
        return fileBytes;
    }

    /// Whether a file of this size is small enough for the merges. For the thread that calls [#adapt].
    boolean allowsFileOf(long bytes) {
        return !hasLittleSpace && bytes <= stepBytes / FILES_PER_STEP;
    }

    /// Whether the disk has room for only a few more memtables, or hardly for the merges that wait.
    boolean hasLittleSpace() {
        return hasLittleSpace;
    }

    /// Whether the space that merges need may soon be lacking.
    boolean isShortOfSpace() {
        return isShortOfSpace;
    }

    /// Whether less is free than merges need.
    boolean lacksSpace() {
        return lacksSpace;
    }

    /// Whether space is lacking for so long that the disk counts as full. The time in which
    /// merges catch up does not count.
    boolean isStuck() {
        return lacksSpace && System.nanoTime() - lackingSinceNanos > GRACE_NANOS;
    }

    /// Whether a running merge may yet end a lack of space.
    boolean isCatchingUp() {
        return isMergingNewFiles && !isStuck();
    }

    /// Whether all writes must wait for a merge. Deletes write rows too, and could otherwise use up the rest.
    boolean delaysWrites() {
        return lacksSpace && (isMergingNewFiles || !isStuck());
    }

    /// Whether [#adapt] should look for space again, although nothing was written.
    boolean isCheckDue() {
        return lacksSpace && System.nanoTime() - checkedNanos >= IDLE_CHECK_NANOS;
    }

    /// Checks the free space. Takes a few microseconds while there is plenty. The first call enables merges.
    void adapt() {
        if (!compacts) return;
        checkedNanos = System.nanoTime();
        long free = directory.getUsableSpace();
        if (hasBadBlock) {
            goOnWithoutMerges(free);
            return;
        }
        try {
            fileBytes = db.getLongProperty("rocksdb.live-sst-files-size");
            long step = step(fileBytes + free);
            long reserved = Math.min(fileBytes, RESERVED_STEPS * step);
            // Twice as much before it returns to normal, so that it does not change all the time.
            long factor = hasLittleSpace ? 2 : 1;
            long little = MEMTABLES * memtableBytes + reserved;
            // Merges that are behind can need more. RocksDB's estimate is too high, but is cheap.
            long behind = Math.min(fileBytes,
                    db.getLongProperty("rocksdb.estimate-pending-compaction-bytes"));
            long needed = free < factor * (little + behind) ? bytesForMerges(reserved) : 0;
            hasLittleSpace = free < factor * Math.max(little, needed);
            isShortOfSpace = free < 2 * needed;
            boolean lacking = free < needed;
            // A slow merge does not make the disk full, because its end reduces the need.
            if (!lacksSpace || isCatchingUp()) lackingSinceNanos = checkedNanos;
            lacksSpace = lacking;
            if (step != stepBytes || hasLittleSpace != mergesAtOnce) setOptions(step);
        } catch (RocksDBException later) {
            // RocksDB also writes the options to a file. The next call tries again.
        }
    }

    /// Only the flushes need space then.
    private void goOnWithoutMerges(long free) {
        if (!lacksSpace) lackingSinceNanos = checkedNanos;
        lacksSpace = free < FLUSHED_MEMTABLES * memtableBytes;
        isShortOfSpace = free < 2 * FLUSHED_MEMTABLES * memtableBytes;
        isMergingNewFiles = false;
        if (stepBytes == 0) return;
        try {
            db.setOptions(
                    MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
            stepBytes = 0;
        } catch (RocksDBException later) {
            // The next call tries again.
        }
    }

    /// Keeps the current step unless it is far off, because the free space changes all the time.
    private long step(long diskBytes) {
        long wanted = Math.min(Math.max(diskBytes / STEPS_PER_DISK, memtableBytes / 4),
                STEP_BYTES_MAX);
        return Math.abs(wanted - stepBytes) > stepBytes / 3 ? wanted : stepBytes;
    }

    /// A memtable needs its space twice: as a new file, and in the merge of that file.
    private long bytesForMerges(long reserved) throws RocksDBException {
        var levels = db.getColumnFamilyMetaData().levels();
        long newFiles = levels.getFirst().size();
        long firstLevel = levels.get((int) db.getLongProperty("rocksdb.base-level")).size();
        // The first level grows beyond its step while merges are behind.
        long waiting = newFiles + Math.max(0, firstLevel - reserved);
        isMergingNewFiles = waiting >= memtableBytes / 2 && isMerging();
        // Such small tables have no space to give back.
        if (newFiles == 0 && fileBytes < memtableBytes) return 0;
        // Up to a memtable of rows is accepted before it reaches RocksDB. On a small disk, that would
        // take the space of a whole merge.
        long accepted = Math.min(reserved, memtableBytes);
        return reserved + waiting + 2 * accepted
                + 2 * db.getLongProperty("rocksdb.cur-size-all-mem-tables");
    }

    /// RocksDB counts a merge as running also while it waits to try it again.
    private boolean isMerging() throws RocksDBException {
        long errors = db.getLongProperty("rocksdb.background-errors");
        if (errors != errorsSeen) errorNanos = checkedNanos;
        errorsSeen = errors;
        return checkedNanos - errorNanos > GRACE_NANOS
                && db.getLongProperty("rocksdb.num-running-compactions") > 0;
    }

    /// Each new file holds the metadata, so it overlaps most of the first level, and is merged with all of that.
    private void setOptions(long step) throws RocksDBException {
        db.setOptions(MutableColumnFamilyOptions.builder().setDisableAutoCompactions(false)
                .setLevel0FileNumCompactionTrigger(hasLittleSpace ? 1 : Tuning.LEVEL0_FILES)
                .setMaxBytesForLevelBase(Math.min(step, FIRST_LEVEL_BYTES_MAX))
                .setTargetFileSizeBase(Math.min(step / FILES_PER_STEP, FILE_BYTES_MAX))
                .setMaxCompactionBytes(step).build());
        stepBytes = step;
        mergesAtOnce = hasLittleSpace;
    }
}
