package org.bellwether.storage.rocksdb;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.TestCommits;
import org.bellwether.testing.Await;

/// Large rows that cannot be compressed, written and deleted as a node would: it waits while the storage is congested.
final class StoredJobs {
    static final int JOB_BYTES = 10_000;
    static final RocksConfig CONFIG = new RocksConfig(0, 1 << 20, 1 << 20, 2, 64, true, true,
            Duration.ofSeconds(1));

    private final RocksStorage storage;
    private final SplittableRandom random = new SplittableRandom(1);

    StoredJobs(RocksStorage storage) {
        this.storage = storage;
    }

    static Bytes key(int number) {
        return Bytes.utf8("job%08d".formatted(number));
    }

    void add(int number) {
        var bytes = new byte[JOB_BYTES];
        random.nextBytes(bytes);
        var now = new Revision(storage.appliedIndex() + 1);
        commit(TestCommits.change(key(number), new Versioned(Bytes.wrap(bytes), now, now, 1)));
    }

    void delete(int number) {
        commit(new Change(key(number), storage.get(key(number)), null));
    }

    private void commit(Change change) {
        await("the end of the congestion", () -> !storage.isCongested());
        long index = storage.appliedIndex() + 1;
        TestCommits.commit(storage, List.of(change), index, new Revision(index));
    }

    void await(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            if (condition.getAsBoolean()) return true;
            storage.reclaimSpace();
            return false;
        });
    }

    /// Waits until the files are not much larger than this number of jobs.
    void awaitFilesOf(int jobs) {
        var directory = storage.directory().state(storage.database().number()).toFile();
        await("smaller files", () -> {
            long bytes = 0;
            for (var file : directory.listFiles((_, name) -> name.endsWith(".sst")))
                bytes += file.length();
            return bytes < 1.2 * JOB_BYTES * jobs + CONFIG.memtableBytes() / 2.0;
        });
    }
}
