package org.bellwether.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Comparator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Operations on whole directories. Only the owner can access what they create, whatever the umask is,
/// because it contains keys, values or the identity of a node. Existing files keep their
/// permissions.
public final class Directories {
    private static final Logger log = LoggerFactory.getLogger(Directories.class);

    private Directories() {}

    /// Creates a directory and its missing parents, durably.
    public static void create(Path directory) throws IOException {
        var missing = new ArrayDeque<Path>();
        for (var path = directory.toAbsolutePath(); path != null && !Files.exists(path); path = path
                .getParent())
            missing.push(path);
        for (var path : missing) {
            Files.createDirectory(path, permissions(path, "rwx------"));
            var parent = path.getParent();
            if (parent != null) sync(parent);
        }
        if (!Files.isDirectory(directory)) throw new IOException(directory + " is not a directory");
    }

    /// Returns the attributes with which a new file is created.
    public static FileAttribute<?>[] forNewFile(Path file) {
        return permissions(file, "rw-------");
    }

    private static FileAttribute<?>[] permissions(Path path, String permissions) {
        return isPosix(path)
                ? new FileAttribute<?>[]{PosixFilePermissions
                        .asFileAttribute(PosixFilePermissions.fromString(permissions))}
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /// Makes created, renamed and deleted files in this directory durable.
    public static void sync(Path directory) throws IOException {
        if (!isPosix(directory))
            return; // Windows cannot open a directory; NTFS keeps its names in a journal
        try (var names = FileChannel.open(directory, StandardOpenOption.READ)) {
            names.force(true);
        }
    }

    /// Creates a hard link to a file that never changes, or a copy if the file system has no hard
    /// links.
    public static void link(Path file, Path as) throws IOException {
        try {
            Files.createLink(as, file);
        } catch (UnsupportedOperationException | FileSystemException noLinks) {
            Files.copy(file, as, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /// Deletes a file or a whole directory, if it exists. Does not follow symbolic links.
    ///
    /// @throws IOException if something cannot be deleted; part of the directory may be gone then
    public static void delete(Path path) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) return;
        try (var all = Files.walk(path)) {
            for (var each : all.sorted(Comparator.reverseOrder()).toList())
                Files.delete(each);
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    /// Deletes leftovers. They do no harm, and the next command deletes them if this fails.
    public static void deleteIfPossible(Path path) {
        try {
            delete(path);
        } catch (IOException stays) {
            log.warn("cannot delete {}: {}", path, stays.toString());
        }
    }

    public static void deleteIfEmpty(Path directory) {
        try {
            Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException isUsed) {
            // Not empty, so it stays.
        } catch (IOException ignored) {
            log.warn("cannot delete {}: {}", directory, ignored.toString());
        }
    }
}
