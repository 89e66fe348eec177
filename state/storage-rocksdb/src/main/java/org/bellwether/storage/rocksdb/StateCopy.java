package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.disk.Directories;
import org.bellwether.storage.StorageFullException;

/// Copies tables that are not in use. RocksDB never changes its sorted files, so the copy uses hard links to them and
/// takes little space. Writes to the copy do not change the original.
public final class StateCopy {
    private static final String SORTED = ".sst";
    /// RocksDB's lock file and its log for users.
    private static final String LOCK = "LOCK";
    private static final String INFO_LOG = "LOG";

    private StateCopy() {}

    /// Copies the tables. The copied state gets a number that is unused in the original directory. To replace the
    /// original, first move the state there, and then its file `active`.
    ///
    /// @param to an empty directory
    /// @throws StorageFullException if the file system has no hard links and no space for a second copy
    /// @throws StorageException     if the tables are in use or corrupt, or cannot be copied
    public static void make(Path tables, Path to) {
        try (var from = new TablesDirectory(tables); var copy = new TablesDirectory(to)) {
            NativeLibrary.loadSparing(from.path());
            long number = from.nextNumber();
            if (from.active() == 0) {
                // The original may have a state that was never flushed. New ones get higher numbers.
                Files.createDirectory(copy.state(number));
                return;
            }
            copy(from.state(from.active()), copy.state(number));
            copy.activate(number);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot copy the stored data in " + tables, failed);
        }
    }

    /// Like [#make], for a copy that is only needed while the original stays unchanged. It may be on
    /// another file system, because it has symbolic links.
    public static void borrow(Path tables, Path to) {
        try (var from = new TablesDirectory(tables); var copy = new TablesDirectory(to)) {
            if (from.active() == 0) return;
            var state = Files.createDirectory(copy.state(from.active()));
            for (var file : filesOf(from.state(from.active()))) {
                var target = state.resolve(file.getFileName().toString());
                if (file.toString().endsWith(SORTED))
                    refer(file, target);
                else
                    Files.copy(file, target);
            }
            copy.activate(from.active());
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot copy the stored data in " + tables, failed);
        }
    }

    /// Makes a symbolic link to a file, or a copy if the file system has no such links.
    public static void refer(Path file, Path target) throws IOException {
        try {
            Files.createSymbolicLink(target, file.toAbsolutePath());
        } catch (UnsupportedOperationException | FileSystemException unsupported) {
            Files.copy(file, target);
        }
    }

    private static List<Path> filesOf(Path state) throws IOException {
        try (var all = Files.list(state)) {
            return all.filter(Files::isRegularFile).filter(file -> {
                var name = file.getFileName().toString();
                return !name.equals(LOCK) && !name.startsWith(INFO_LOG);
            }).toList();
        }
    }

    /// Copies the files of one state, which nothing may change meanwhile, into a new directory.
    static void copy(Path state, Path to) throws IOException {
        Files.createDirectory(to);
        var files = filesOf(state);
        boolean links = true;
        for (var file : files) {
            var name = file.getFileName().toString();
            var target = to.resolve(name);
            if (name.endsWith(SORTED) && links) {
                links = link(file, target);
                if (links) continue;
                requireRoom(files, to);
            }
            Files.copy(file, target);
        }
        Directories.sync(to);
    }

    /// @return false if the file system has no hard links
    private static boolean link(Path file, Path target) {
        try {
            Files.createLink(target, file);
            return true;
        } catch (UnsupportedOperationException | FileSystemException unsupported) {
            return false;
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot link " + file, failed);
        }
    }

    private static void requireRoom(List<Path> files, Path to) throws IOException {
        long bytes = 0;
        for (var file : files)
            bytes += Files.size(file);
        long free = to.toFile().getUsableSpace();
        if (free < bytes) {
            throw new StorageFullException("this file system has no hard links: a copy of the"
                    + " stored data takes %d MB, and %d MB are free".formatted(bytes >> 20,
                            free >> 20));
        }
    }
}
