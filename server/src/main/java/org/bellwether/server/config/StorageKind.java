package org.bellwether.server.config;

import java.util.Locale;
import org.bellwether.storage.rocksdb.NativeLibrary;

/// Where a node stores its tables.
public enum StorageKind {
    /// On disk. Tables can be larger than memory, and are available at once after a restart.
    ROCKSDB(64 * StorageKind.MIB),
    /// In memory. Each save writes all tables, so they are saved less often.
    MEMORY(256 * StorageKind.MIB);

    private static final long MIB = 1 << 20;

    private final long flushBytes;

    StorageKind(long flushBytes) {
        this.flushBytes = flushBytes;
    }

    /// The tables are saved after this many bytes of log entries.
    long flushBytes() {
        return flushBytes;
    }

    /// Whether this build supports the engine on this operating system and CPU.
    public boolean isSupported() {
        return this != ROCKSDB || NativeLibrary.isBundled();
    }

    /// The name on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
