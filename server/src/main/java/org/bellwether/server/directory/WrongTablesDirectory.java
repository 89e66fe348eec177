package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.bellwether.disk.Directories;
import org.bellwether.log.LogConfig;
import org.bellwether.node.checksums.WrongTablesArchive;
import org.bellwether.storage.View;
import org.bellwether.transport.SnapshotHead;

/// Keeps tables that were found to be wrong, each as a backup. `bell backup --check` reads one, and
/// `bell restore` creates a cluster from it for inspection. Only the latest are kept, and only if
/// there is enough space: as much again must stay free for the tables that replace them, and for
/// the log.
public final class WrongTablesDirectory implements WrongTablesArchive {
    public static final String NAME = "evidence";
    private static final int FILES_MAX = 2;

    private final Path directory;
    private final LongSupplier freeBytes;

    public WrongTablesDirectory(Path dir) {
        this(dir, () -> dir.toFile().getUsableSpace());
    }

    /// @param freeBytes returns the free space on the directory's disk
    WrongTablesDirectory(Path dir, LongSupplier freeBytes) {
        this.directory = dir.resolve(NAME);
        this.freeBytes = freeBytes;
    }

    @Override
    public String keep(View tables, SnapshotHead head) throws IOException {
        Directories.create(directory);
        // Names contain term and index, so they sort by age.
        var position = head.position();
        var file = directory.resolve(
                "tables-%020d-%020d.backup".formatted(position.term(), position.index()));
        BackupFile.writeTables(tables, head, file, this::refuseWithoutRoom);
        var all = backups();
        for (var old : all.subList(0, Math.max(0, all.size() - FILES_MAX)))
            Files.delete(old);
        return file.toString();
    }

    private void refuseWithoutRoom(long before, long after) throws IOException {
        long left = freeBytes.getAsLong() - (after - before);
        if (left < LogConfig.DEFAULT.freeFloorBytes() + after)
            throw new IOException("not enough free disk space");
    }

    /// Returns the number of backups in the data directory.
    public static int countIn(Path dir) throws IOException {
        var evidence = new WrongTablesDirectory(dir);
        return Files.exists(evidence.directory) ? evidence.backups().size() : 0;
    }

    private List<Path> backups() throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".backup")).sorted().toList();
        }
    }
}
