package org.bellwether.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.api.Address;
import org.bellwether.api.RemovedException;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.SegmentedLog;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.server.directory.Tables;

/// Opens a data directory like a start of the node, without running it.
public final class StartableDirectory {
    private StartableDirectory() {}

    /// @throws StartException if a node would not start
    public static void requireStarts(Path dir) throws StartException, IOException {
        var kind = Tables.kindOf(dir.resolve(Tables.DIRECTORY));
        var config = new ServerConfig(dir, new Address("127.0.0.1", 1),
                new Address("127.0.0.1", 2), false);
        NodeDirectory.open(kind == null ? config : config.withStorage(kind)).close();
    }

    /// Records the removal of the node, as a removed node does before it stops.
    public static void noteRemoval(Path dir) throws IOException {
        try (var disk = new DirectoryDisk(dir.resolve(DataDirectory.LOG))) {
            DataDirectory.writeRemoved(dir,
                    new RemovedException(SegmentedLog.identify(disk).node()));
        }
        Files.delete(dir.resolve(DataDirectory.LOG).resolve("lock"));
    }
}
