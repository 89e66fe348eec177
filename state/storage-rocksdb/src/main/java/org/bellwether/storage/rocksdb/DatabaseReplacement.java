package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Replaces a database to which RocksDB accepts no more writes, although the disk works. This happens when a disk quota is
/// used up: RocksDB resumes by itself only after a full disk, and otherwise only when it is opened again.
///
/// The replacement is opened on hard links to the same files. The rows that were only in the memtables of the old database
/// are found by comparing both, which reads all rows. The old database continues to serve reads meanwhile.
final class DatabaseReplacement implements AutoCloseable {
    private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int BATCH_BYTES = 1 << 20;
    private static final int PROBE_BYTES = 1 << 20;
    private static final String PROBE = "probe";

    private final RocksStorage storage;
    private final BacklogThread thread;
    private final AtomicBoolean building = new AtomicBoolean();
    private final AtomicReference<@Nullable Built> built = new AtomicReference<>();
    private long triedNanos = System.nanoTime() - RETRY_NANOS;

    private record Built(Database old, Database replacement) {}

    DatabaseReplacement(RocksStorage storage, BacklogThread thread) {
        this.storage = storage;
        this.thread = thread;
    }

    /// Called regularly on the event loop. Starts another attempt every 5 s.
    ///
    /// @return the replacement, which has the rows that the old database has written; null if there is none yet
    @Nullable
    Database poll(Database old) {
        var ready = built.getAndSet(null);
        if (ready != null && ready.old == old) return ready.replacement;
        if (ready != null) {
            ready.replacement.references.release();
            storage.directory().remove(ready.replacement.number());
        }
        long now = System.nanoTime();
        if (now - triedNanos >= RETRY_NANOS && building.compareAndSet(false, true)) {
            triedNanos = now;
            thread.run(() -> {
                try {
                    build(old);
                } catch (StorageException | RocksDBException | IOException noSpaceYet) {
                    // The next attempt may find space. Until then the storage says that it is full.
                } finally {
                    building.set(false);
                }
            });
        }
        return null;
    }

    private void build(Database old) throws RocksDBException, IOException {
        old.references.acquire("the state");
        long number = storage.directory().nextNumber();
        try {
            requireSpace(old.db().getLongProperty("rocksdb.cur-size-all-mem-tables"));
            copyFiles(old, number);
            copyChanges(old.db(), number);
            built.set(new Built(old, storage.open(number, false)));
        } catch (IOException | RocksDBException | StorageException failed) {
            storage.directory().remove(number);
            throw failed;
        } finally {
            old.references.release();
        }
    }

    private void copyFiles(Database old, long number) throws RocksDBException, IOException {
        old.db().pauseBackgroundWork();
        try {
            StateCopy.copy(storage.directory().state(old.number()),
                    storage.directory().state(number));
        } finally {
            old.db().continueBackgroundWork();
        }
    }

    /// A quota does not show in the free space of the file system, so this writes as much as the replacement will need.
    private void requireSpace(long bytes) throws IOException {
        var zeros = ByteBuffer.allocate(PROBE_BYTES);
        var disk = storage.directory().disk();
        try (var probe = disk.open(PROBE)) {
            for (long at = 0; at < bytes + PROBE_BYTES; at += PROBE_BYTES)
                probe.write(new ByteBuffer[]{zeros.clear()}, at);
            probe.sync();
        } finally {
            disk.delete(PROBE);
        }
    }

    private void copyChanges(RocksDB from, long number) throws RocksDBException {
        try (var options = storage.options();
                var to = RocksDB.open(options, storage.directory().state(number).toString())) {
            copyChanges(from, to);
            try (var wait = new FlushOptions().setWaitForFlush(true)) {
                to.flush(wait);
            }
        }
    }

    private void copyChanges(RocksDB from, RocksDB to) throws RocksDBException {
        try (var reading = new ReadOptions().setFillCache(false);
                var writing = new WriteOptions().setDisableWAL(true);
                var batch = new WriteBatch();
                var wanted = from.newIterator(reading);
                var present = to.newIterator(reading)) {
            wanted.seekToFirst();
            present.seekToFirst();
            while (wanted.isValid() || present.isValid()) {
                if (thread.isClosed()) throw new StorageException("the storage is closed");
                copyNext(wanted, present, batch);
                if (batch.getDataSize() >= BATCH_BYTES) {
                    to.write(writing, batch);
                    batch.clear();
                }
            }
            wanted.status();
            present.status();
            to.write(writing, batch);
        }
    }

    /// Handles the lower one of the two keys, or both if they are equal.
    private static void copyNext(RocksIterator wanted, RocksIterator present, WriteBatch batch)
            throws RocksDBException {
        int order = !present.isValid()
                ? -1
                : !wanted.isValid() ? 1 : Arrays.compareUnsigned(wanted.key(), present.key());
        if (order > 0)
            batch.delete(present.key());
        else if (order < 0 || !Arrays.equals(wanted.value(), present.value()))
            batch.put(wanted.key(), wanted.value());
        if (order <= 0) wanted.next();
        if (order >= 0) present.next();
    }

    /// Must be called when the thread has ended.
    @Override
    public void close() {
        var unused = built.getAndSet(null);
        if (unused != null) unused.replacement.references.release();
    }
}
