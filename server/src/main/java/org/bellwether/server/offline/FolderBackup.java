package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.AtomicFile;
import org.bellwether.server.folder.BackupFile;
import org.bellwether.server.folder.BackupFile.Summary;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.storage.StorageException;

/// Backs up a node that is not running.
public final class FolderBackup {
    private FolderBackup() {}

    /// Writes a backup of a stopped node, with all that it knows to be committed. The node stays
    /// unchanged.
    ///
    /// @throws StartException if the folder has no node, or is in use or damaged
    public static Summary write(Path dir, Path file) throws StartException {
        if (!Bootstrap.isNode(dir)) {
            Bootstrap.refuseUnfinishedCommand(dir);
            throw new StartException("there is no node in " + dir);
        }
        try (var part = AtomicFile.create(file);
                var node = StoppedNode.openToRead(dir)) {
            node.apply(node.committedThrough());
            try (var all = node.storage().view()) {
                BackupFile.write(all, node.head(), part);
            }
            // This can fail too, so it happens before the backup gets its name.
            node.closeFiles();
            var summary = BackupFile.check(part.path());
            part.commit(false);
            OfflineSecurity.record(dir, node.lastMembership().security(), "backup",
                    "revision " + summary.revision());
            return summary;
        } catch (IOException | StorageException | IllegalStateException failed) {
            throw new StartException("cannot back up " + dir + ": " + failed.getMessage(), failed);
        }
    }
}
