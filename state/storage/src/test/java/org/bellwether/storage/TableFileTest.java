package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.disk.DirectoryDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Saved tables are read back completely, or refused.
class TableFileTest {
    @TempDir
    Path directory;

    private void save() throws IOException {
        try (var disk = new DirectoryDisk(directory)) {
            var storage = new MemoryStorage(disk);
            for (int i = 1; i <= 20; i++) {
                var value = new Versioned(Bytes.utf8("value " + i), new Revision(i),
                        new Revision(i), 1);
                TestCommits.commit(storage, List.of(TestCommits.change(Bytes.utf8("k" + i), value)),
                        i,
                        new Revision(i));
            }
            try (var view = storage.view()) {
                storage.flush(view);
            }
        }
    }

    private StorageException refusal() throws IOException {
        try (var disk = new DirectoryDisk(directory)) {
            return assertThrows(StorageException.class, () -> new MemoryStorage(disk));
        }
    }

    @Test
    void everyFlippedBitIsDetected() throws IOException {
        save();
        var file = directory.resolve(TableFile.NAME);
        var whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length; at++) {
            var corrupt = whole.clone();
            corrupt[at] ^= (byte) (1 << at % 8);
            Files.write(file, corrupt);
            var message = String.valueOf(refusal().getMessage());
            assertTrue(message.contains("offset"), message);
        }
    }

    @Test
    void everyTruncationIsDetected() throws IOException {
        save();
        var file = directory.resolve(TableFile.NAME);
        var whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, java.util.Arrays.copyOf(whole, length));
            var message = String.valueOf(refusal().getMessage());
            assertTrue(message.contains("offset"), message);
        }
    }

    @Test
    void restOfAnUnfinishedSaveIsDeleted() throws IOException {
        save();
        Files.writeString(directory.resolve("new-tables"), "half of it");
        try (var disk = new DirectoryDisk(directory)) {
            var storage = new MemoryStorage(disk);
            assertEquals(20, storage.appliedIndex());
            assertEquals(20, storage.durableIndex());
            assertEquals(20, storage.metadata().keys());
        }
        assertFalse(Files.exists(directory.resolve("new-tables")));
    }
}
