package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.disk.Disk;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.bellwether.storage.rocksdb.RocksStorage;
import org.jspecify.annotations.Nullable;

/// The tables of a node, in the directory `tables` beside its log.
///
/// @param disk the directory to which in-memory tables are saved; null for RocksDB
public record Tables(Storage storage, @Nullable DirectoryDisk disk) implements AutoCloseable {
    public static final String DIRECTORY = "tables";
    /// Files by which the two kinds are recognized.
    static final String ROCKSDB_FILE = "active";
    private static final String ROCKSDB_STATES = "state-*";
    public static final String MEMORY_FILE = "tables";

    public static Tables open(Path dir, StorageKind kind) throws StartException {
        return open(dir.resolve(DIRECTORY), kind, RocksConfig.DEFAULT);
    }

    public static Tables open(Path directory, StorageKind kind, RocksConfig config)
            throws StartException {
        try {
            refuseOther(directory, kind);
            return switch (kind) {
                case ROCKSDB -> new Tables(RocksStorage.open(directory, config), null);
                case MEMORY -> inMemory(directory,
                        disk -> new MemoryStorage(disk, MemoryBudget.ofProcess().heapBytes()));

            };
        } catch (StorageException | IOException refused) {
            throw new StartException("cannot open the storage engine in " + directory + ": "
                    + refused.getMessage(), refused);
        }
    }

    static Tables inMemory(Path directory, Function<Disk, MemoryStorage> open) throws IOException {
        var disk = new DirectoryDisk(directory);
        try {
            return new Tables(open.apply(disk), disk);
        } catch (RuntimeException refused) {
            disk.close();
            throw refused;
        }
    }

    /// Locks the tables without reading them, until the result is closed. Taken before the log is
    /// opened, because opening can change the log, and that must not happen if the tables are in
    /// use. Closed right before the tables are opened.
    ///
    /// @return null if there are no tables yet
    public static @Nullable DirectoryDisk lock(Path dir) throws StartException {
        var directory = dir.resolve(DIRECTORY);
        if (!Files.isDirectory(directory)) return null;
        try {
            return new DirectoryDisk(directory);
        } catch (IOException refused) {
            throw new StartException("cannot open the storage engine: " + refused.getMessage(),
                    refused);
        }
    }

    static void refuseOther(Path directory, StorageKind kind)
            throws StartException, IOException {
        var found = kindOf(directory);
        if (found != null && found != kind) {
            throw new StartException("the data in " + directory + " was created with --storage "
                    + found.label() + ", not " + kind.label()
                    + "; a node cannot change its storage engine, so omit the option");
        }
    }

    /// Returns null if there are no tables yet.
    public static @Nullable StorageKind kindOf(Path directory) throws IOException {
        if (Files.exists(directory.resolve(ROCKSDB_FILE)) || !stateDirectories(directory).isEmpty())
            return StorageKind.ROCKSDB;
        return Files.exists(directory.resolve(MEMORY_FILE)) ? StorageKind.MEMORY : null;
    }

    /// Returns all state directories of RocksDB, even if the file that names the active one is missing.
    static List<Path> stateDirectories(Path directory) throws IOException {
        var all = new ArrayList<Path>();
        if (!Files.isDirectory(directory)) return all;
        try (var states = Files.newDirectoryStream(directory, ROCKSDB_STATES)) {
            states.forEach(all::add);
        }
        return all;
    }

    /// Closes the storage, if the node has not done that, and unlocks the directory.
    @Override
    public void close() throws IOException {
        storage.close();
        if (disk != null) disk.close();
    }
}
