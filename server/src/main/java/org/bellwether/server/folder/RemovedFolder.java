package org.bellwether.server.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;
import org.bellwether.disk.FolderDisk;
import org.bellwether.disk.Folders;
import org.bellwether.log.Identity;
import org.bellwether.log.SegmentedLog;
import org.bellwether.server.config.StartException;
import org.bellwether.raft.Lineage;

/// Empties the data directory of a removed node, so that a new node can join from it.
public final class RemovedFolder {
    private static final String DISCARDED_LOG = "log.removed";

    private RemovedFolder() {}

    /// Whether the directory has a note that its node was removed. A node of a cluster that `bell
    /// recover` has replaced does not count: it may have the only copy of the last writes.
    ///
    /// @throws StartException also if the node has entries that its cluster has lost
    public static boolean isRemoved(Path dir) throws StartException {
        if (!Bootstrap.isNode(dir)) return false;
        try (var disk = DataFolder.open(dir)) {
            return isRemoved(dir, disk);
        } catch (IOException broken) {
            throw new StartException("cannot use " + dir + ": " + broken.getMessage(), broken);
        }
    }

    private static boolean isRemoved(Path dir, FolderDisk disk) throws IOException, StartException {
        var identity = SegmentedLog.identify(disk);
        LostEntriesNote.requireNone(dir, identity.cluster());
        var removal = DataFolder.readRemoved(dir, identity.node());
        return removal != null && removal.successor() == null;
    }

    /// Whether this cluster has the node's data: it is the node's own, or was recovered from that.
    public static boolean isSupersededBy(Path dir, ClusterId cluster) throws StartException {
        var own = identify(dir).cluster();
        return cluster.equals(own) || Lineage.succeeds(cluster, own);
    }

    public static NodeId nodeIn(Path dir) throws StartException {
        return identify(dir).node();
    }

    private static Identity identify(Path dir) throws StartException {
        try (var disk = DataFolder.open(dir)) {
            return SegmentedLog.identify(disk);
        } catch (IOException broken) {
            throw new StartException("cannot use " + dir + ": " + broken.getMessage(), broken);
        }
    }

    /// Deletes the tables and the log if [#isRemoved] holds. The log goes last and at once, so that
    /// the call can be repeated after a crash.
    public static void erase(Path dir) throws StartException {
        try (var disk = DataFolder.open(dir)) {
            if (!isRemoved(dir, disk)) return;
            Folders.delete(dir.resolve(Tables.FOLDER));
            Files.deleteIfExists(dir.resolve(JoinFiles.MEMBERSHIP));
            Folders.sync(dir);
            Renames.run(renames -> renames.rename(dir.resolve(DataFolder.LOG),
                    dir.resolve(DISCARDED_LOG)));
        } catch (IOException broken) {
            throw new StartException("cannot empty " + dir + ": " + broken.getMessage(), broken);
        }
        deleteLeftover(dir);
    }

    static void deleteLeftover(Path dir) {
        Folders.deleteIfPossible(dir.resolve(DISCARDED_LOG));
    }
}
