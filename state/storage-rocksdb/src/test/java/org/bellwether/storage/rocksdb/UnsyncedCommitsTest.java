package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.TestCommits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// RocksDB gets a commit only after the log has synced it.
class UnsyncedCommitsTest {
    private static final int LAG = 5;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    private RocksStorage open(RocksConfig config) {
        var storage = RocksStorage.open(directory, config);
        storage.logSynced(0);
        return storage;
    }

    private static void commit(RocksStorage storage, int bytes) {
        long index = storage.appliedIndex() + 1;
        var at = new Revision(index);
        var row = new Versioned(Bytes.wrap(new byte[bytes]), at, at, 1);
        TestCommits.commit(storage, List.of(TestCommits.change(Bytes.utf8("k" + index), row)),
                index, at);
    }

    private static long writtenIndex(RocksStorage storage) {
        return storage.database().writtenMetadata().appliedIndex();
    }

    @Test
    void largeCommitWaitsForTheSync_whichAloneGetsItWritten() {
        try (var storage = open(KilledWriter.small())) {
            commit(storage, 9 << 20);
            storage.database().drain();
            assertEquals(0, writtenIndex(storage));
            assertTrue(storage.isCongested());
            storage.logSynced(1);
            new StoredJobs(storage).await("the write", () -> writtenIndex(storage) == 1);
        }
    }

    @Test
    void commitsAreWrittenAlthoughTheLogIsAlwaysBehind() {
        try (var storage = open(KilledWriter.small())) {
            for (int index = 1; index <= 500; index++) {
                commit(storage, 1_000);
                long synced = Math.max(0, index - LAG);
                storage.logSynced(synced);
                storage.database().drain();
                assertTrue(writtenIndex(storage) <= synced);
            }
            assertTrue(writtenIndex(storage) > 400);
        }
    }

    @Test
    void refusedFlushSavesTheSyncedBuffers() {
        try (var storage = open(RocksConfig.DEFAULT)) {
            commit(storage, 1);
            storage.view().close();
            commit(storage, 1);
            storage.logSynced(1);
            assertThrows(StorageBehindException.class, () -> BatchReplay.flush(storage));
            assertEquals(1, storage.durableIndex());
        }
    }

    @Test
    void spaceIsReclaimedAfterTheDeletesAreSynced() {
        try (var storage = RocksStorage.open(directory, StoredJobs.CONFIG)) {
            var jobs = new StoredJobs(storage);
            for (int i = 0; i < 200; i++)
                jobs.add(i);
            storage.logSynced(storage.appliedIndex());
            BatchReplay.flush(storage);
            for (int i = 0; i < 200; i++)
                jobs.delete(i);
            long filling = storage.database().backlogBytes();
            jobs.await("frozen deletes", () -> storage.database().backlogBytes() > filling);
            // Waits for a pass that has begun too early.
            storage.database().reclaimer.close();
            storage.logSynced(storage.appliedIndex());
            jobs.awaitFilesOf(0);
        }
    }

    @Test
    void manyViewsCongestTheStorageUntilTheSync() {
        try (var storage = open(RocksConfig.DEFAULT)) {
            for (int i = 0; i < Database.WAITING_BUFFERS_MAX; i++) {
                assertFalse(storage.isCongested());
                commit(storage, 1);
                storage.view().close();
            }
            assertTrue(storage.isCongested());
            storage.logSynced(storage.appliedIndex());
            assertFalse(storage.isCongested());
        }
    }
}
