package org.bellwether.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import org.bellwether.api.Address;
import org.bellwether.cli.options.Addresses;
import org.bellwether.cli.options.AdvertiseOptions;
import org.bellwether.cli.options.Listeners;
import org.bellwether.cli.options.StorageKinds;
import org.bellwether.cli.options.Voters;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.cli.terminal.ProgressBar;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.BackupFile;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.FolderOwner;
import org.bellwether.server.offline.BackupRestore;
import org.bellwether.server.offline.BackupRestore.NewCluster;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "restore", description = {
        "Creates a new one-node cluster, with a new cluster ID, from a backup.",
        "Start it with `bell serve --dir DIR`. Other nodes can then join it."})
public final class RestoreCommand implements Runnable {
    @Parameters(paramLabel = "FILE", description = "The backup file.")
    private Path file = Path.of("");

    @Option(names = "--dir", required = true, paramLabel = "DIR",
            description = "The data folder of the new node. It must not contain a node.")
    private Path dir = Path.of("");

    @Option(names = "--name", paramLabel = "NAME",
            description = "Short name of the new node (default: n1).")
    private String name = "n1";

    @Option(names = "--voters", paramLabel = "N", converter = Voters.class,
            description = "Number of voters that the new cluster keeps once it has enough nodes (default: 3).")
    private Integer voters = Bootstrap.VOTERS_TARGET;

    @Option(names = "--http", paramLabel = "HOST:PORT", converter = Addresses.class,
            description = "Listening address for HTTP clients (default: 127.0.0.1:7401).")
    private Address http = Addresses.DEFAULT_HTTP;

    @Option(names = "--peer", paramLabel = "HOST:PORT", converter = Addresses.class,
            description = "Listening address for other nodes (default: 127.0.0.1:7501).")
    private Address peer = Addresses.DEFAULT_PEER;

    @Mixin
    private AdvertiseOptions advertise = new AdvertiseOptions();

    @Option(names = "--insecure",
            description = "Allow addresses that other machines can reach, although the new cluster is open to everybody.")
    private boolean insecure;

    @Option(names = "--without-users",
            description = "Create an open cluster from the backup of a secure one, as a copy for development. By default the new cluster has the same users and certificate authority.")
    private boolean withoutUsers;

    @Option(names = "--storage", paramLabel = "KIND", converter = StorageKinds.class,
            description = "Where the node keeps its tables: rocksdb (the default) or memory.")
    private @Nullable StorageKind storage;

    @Override
    public void run() {
        new Listeners().add("--http", http).add("--peer", peer);
        BackupCommand.requireFile(file);
        try (var owner = FolderOwner.keepOrCreate(dir)) {
            var progress = new ProgressBar("restore", BackupFile.countRows(file), "rows");
            var config = advertise.of(new ServerConfig(dir, http, peer, insecure)).withStorage(
                    storage == null ? StorageKind.ROCKSDB : storage);
            var summary = BackupRestore.restore(file, config,
                    new NewCluster(name, voters, withoutUsers),
                    progress::at);
            progress.done();
            System.out.println("%s holds a new cluster of one node: revision %d, %d keys"
                    .formatted(dir, summary.revision(), summary.keys()));
            if (!withoutUsers && BackupRestore.securityOf(file).version() > 0)
                System.out.println("it has the users and the certificate authority of the backup");
            System.out.println(NextStep.start(dir, owner,
                    (storage == StorageKind.MEMORY ? " --storage memory" : "")
                            + (insecure ? " --insecure --http " + http + " --peer " + peer : "")));
        } catch (IOException unreadable) {
            throw new Failure(Exit.USAGE,
                    "cannot restore " + file + ": " + FailureReason.of(unreadable));
        } catch (StartException refused) {
            if (isBackupGood(refused)) {
                throw new Failure(Exit.UNAVAILABLE, "cannot restore into " + dir + ": "
                        + innermost(refused).getMessage() + "; the backup " + file
                        + " is not damaged");
            }
            throw new Failure(Exit.USAGE, FailureReason.of(refused));
        }
    }

    /// A failed restore does not tell a damaged backup from a full disk. The backup is read again, so that a good one is
    /// not reported as damaged.
    private boolean isBackupGood(StartException refused) {
        boolean whileReading = refused.getCause() instanceof IOException failed
                && failed.getCause() != null;
        if (!whileReading) return false;
        try {
            BackupFile.check(file);
            return true;
        } catch (IOException damaged) {
            return false;
        }
    }

    private static Throwable innermost(Throwable failed) {
        var within = failed;
        while (within.getCause() != null)
            within = within.getCause();
        return within;
    }
}
