package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An idle storage returns the space of deleted rows. [MountTest] has the same on a full disk.
class SpaceReclaimerTest {
    private static final int JOBS = 1_000;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private static StoredJobs fill(RocksStorage storage) {
        var jobs = new StoredJobs(storage);
        for (int i = 0; i < JOBS; i++)
            jobs.add(i);
        BatchReplay.flush(storage);
        return jobs;
    }

    @Test
    void deletedRowsLeaveTheDisk_andTheOthersStay() {
        try (var storage = RocksStorage.open(directory, StoredJobs.CONFIG)) {
            var jobs = fill(storage);
            for (int i = 0; i < JOBS; i++)
                if (i % 10 != 0) jobs.delete(i);
            jobs.awaitFilesOf(JOBS / 10);
            for (int i = 0; i < JOBS; i++)
                assertEquals(i % 10 == 0, storage.get(StoredJobs.key(i)) != null, "job " + i);
        }
    }

    @Test
    void passWaitsForTheEndOfADrain() {
        try (var storage = RocksStorage.open(directory, StoredJobs.CONFIG)) {
            var jobs = fill(storage);
            var reclaimer = storage.database().reclaimer;
            long now = System.nanoTime();
            for (int i = 0; i < JOBS; i++) {
                jobs.delete(i);
                now += Duration.ofMillis(50).toNanos();
                assertFalse(reclaimer.poll(now), "job " + i);
            }
            assertTrue(reclaimer.poll(now + Duration.ofSeconds(3).toNanos()));
            jobs.awaitFilesOf(0);
        }
    }

    @Test
    @Tag("long")
    void replacedTablesLeaveTheDisk() {
        try (var storage = RocksStorage.open(directory, StoredJobs.CONFIG)) {
            var jobs = fill(storage);
            storage.replace(List.of(),
                    storage.metadata().withAppliedIndex(storage.appliedIndex() + 1));
            jobs.awaitFilesOf(0);
        }
    }

    @Test
    @Tag("long")
    void rowsThatAViewHasKeptLeaveTheDiskAfterIt() {
        try (var storage = RocksStorage.open(directory, StoredJobs.CONFIG)) {
            var jobs = fill(storage);
            try (var _ = storage.view()) {
                for (int i = 0; i < JOBS; i++)
                    jobs.delete(i);
                jobs.await("a pass",
                        () -> storage.database().writtenMetadata().equals(storage.metadata()));
                jobs.await("its merge", () -> storage.database().statistics().level0Files() == 0);
            }
            jobs.awaitFilesOf(0);
        }
    }
}
