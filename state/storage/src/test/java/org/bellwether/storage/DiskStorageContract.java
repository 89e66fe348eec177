package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Revision;
import org.junit.jupiter.api.Test;

/// The contract of a storage with files, in addition to [StorageContract].
public abstract class DiskStorageContract extends StorageContract {
    /// Returns the directory with the storage's files.
    protected abstract Path files();

    @Test
    void commitsAheadOfTheLogAreReadButNotStored() {
        storage.logSynced(1);
        commit(1, put(A, 1));
        assertEquals(1, flush());
        commit(2, put(B, 2));
        assertEquals(Map.of(A, value(1), B, value(2)), contents());
        storage.replace(List.of(), TestCommits.of(3, new Revision(3), new TreeMap<>()));
        assertEquals(Map.of(), contents());
        assertThrows(StorageBehindException.class, this::flush);
        reopen();
        assertEquals(1, storage.appliedIndex());
        assertEquals(Map.of(A, value(1)), contents());
    }

    @Test
    void viewIsStoredWhenTheLogHasReachedIt_withoutLaterCommits() {
        storage.logSynced(0);
        commit(1, put(A, 1));
        try (var first = storage.view()) {
            commit(2, put(B, 2));
            storage.view().close();
            assertFalse(storage.canFlush(first));
            storage.logSynced(1);
            assertTrue(storage.canFlush(first));
            assertEquals(1, storage.flush(first));
        }
        reopen();
        assertEquals(Map.of(A, value(1)), contents());
    }

    @Test
    void truncatedLogCoversFewerCommits() {
        storage.logSynced(5);
        storage.logSynced(1);
        commit(2, put(A, 2));
        assertThrows(StorageBehindException.class, this::flush);
        assertEquals(0, storage.durableIndex());
    }

    @Test
    void snapshotIsStoredAheadOfTheLog_butNoCommitAfterIt() {
        storage.logSynced(0);
        commit(1, put(A, 1));
        storage.install(restored(10, state(0, 3)));
        assertEquals(10, flush());
        commit(11, put(B, 11));
        assertThrows(StorageBehindException.class, this::flush);
        reopen();
        assertEquals(state(0, 3), contents());
    }

    /// A disk failure stops the node. After a restart with a working disk, all durable data is there.
    @Test
    void diskFailureIsReportedAndLosesNoDurableData() throws IOException {
        var files = files();
        commit(1, put(A, 1));
        assertEquals(1, flush());
        var elsewhere = files.resolveSibling(files.getFileName() + ".elsewhere");
        Files.move(files, elsewhere);
        commit(2, put(B, 2));
        var failed = assertThrows(StorageException.class, this::flush);
        assertFalse(failed instanceof StorageFullException, failed::toString);
        assertEquals(1, storage.durableIndex());
        storage.close();
        Files.move(elsewhere, files);
        storage = open();
        assertEquals(value(1), storage.get(A));
        assertEquals(storage.appliedIndex() == 1 ? null : value(2), storage.get(B));
        commit(storage.appliedIndex() + 1, put(C, 3));
        assertEquals(storage.appliedIndex(), flush());
    }
}
