package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.disk.Directories;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.bellwether.storage.rocksdb.StateCopy;
import org.jspecify.annotations.Nullable;

/// A copy of a stopped node's tables that is changed and then replaces them. It is in a directory
/// `recovering` within the directory of the tables, which may be on its own disk. Sorted files are
/// hard links, so the copy needs almost no space.
public final class TablesCopy implements AutoCloseable {
    private static final String NAME = "recovering";
    private static final long SCRATCH_ROW_BYTES = 4 << 20;

    private final Path tables;
    private final Path copy;
    private boolean isBegun;
    private boolean hadTables;
    private long freeBytes;

    /// Does not copy anything yet.
    public TablesCopy(Path dir) {
        this.tables = dir.resolve(Tables.DIRECTORY);
        this.copy = tables.resolve(NAME);
    }

    /// Creates and opens the copy. The node's directory is locked.
    ///
    /// @param defaultKind storage for a node that has saved no tables yet; null for the kind that
    ///                    it probably had
    public Tables open(@Nullable StorageKind defaultKind) throws StartException, IOException {
        isBegun = true;
        hadTables = Files.exists(tables);
        Directories.delete(copy);
        Directories.create(copy);
        freeBytes = copy.toFile().getUsableSpace();
        var found = Tables.kindOf(tables);
        if (found == StorageKind.ROCKSDB) StateCopy.make(tables, copy);
        if (found == StorageKind.MEMORY)
            Directories.link(tables.resolve(Tables.MEMORY_FILE), copy.resolve(Tables.MEMORY_FILE));
        var kind = found != null ? found : defaultKind != null ? defaultKind : likelyKind();
        return Tables.open(copy, kind, RocksConfig.DEFAULT.withoutCompaction());
    }

    /// Opens new tables that take little of the heap, so that a command can have several.
    public static Tables openScratch(Path directory, StorageKind kind) throws StartException {
        return Tables.open(directory, kind, RocksConfig.DEFAULT.withRowBytes(SCRATCH_ROW_BYTES));
    }

    /// Opens a copy of existing tables in another directory, for a command that only reads the node.
    public static Tables openElsewhere(Path dir, StorageKind kind, Path scratch)
            throws StartException, IOException {
        var tables = dir.resolve(Tables.DIRECTORY);
        var copy = Files.createDirectory(scratch.resolve(Tables.DIRECTORY));
        if (kind == StorageKind.ROCKSDB) {
            StateCopy.borrow(tables, copy);
        } else {
            StateCopy.refer(tables.resolve(Tables.MEMORY_FILE), copy.resolve(Tables.MEMORY_FILE));
        }
        return Tables.open(copy, kind, RocksConfig.DEFAULT.withoutCompaction());
    }

    /// Both kinds write the file of [TablesOwner] when the node serves. RocksDB has written more
    /// files by then.
    private StorageKind likelyKind() {
        return Files.exists(tables.resolve(TablesOwner.NAME))
                ? StorageKind.MEMORY
                : StorageKind.ROCKSDB;
    }

    public Path path() {
        return copy;
    }

    /// Free space on the disk before the copy was opened, because RocksDB reserves space that it
    /// does not need.
    public long freeBytes() {
        return freeBytes;
    }

    /// The old tables stay valid until the last file but one is renamed.
    public void putInPlace(Renames renames) throws IOException {
        for (var state : Tables.stateDirectories(copy))
            renames.rename(state, tables.resolve(state.getFileName()));
        for (var name : List.of(Tables.ROCKSDB_FILE, Tables.MEMORY_FILE, TablesOwner.NAME)) {
            if (Files.exists(copy.resolve(name)))
                renames.rename(copy.resolve(name), tables.resolve(name));
        }
    }

    /// Deletes what a killed command has left.
    static void deleteLeftover(Path dir) {
        Directories.deleteIfPossible(dir.resolve(Tables.DIRECTORY).resolve(NAME));
    }

    @Override
    public void close() {
        if (!isBegun) return;
        Directories.deleteIfPossible(copy);
        if (!hadTables) Directories.deleteIfEmpty(tables);
    }
}
