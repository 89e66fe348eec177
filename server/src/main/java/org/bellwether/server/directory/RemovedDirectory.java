package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.disk.Directories;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.Identity;
import org.bellwether.log.SegmentedLog;
import org.bellwether.server.config.StartException;

/// Empties the data directory of a removed node, so that a new node can join from it.
public final class RemovedDirectory {
    private static final String DISCARDED_LOG = "log.removed";

    private RemovedDirectory() {}

    /// A node of a cluster that `bell recover` has replaced does not count: it may have the only
    /// copy of the last writes.
    ///
    /// @throws StartException if the node has entries that its cluster has lost
    private static boolean isRemoved(Path dir, DirectoryDisk disk)
            throws IOException, StartException {
        var identity = SegmentedLog.identify(disk);
        LostEntriesNote.requireNone(dir, identity.cluster());
        var removal = DataDirectory.readRemoved(dir, identity.node());
        return removal != null && removal.successor() == null;
    }

    public static Identity identify(Path dir) throws StartException {
        try (var disk = DataDirectory.open(dir)) {
            return SegmentedLog.identify(disk);
        } catch (IOException broken) {
            throw new StartException("cannot use " + dir + ": " + broken.getMessage(), broken);
        }
    }

    /// Deletes the tables and the log if a note says that the node was removed. The log goes last and at once, so that
    /// the call can be repeated after a crash.
    public static void erase(Path dir) throws StartException {
        try (var disk = DataDirectory.open(dir)) {
            if (!isRemoved(dir, disk)) return;
            Directories.delete(dir.resolve(Tables.DIRECTORY));
            Files.deleteIfExists(dir.resolve(JoinFiles.MEMBERSHIP));
            Directories.sync(dir);
            Renames.run(renames -> renames.rename(dir.resolve(DataDirectory.LOG),
                    dir.resolve(DISCARDED_LOG)));
        } catch (IOException broken) {
            throw new StartException("cannot empty " + dir + ": " + broken.getMessage(), broken);
        }
        deleteLeftover(dir);
    }

    static void deleteLeftover(Path dir) {
        Directories.deleteIfPossible(dir.resolve(DISCARDED_LOG));
    }
}
