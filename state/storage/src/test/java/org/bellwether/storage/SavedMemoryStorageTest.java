package org.bellwether.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.bellwether.disk.DirectoryDisk;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// Tables in memory that are saved to a real directory.
class SavedMemoryStorageTest extends DiskStorageContract {
    @TempDir
    Path directory;

    private @Nullable DirectoryDisk disk;

    @Override
    protected Storage open() {
        try {
            close();
            disk = new DirectoryDisk(directory);
            return new MemoryStorage(disk);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    protected Path files() {
        return directory;
    }

    @AfterEach
    void close() throws IOException {
        if (disk != null) disk.close();
    }
}
