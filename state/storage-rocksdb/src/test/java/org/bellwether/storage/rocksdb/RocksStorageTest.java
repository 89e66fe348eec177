package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.storage.DiskStorageContract;
import org.bellwether.storage.Storage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Without the row cache, so that RocksDB answers every read.
class RocksStorageTest extends DiskStorageContract {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temp;

    RocksConfig config() {
        return RocksConfig.DEFAULT.withRowBytes(0);
    }

    @Override
    protected Storage open() {
        return RocksStorage.open(temp.resolve("tables"), config());
    }

    /// The option is given as text, and RocksDB does not report whether it has understood it.
    @Test
    void rocksDbUsesTheInsertHint() throws IOException {
        try (var all = Files.walk(temp)) {
            var written = all.filter(file -> file.getFileName().toString().startsWith("OPTIONS-"))
                    .findFirst().orElseThrow();
            assertTrue(Files.readString(written)
                    .contains("memtable_insert_with_hint_prefix_extractor=rocksdb.FixedPrefix.1"));
        }
    }

    @Override
    protected Path files() {
        try (var directories = Files.list(temp.resolve("tables"))) {
            return directories.filter(Files::isDirectory).findFirst().orElseThrow();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
