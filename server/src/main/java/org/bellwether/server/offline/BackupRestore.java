package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import org.bellwether.api.SecurityRecord;
import org.bellwether.disk.Folders;
import org.bellwether.log.Identity;
import org.bellwether.raft.Membership;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.BackupFile;
import org.bellwether.server.folder.BackupFile.Summary;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.Bootstrap.Founder;
import org.bellwether.server.folder.DataFolder;
import org.bellwether.server.folder.NewLogFolder;
import org.bellwether.server.folder.Renames;
import org.bellwether.server.folder.Tables;
import org.bellwether.server.security.SecuritySettings;
import org.bellwether.storage.StorageException;

/// Creates the data folder of a new cluster from a backup.
public final class BackupRestore {
    private BackupRestore() {}

    /// The cluster that a restore creates.
    ///
    /// @param name   of its first node
    /// @param voters target for the number of voters
    /// @param isOpen whether the users and the certificate authority of the backup are left out
    public record NewCluster(String name, int voters, boolean isOpen) {
        public NewCluster(String name, int voters) {
            this(name, voters, false);
        }
    }

    /// Creates a new one-node cluster, with a new cluster ID, from a backup. A marker in the folder
    /// shows that an earlier restore was interrupted; this one replaces it.
    ///
    /// @throws StartException if the folder contains anything else, or the backup is damaged; a
    ///                        failed restore leaves nothing in the folder
    public static Summary restore(Path file, ServerConfig config, NewCluster as,
            LongConsumer progress) throws StartException {
        var dir = config.dir();
        var old = membershipOf(file);
        var security = as.isOpen() ? SecurityRecord.NONE : OfflineSecurity.inherit(old.security());
        var settings = SecuritySettings.of(security);
        var addresses = (settings != null && settings.required() ? config.withAnyAddress() : config)
                .newNodeAddresses();
        refuseNode(dir);
        boolean isNew = !Files.exists(dir);
        var founding = Bootstrap
                .initialMembership(List.of(new Founder(dir, as.name(), addresses.http(),
                        addresses.peer())), as.voters())
                .withSecurity(security).withScripts(old.scripts());
        try {
            DataFolder.markRestore(dir);
            Folders.delete(dir.resolve(Tables.FOLDER));
            var summary = fillTables(file, config, founding, progress);
            // The log comes last, because a folder with a log counts as a node.
            try (var log = NewLogFolder.afterTables(dir,
                    new Identity(founding.members().getFirst().id(),
                            founding.cluster()),
                    founding.bootstrapEntry(), FoundedTables.LOG_BASE)) {
                Renames.run(log::putInPlace);
            }
            deleteMarkers(dir);
            OfflineSecurity.record(dir, security, "restore", "revision " + summary.revision()
                    + " of cluster " + summary.cluster());
            return summary;
        } catch (IOException | StorageException failed) {
            removeFailedRestore(dir, isNew);
            throw new StartException("cannot restore " + file + ": " + failed.getMessage(), failed);
        } catch (StartException | RuntimeException refused) {
            removeFailedRestore(dir, isNew);
            throw refused;
        }
    }

    /// Returns the security settings with which a cluster begins that is restored from this backup.
    ///
    /// @throws StartException if the file cannot be read, or is not a backup
    public static SecurityRecord securityOf(Path file) throws StartException {
        return OfflineSecurity.inherit(membershipOf(file).security());
    }

    private static Membership membershipOf(Path file) throws StartException {
        try {
            return BackupFile.membership(file);
        } catch (IOException | StorageException | IllegalArgumentException unfit) {
            throw new StartException("cannot restore " + file + ": " + unfit.getMessage(), unfit);
        }
    }

    /// The markers mean nothing in a folder with a log. If they cannot be deleted, the next restore
    /// does it.
    private static void deleteMarkers(Path dir) {
        DataFolder.deleteRemovalNote(dir);
        try {
            DataFolder.unmarkRestore(dir);
        } catch (IOException ignored) {
            // See above.
        }
    }

    private static void refuseNode(Path dir) throws StartException {
        try {
            if (Bootstrap.isNode(dir)) {
                boolean done = DataFolder.isRestoreUnfinished(dir);
                if (done) DataFolder.unmarkRestore(dir);
                throw new StartException(dir + " holds a node already; "
                        + (done ? "an earlier restore created it" : "nothing was changed"));
            }
            if (Files.exists(dir.resolve(Tables.FOLDER)) && !DataFolder.isRestoreUnfinished(dir)) {
                throw new StartException(dir + " holds the tables of a node, and no log;"
                        + " nothing was changed");
            }
        } catch (IOException broken) {
            throw new StartException("cannot use " + dir + ": " + broken.getMessage(), broken);
        }
    }

    /// @param isNew whether the restore created the folder
    private static void removeFailedRestore(Path dir, boolean isNew) {
        try {
            if (Files.exists(dir.resolve(DataFolder.LOG)) && Bootstrap.isNode(dir)) return;
            Folders.delete(dir.resolve(Tables.FOLDER));
            DataFolder.unmarkRestore(dir);
            if (isNew) Files.delete(dir);
        } catch (IOException | StartException left) {
            // The marker stays, and the next restore begins with this cleanup.
        }
    }

    private static Summary fillTables(Path file, ServerConfig config, Membership founding,
            LongConsumer progress) throws IOException, StartException {
        try (var tables = Tables.open(config.dir(), config.storage());
                var restore = tables.storage().restore()) {
            var summary = BackupFile.readRows(file, restore::put, progress);
            FoundedTables.install(founding, tables.storage(), restore, summary.metadata());
            return summary;
        }
    }
}
