package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import org.bellwether.api.SecurityRecord;
import org.bellwether.raft.Membership;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.Tables;
import org.bellwether.transport.SnapshotHead;

/// Backs up, restores and opens stopped nodes, without reports of progress.
public final class OfflineTools {
    private OfflineTools() {}

    public static void backUp(Path dir, Path file) throws StartException {
        DirectoryBackup.write(dir, file, _ -> {});
    }

    /// Creates the node `n1` of a new cluster that keeps three voters.
    public static BackupRestore.Restored restore(Path file, ServerConfig config)
            throws StartException {
        return restore(file, config, new BackupRestore.NewCluster("n1", 3, false, false));
    }

    public static BackupRestore.Restored restore(Path file, ServerConfig config,
            BackupRestore.NewCluster as) throws StartException {
        return BackupRestore.restore(new RestoreSource.OfFile(file), config, as, _ -> {});
    }

    /// Returns the users and the CA in a backup.
    public static SecurityRecord securityIn(Path file) throws IOException {
        var head = SnapshotHead.decode(new RestoreSource.OfFile(file).head().origin());
        return Membership.decode(head.membership().payload()).security();
    }

    /// @param defaultKind storage for a node that has saved no tables yet
    public static StoppedNode open(Path dir, StorageKind defaultKind) throws StartException {
        return StoppedNode.open(dir, dir.resolve(DataDirectory.LOG), _ -> {
            var kind = Tables.kindOf(dir.resolve(Tables.DIRECTORY));
            return Tables.open(dir, kind == null ? defaultKind : kind);
        });
    }
}
