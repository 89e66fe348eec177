package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.disk.Directories;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.SegmentedLog;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// Creates the log of a new node in a directory `log.new`. A data directory with a log counts as a node,
/// so the directory gets the name `log` only when it is complete. [#close] deletes it if that did not
/// happen.
public final class NewLogDirectory implements AutoCloseable {
    static final String NAME = "log.new";
    /// The first segment is small, because there may be little disk space.
    private static final LogConfig SMALL = new LogConfig(4 << 20,
            LogConfig.DEFAULT.freeFloorBytes(), LogConfig.DEFAULT.prepareSliceBytes());
    /// Disk space for a log that begins [after tables][#afterTables]: it has two segments while it
    /// is created.
    public static final long BYTES_MAX = 3L * SMALL.segmentBytes();

    private final Path dir;

    private NewLogDirectory(Path dir) {
        this.dir = dir;
    }

    /// @param bootstrap the first entry of the cluster's log
    static NewLogDirectory withBootstrap(Path dir, Identity identity, Entry bootstrap)
            throws IOException {
        return create(dir, identity, bootstrap, null);
    }

    /// Creates a log that is incomplete without the tables beside it.
    ///
    /// @param base position up to which the tables contain the log
    public static NewLogDirectory afterTables(Path dir, Identity identity, Entry bootstrap,
            Position base)
            throws IOException {
        return create(dir, identity, bootstrap, base);
    }

    private static NewLogDirectory create(Path dir, Identity identity, Entry bootstrap,
            @Nullable Position base) throws IOException {
        var made = new NewLogDirectory(dir);
        var config = base == null ? LogConfig.DEFAULT : SMALL;
        try (var disk = new DirectoryDisk(dir.resolve(NAME))) {
            for (var leftover : disk.names())
                disk.delete(leftover);
            SegmentedLog.create(disk, config, identity, bootstrap);
            if (base != null) {
                try (var log = new SegmentedLog(disk, config, identity)) {
                    log.open();
                    log.restart(base, bootstrap);
                }
            }
            return made;
        } catch (IOException | RuntimeException failed) {
            made.close();
            throw failed;
        }
    }

    /// Renames the directory, which makes the data directory that of the new node.
    public void putInPlace(Renames renames) throws IOException {
        var log = dir.resolve(DataDirectory.LOG);
        if (Files.exists(log)) deleteUnfinished(log);
        renames.rename(dir.resolve(NAME), log);
    }

    /// An earlier version created the log in place, and may have been killed.
    private void deleteUnfinished(Path log) throws IOException {
        try (var disk = new DirectoryDisk(log)) {
            if (SegmentedLog.exists(disk)) throw new IOException(dir + " holds a node already");
        }
        Directories.delete(log);
    }

    /// Deletes what a killed command has left.
    static void deleteLeftover(Path dir) {
        Directories.deleteIfPossible(dir.resolve(NAME));
    }

    @Override
    public void close() {
        deleteLeftover(dir);
    }
}
