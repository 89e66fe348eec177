package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// Loads RocksDB's native library, which must be a file in a directory that allows execution. By default, RocksDB
/// unpacks 15 MB into the temporary directory under a new name for every process, and a killed process leaves the file
/// there. Therefore the library is kept in the directory of the tables under a fixed name; the temporary directory is the
/// fallback. The images have the library in their Java runtime, where RocksDB looks first.
public final class NativeLibrary {
    private static final String DIRECTORY = "native";
    private static boolean loaded;

    private NativeLibrary() {}

    /// Whether this build includes the library for this operating system and CPU.
    public static boolean isBundled() {
        try {
            return RocksDB.class
                    .getResource("/" + Environment.getJniLibraryFileName("rocksdb")) != null;
        } catch (UnsupportedOperationException unknownPlatform) {
            return false;
        }
    }

    /// @throws StorageException if the library cannot be loaded from either directory; the message says why, and what to
    ///                          do
    static synchronized void load(Path directory) {
        if (loaded) return;
        var own = directory.resolve(DIRECTORY);
        var first = tryLoad(own);
        var second = first == null ? null : tryLoad(null);
        if (first != null && second != null) {
            if (!isBundled()) {
                throw new StorageException("this build has no RocksDB library for "
                        + System.getProperty("os.name")
                        + " on " + System.getProperty("os.arch")
                        + ". Build Bellwether on the system that runs it (Linux with glibc, or macOS),"
                        + " or create the node with --storage memory", second);
            }
            var failed = new StorageException("cannot load RocksDB's native library, neither from "
                    + own + " (" + first.getMessage() + ") nor from "
                    + System.getProperty("java.io.tmpdir") + " (" + second.getMessage()
                    + "). One of the two must be writable and not mounted noexec; -Djava.io.tmpdir="
                    + " changes the second one.", second);
            failed.addSuppressed(first);
            throw failed;
        }
        RocksDB.loadLibrary();
        loaded = true;
    }

    /// Like [#load], but writes into the directory only if the temporary one does not work.
    static synchronized void loadSparing(Path directory) {
        if (loaded) return;
        if (tryLoad(null) != null) {
            load(directory);
            return;
        }
        RocksDB.loadLibrary();
        loaded = true;
    }

    /// @param directory null for the temporary directory
    /// @return the error; null if the library was loaded
    private static @Nullable Throwable tryLoad(@Nullable Path directory) {
        try {
            if (directory != null) Files.createDirectories(directory);
            NativeLibraryLoader.getInstance()
                    .loadLibrary(directory == null ? null : directory.toString());
            return null;
        } catch (IOException | LinkageError | RuntimeException failed) {
            return failed;
        }
    }
}
