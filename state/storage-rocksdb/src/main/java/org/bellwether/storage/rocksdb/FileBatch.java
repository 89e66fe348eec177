package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.StorageFullException;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes a large commit into a sorted file, which RocksDB then takes over. A batch and a memtable
/// would each hold a copy of the whole commit.
final class FileBatch implements Batch {
    private final SstFileWriter file;

    private FileBatch(SstFileWriter file) {
        this.file = file;
    }

    /// @return false if the disk has no space for the file
    static boolean write(Consumer<Batch> sortedRows, Path path, Options options) {
        delete(path);
        try (var environment = new EnvOptions();
                var file = new SstFileWriter(environment, options)) {
            run(() -> file.open(path.toString()));
            sortedRows.accept(new FileBatch(file));
            run(file::finish);
            return true;
        } catch (StorageFullException full) {
            return false;
        }
    }

    /// After a crash, the name can be a second link to a file of RocksDB, so it is never overwritten.
    static void delete(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot delete " + path, failed);
        }
    }

    private static void run(NativeBatch.Addition step) {
        try {
            step.run();
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot write a large commit", failed);
        }
    }

    @Override
    public void put(byte[] key, byte[] value) {
        run(() -> file.put(key, value));
    }

    @Override
    public void putRow(Bytes key, Versioned row) {
        put(Rows.key(key), Rows.value(row));
    }

    @Override
    public void delete(byte[] key) {
        run(() -> file.delete(key));
    }

    @Override
    public void deleteRange(byte[] from, byte[] end) {
        throw new IllegalStateException("RocksDB's Java interface writes no such row to a file");
    }
}
