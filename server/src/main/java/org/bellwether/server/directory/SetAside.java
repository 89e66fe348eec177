package org.bellwether.server.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import org.bellwether.api.ClusterId;
import org.bellwether.disk.Directories;

/// Moves a node's data into `set-aside`, which has the layout of a data directory. Only the latest
/// such copy is kept. It stays even if the new node needs its space: a commit proves that the
/// others have intact logs, but not that one of them has intact tables.
///
/// The copy is called `set-aside.new` until the new node has its log. The old log moves first, so
/// `set-aside.new/log` tells a start after a crash that the old node is gone, that the directory is
/// not empty, and that any other log is the new node's.
///
/// If `tables` is a mount point or a link, its files stay on their disk, in `tables/set-aside`, and
/// the copy links to them.
final class SetAside {
    static final String NAME = "set-aside";
    private static final Set<String> NO_DATA = Set.of(NAME, "lock", "lost+found");

    private final Path dir;
    private final Path tables;
    private final Path unfinished;

    SetAside(Path dir) {
        this.dir = dir;
        this.tables = dir.resolve(Tables.DIRECTORY);
        this.unfinished = dir.resolve(NAME + ".new");

    }

    boolean isUnfinished() {
        return Files.exists(unfinished.resolve(DataDirectory.LOG), NOFOLLOW_LINKS);
    }

    /// Returns the cluster of an unfinished copy.
    ClusterId cluster() throws IOException {
        var cluster = TablesOwner.read(unfinished);
        if (cluster == null) throw new IOException(unfinished + " does not name its cluster");
        return cluster;
    }

    /// Deletes the earlier copy, and moves the log.
    void begin(ClusterId cluster) throws IOException {
        Directories.delete(dir.resolve(NAME));
        Directories.delete(tables.resolve(NAME));
        Directories.sync(tables);
        Directories.create(unfinished);
        TablesOwner.write(unfinished, cluster);
        move(dir.resolve(DataDirectory.LOG), unfinished);
    }

    /// Returns the final name of the copy.
    Path moveRest() throws IOException {
        moveTables();
        return dir.resolve(NAME);
    }

    private void moveTables() throws IOException {
        var copy = unfinished.resolve(Tables.DIRECTORY);
        if (!Files.exists(copy, NOFOLLOW_LINKS) && !renameTables(copy)) {
            Directories.create(tables.resolve(NAME));
            Files.createSymbolicLink(copy, Path.of("..", Tables.DIRECTORY, NAME));
        }
        Directories.sync(unfinished);
        Directories.sync(dir);
        if (!Files.isSymbolicLink(copy)) return;
        for (var entry : tablesEntries())
            move(entry, tables.resolve(NAME));
    }

    private boolean renameTables(Path copy) {
        if (Files.isSymbolicLink(tables)) return false;
        try {
            Files.move(tables, copy, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException mountPoint) {
            return false;
        }
    }

    /// Returns the files and directories of the storage engine.
    List<Path> tablesEntries() throws IOException {
        return entriesOf(tables).stream()
                .filter(entry -> !NO_DATA.contains(entry.getFileName().toString())).toList();
    }

    /// Called when the new node has its log.
    void finish() throws IOException {
        Renames.run(renames -> renames.rename(unfinished, dir.resolve(NAME)));
    }

    private static void move(Path entry, Path directory) throws IOException {
        Renames.run(renames -> renames.rename(entry, directory.resolve(entry.getFileName())));
    }

    private static List<Path> entriesOf(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
