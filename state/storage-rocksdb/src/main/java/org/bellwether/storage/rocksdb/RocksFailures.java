package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.disk.SystemError;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.StorageFullException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// Translates errors of RocksDB and of files into the exceptions of the storage contract.
final class RocksFailures {
    private static final Pattern FAILED_READ = Pattern
            .compile("While pread offset \\d+ len \\d+: (.+\\.sst): ");

    private RocksFailures() {}

    /// Returns the sorted file that the disk has failed to read, if that is what the message says.
    static @Nullable Path unreadFileIn(String message) {
        var failure = FAILED_READ.matcher(message);
        return failure.find() ? Path.of(failure.group(1)) : null;
    }

    static StorageException translate(String doing, RocksDBException failed) {
        if (isFull(failed))
            return new StorageFullException(doing + ": no space left", failed);
        if (isStall(failed.getStatus()))
            return new StorageBehindException(doing + ": too many writes are pending", failed);
        var told = doing + ": " + describe(failed);
        return isCorruption(failed)
                ? new CorruptStorageException(told, failed)
                : new StorageException(told, failed);
    }

    static StorageException translate(String doing, IOException failed) {
        return failed instanceof DiskFullException || SystemError.isDiskFull(failed.getMessage())
                ? new StorageFullException(doing + ": no space left", failed)
                : new StorageException(doing + ": " + failed, failed);
    }

    private static boolean isFull(RocksDBException failed) {
        return hasNoSpace(failed.getStatus()) || isQuotaExceeded(failed);
    }

    private static boolean hasNoSpace(@Nullable Status status) {
        return status != null && status.getSubCode() == Status.SubCode.NoSpace;
    }

    /// RocksDB has a code for a full disk, but none for a quota that is used up. It treats that like a broken disk:
    /// after such an error, the database accepts no writes until it is opened again.
    static boolean isQuotaExceeded(RocksDBException failed) {
        var status = failed.getStatus();
        return status != null && status.getCode() == Status.Code.IOError && !hasNoSpace(status)
                && SystemError.isDiskFull(failed.getMessage());
    }

    /// A write that RocksDB refused instead of delaying it.
    private static boolean isStall(@Nullable Status status) {
        return status != null && status.getCode() == Status.Code.Incomplete;
    }

    /// A wrong checksum, files that are missing or do not belong together, or a sector of a sorted
    /// file that the disk cannot read; not a lack of permissions, or a failed write.
    static boolean isCorruption(RocksDBException failed) {
        var status = failed.getStatus();
        if (status == null) return false;
        if (status.getCode() == Status.Code.Corruption) return true;
        var message = String.valueOf(failed.getMessage());
        return status.getCode() == Status.Code.IOError && (message.contains("While pread")
                || message.contains("No such file") && message.contains("for random read")
                || message.contains("No such file") && message.contains("MANIFEST"));
    }

    private static String describe(RocksDBException failed) {
        var status = failed.getStatus();
        return status == null
                ? String.valueOf(failed.getMessage())
                : status.getCodeString() + ", " + failed.getMessage();
    }
}
