package org.bellwether.cli.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import org.bellwether.archive.backups.format.ArchiveListing;
import org.bellwether.archive.backups.format.ClusterArchive;
import org.bellwether.archive.backups.format.LogPart;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.login.NodeOptions;
import org.bellwether.cli.options.ArchiveOptions;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.TextTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "list",
        description = "Prints the checked backups, and the times that can be restored. It reads the location from this machine.")
final class ListBackupsCommand implements Runnable {
    @Option(names = "--from", paramLabel = "LOCATION",
            description = "A folder or an s3:// URL. Then no node is asked (default: that of the schedule).")
    private @Nullable String from;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        var location = ArchiveOptions.locationOf(from == null ? scheduledLocation() : from);
        try (var store = location.open()) {
            var clusters = ClusterArchive.clustersIn(store);
            if (clusters.isEmpty()) throw new Failure(Exit.NO, location + " has no backups");
            for (var cluster : clusters) {
                System.out.println("cluster " + cluster);
                print(new ClusterArchive(store, cluster, null).list());
            }
        } catch (IOException failed) {
            throw new Failure(Exit.UNAVAILABLE, String.valueOf(failed.getMessage()));
        }
    }

    private String scheduledLocation() {
        var state = NodeJson.object(nodes.client().ask(Call.get(BackupsCommand.PATH)));
        if (state.get("schedule") instanceof Map<?, ?> schedule)
            return NodeJson.text(schedule, "to");
        throw new Failure(Exit.NO, "no backups are scheduled; --from names where earlier ones are");
    }

    private static void print(ArchiveListing listing) {
        var table = new TextTable().row("BACKUP", "KEYS", "BYTES", "NAME");
        for (var backup : listing.checked()) {
            table.row(Instant.ofEpochMilli(backup.millis()).toString(),
                    Long.toString(backup.keys()),
                    Long.toString(backup.bytes()), backup.name());
        }
        System.out.print(table);
        System.out.println("log: %d objects, %d bytes".formatted(listing.parts().size(),
                listing.parts().stream().mapToLong(LogPart::bytes).sum()));
        for (var span : listing.spans())
            System.out.println("can be restored: " + span);
    }
}
