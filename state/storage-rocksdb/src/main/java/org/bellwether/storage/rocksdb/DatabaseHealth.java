package org.bellwether.storage.rocksdb;

import java.util.function.BooleanSupplier;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.StorageFullException;
import org.bellwether.storage.TableCorruption.Severity;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Whether a database works, is behind with its files, has a full disk, or has failed for good.
///
/// *Threads.* The current state can be read on any thread. The event loop, which must not wait, calls [#isCheckDue],
/// [#check] and [#addWrittenBytes]. The writing thread calls [#probe], which writes.
final class DatabaseHealth {
    /// RocksDB's default limits for delaying writes; here the node reduces the load instead.
    private static final int LEVEL0_FILES_MAX = 20;
    private static final long BEHIND_BYTES_MAX = 64L << 30;

    private final RocksDB db;
    private final RocksConfig config;
    private final WriteOptions writing;
    private final BooleanSupplier merges;
    /// Bytes written since the last check.
    private long bytesSinceCheck;
    private long errorsSeen;
    /// A background thread of RocksDB has reported an error.
    private volatile boolean hasBackgroundError;
    private volatile boolean behind;
    private volatile boolean full;
    private volatile boolean closedForWrites;
    private volatile @Nullable StorageException broken;

    DatabaseHealth(RocksDB db, RocksConfig config, WriteOptions writing, BooleanSupplier merges) {
        this.db = db;
        this.config = config;
        this.writing = writing;
        this.merges = merges;
    }

    /// After a failure, all calls fail.
    void requireWorking() {
        var why = broken;
        if (why == null) return;
        var told = "the storage engine has failed: " + why.getMessage();
        throw why instanceof CorruptStorageException corrupt
                ? new CorruptStorageException(told, why, corrupt.afterRestart().severity())
                : new StorageException(told, why);
    }

    boolean isFull() {
        return full;
    }

    /// Whether RocksDB accepts no more writes until it is opened again, although the disk works.
    boolean isClosedForWrites() {
        return closedForWrites;
    }

    /// Whether too many changes wait to be written to files. On a full disk they wait for space instead.
    boolean isBehind() {
        return behind && !full;
    }

    /// Whether a [#probe] is necessary to find out if RocksDB accepts writes.
    boolean isInDoubt() {
        return hasBackgroundError || full;
    }

    void addWrittenBytes(long bytes) {
        bytesSinceCheck += bytes;
    }

    /// A check takes about a microsecond. It is due when enough data was written that the result may have changed.
    boolean isCheckDue() {
        return full || behind || bytesSinceCheck >= config.memtableBytes() / 4;
    }

    void check() {
        bytesSinceCheck = 0;
        try {
            long errors = db.getLongProperty("rocksdb.background-errors");
            if (errors != errorsSeen) hasBackgroundError = true;
            errorsSeen = errors;
            behind = isFlushBehind() || merges.getAsBoolean() && isCompactionBehind();
        } catch (RocksDBException failed) {
            throw failed("cannot check the state of the storage engine", failed);
        }
    }

    /// A memtable ends with a whole batch, so it can be several times its size. Only a write
    /// starts the flush of the active one, which therefore must not stop writes by itself.
    private boolean isFlushBehind() throws RocksDBException {
        long waiting = db.getLongProperty("rocksdb.num-immutable-mem-table");
        long bytesMax = config.memtableBytes() * (config.memtablesMax() + 1);
        return waiting >= config.memtablesMax()
                || waiting > 0 && db.getLongProperty("rocksdb.cur-size-all-mem-tables") >= bytesMax;
    }

    private boolean isCompactionBehind() throws RocksDBException {
        return Long.parseLong(
                db.getProperty("rocksdb.num-files-at-level0")) >= LEVEL0_FILES_MAX
                || db.getLongProperty(
                        "rocksdb.estimate-pending-compaction-bytes") >= BEHIND_BYTES_MAX;
    }

    /// After an error in a background thread, or while the disk is full, an empty write tells whether RocksDB refuses
    /// writes, and why. RocksDB could also notify a listener, but its Java part fails in that call if there is no
    /// write-ahead log: `BackgroundErrorReason` lacks the reasons 5 and 6.
    void probe() {
        hasBackgroundError = false;
        try (var nothing = new WriteBatch()) {
            db.write(writing, nothing);
            full = false;
        } catch (RocksDBException refused) {
            throw failed("cannot write to the storage engine", refused);
        }
    }

    /// Records a failure. A full disk and too many pending writes are temporary; after any other failure, all calls
    /// fail.
    StorageException failed(String doing, RocksDBException why) {
        var told = RocksFailures.translate(doing, why);
        switch (told) {
            case StorageFullException _ -> {
                full = true;
                if (RocksFailures.isQuotaExceeded(why)) closedForWrites = true;
            }
            case StorageBehindException _ -> behind = true;
            // Only a merge reads rows for a write, and the next start stops the merges.
            case CorruptStorageException _ -> {
                told = new CorruptStorageException(String.valueOf(told.getMessage()), why,
                        Severity.BAD_BLOCK);
                broken = told;
            }
            default -> broken = told;
        }
        return told;
    }

    /// Records an unexpected error, after which all calls fail.
    void failedUnexpectedly(Throwable unexpected) {
        broken = new StorageException(unexpected.toString(), unexpected);
    }

    /// Returns the exception for a commit that is refused because too many others are pending.
    StorageCongestedException refusal(String doing) {
        return full
                ? new StorageFullException(doing + ": no space left")
                : new StorageBehindException(doing + ": too many writes are pending");
    }
}
