package org.bellwether.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.api.Address;
import org.bellwether.api.RemovedException;
import org.bellwether.disk.FolderDisk;
import org.bellwether.log.SegmentedLog;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.DataFolder;
import org.bellwether.server.folder.NodeFolder;
import org.bellwether.server.folder.Tables;

/// Opens a data folder like a start of the node, without running it.
public final class StartableFolder {
    private StartableFolder() {}

    /// @throws StartException if a node would not start
    public static void requireStarts(Path dir) throws StartException, IOException {
        var kind = Tables.kindOf(dir.resolve(Tables.FOLDER));
        var config = new ServerConfig(dir, new Address("127.0.0.1", 1),
                new Address("127.0.0.1", 2), false);
        NodeFolder.open(kind == null ? config : config.withStorage(kind)).close();
    }

    /// Records the removal of the node, as a removed node does before it stops.
    public static void noteRemoval(Path dir) throws IOException {
        try (var disk = new FolderDisk(dir.resolve(DataFolder.LOG))) {
            DataFolder.writeRemoved(dir, new RemovedException(SegmentedLog.identify(disk).node()));
        }
        Files.delete(dir.resolve(DataFolder.LOG).resolve("lock"));
    }
}
