package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.storage.StorageFullException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes commits into sorted files, which RocksDB then takes over, all or none. A batch and a
/// memtable would each hold a copy of all rows.
final class FileBatch extends Batch {
    /// For the rows before a [NewKeyRun], for the run, and for those behind it.
    private static final List<String> NAMES = List.of("commit.new", "commit-2.new", "commit-3.new");

    private final Path directory;
    private final Options options;
    private final EnvOptions environment = new EnvOptions();
    private final List<String> paths = new ArrayList<>();
    private @Nullable SstFileWriter file;

    private FileBatch(Path directory, Options options) {
        this.directory = directory;
        this.options = options;
    }

    /// @param directory of the database
    /// @return false if the disk has no space for the files
    static boolean ingest(Consumer<FileBatch> sortedRows, RocksDB db, Path directory,
            Options options) throws RocksDBException {
        deleteFiles(directory);
        try (var batch = new FileBatch(directory, options);
                var move = new IngestExternalFileOptions().setMoveFiles(true)) {
            if (!batch.write(sortedRows)) return false;
            batch.paths.forEach(FileBatch::loadIntoPageCache);
            db.ingestExternalFile(batch.paths, move);
            return true;
        } finally {
            deleteFiles(directory);
        }
    }

    private boolean write(Consumer<FileBatch> sortedRows) {
        try {
            sortedRows.accept(this);
            endFile();
            return true;
        } catch (StorageFullException full) {
            return false;
        }
    }

    /// The writer drops its file from the kernel's cache, and has no option against that in Java. The
    /// event loop would wait for the disk to read the newest rows.
    private static void loadIntoPageCache(String path) {
        try (var in = Files.newInputStream(Path.of(path))) {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot read " + path, failed);
        }
    }

    /// After a crash, a name can be a second link to a file of RocksDB, so it is never overwritten.
    static void deleteFiles(Path directory) {
        for (var name : NAMES) {
            try {
                Files.deleteIfExists(directory.resolve(name));
            } catch (IOException failed) {
                throw RocksFailures.translate("cannot delete " + directory.resolve(name), failed);
            }
        }
    }

    /// RocksDB takes no empty file, so a file begins with its first row.
    private SstFileWriter file() throws RocksDBException {
        if (file == null) {
            file = new SstFileWriter(environment, options);
            paths.add(directory.resolve(NAMES.get(paths.size())).toString());
            file.open(paths.getLast());
        }
        return file;
    }

    /// Lets the next row begin another file.
    void endFile() {
        try (var ended = file) {
            file = null;
            if (ended != null) run(ended::finish);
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
    void put(byte[] key, byte[] value) {
        run(() -> file().put(key, value));
    }

    @Override
    void put(ByteBuffer key, ByteBuffer value) {
        run(() -> file().put(key, value));
    }

    @Override
    void delete(byte[] key) {
        run(() -> file().delete(key));
    }

    @Override
    void deleteRange(byte[] from, byte[] end) {
        throw new IllegalStateException("RocksDB's Java interface writes no such row to a file");
    }

    @Override
    public void close() {
        if (file != null) file.close();
        environment.close();
        super.close();
    }
}
