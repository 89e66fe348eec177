package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The contract of a storage with files, in addition to [StorageContract].
public abstract class DiskStorageContract extends StorageContract {
    /// Returns the directory with the storage's files.
    protected abstract Path files();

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
