package org.bellwether.cli.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.ClusterId;
import org.bellwether.archive.backups.format.ArchiveKey;
import org.bellwether.archive.backups.format.ArchiveListing;
import org.bellwether.archive.backups.format.ArchiveObject;
import org.bellwether.archive.backups.format.ClusterArchive;
import org.bellwether.archive.backups.format.ClusterArchive.Defect;
import org.bellwether.archive.backups.format.LogPart;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.login.NodeOptions;
import org.bellwether.cli.options.ArchiveOptions;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.Printable;
import org.bellwether.cli.terminal.TextTable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "list",
        description = {
                "Lists verified backups, restorable time ranges and gaps.",
                "This machine needs access to the backup location. Exits with 1 if the latest state cannot be restored, or an object is corrupt."})
final class ListBackupsCommand implements Runnable {
    private static final String NEW_CHAIN = "\nif the cluster still runs, `bell backups now`"
            + " begins a new chain";

    @Option(names = "--from", paramLabel = "LOCATION",
            description = "Read this directory or s3:// URL, without contacting a node (default: the schedule's location).")
    private @Nullable String from;

    @Option(names = "--verify", description = "Also read every object, to find corruption.")
    private boolean verifies;

    @Option(names = "--key-file", paramLabel = "FILE",
            description = "With --verify: the encryption key of the backups.")
    private @Nullable Path keyFile;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        var key = readKey();
        if (from != null) {
            list(from, "", key);
            return;
        }
        var state = BackupsState.of(nodes.client());
        var schedule = state.schedule();
        if (schedule == null) {
            throw new Failure(Exit.NO,
                    "no backups are scheduled; --from names where earlier ones are");
        }
        list(NodeJson.text(schedule, "to"), NodeJson.text(state.fields(), "cluster_id"), key);
    }

    /// @param wanted the ID of the cluster that must have backups there; empty for any
    private void list(String place, String wanted, @Nullable ArchiveKey key) {
        var location = ArchiveOptions.locationOf(place);
        try (var store = location.open(ListBackupsCommand::warnAndRetry)) {
            var problems = new ArrayList<String>();
            boolean isEmpty = true;
            for (var cluster : ClusterArchive.clustersIn(store)) {
                var archive = new ClusterArchive(store, cluster, key);
                var listing = archive.list();
                if (listing.end().index() == 0) continue;
                if (wanted.isEmpty() || wanted.equals(cluster.toString())) isEmpty = false;
                System.out.println("cluster " + cluster);
                print(listing);
                var unreadable = verifies ? verify(archive, listing) : Map.<String, Defect>of();
                var usable = listing.forRestore(unreadable.keySet());
                usable.spans().forEach(span -> System.out.println("can be restored: " + span));
                usable.gaps().forEach(gap -> System.out.println("gap: " + gap));
                problems.addAll(problemsOf(cluster, listing, unreadable));
            }
            if (isEmpty)
                problems.add(location + " has no backups"
                        + (wanted.isEmpty() ? "" : " of this cluster") + NEW_CHAIN);
            if (!problems.isEmpty()) throw new Failure(Exit.NO, String.join("\n", problems));
        } catch (IOException failed) {
            throw new Failure(Exit.UNAVAILABLE, String.valueOf(failed.getMessage()));
        }
    }

    private static boolean warnAndRetry(IOException failure) {
        System.err.println("bell: warning: "
                + Printable.line(String.valueOf(failure.getMessage())) + "; retrying");
        return true;
    }

    private static List<String> problemsOf(ClusterId cluster, ArchiveListing listing,
            Map<String, Defect> unreadable) {
        var corrupt = new HashMap<>(unreadable);
        boolean hasOtherKeys = corrupt.values().removeIf(Defect::needsOtherKey);
        var problems = new ArrayList<String>();
        if (hasOtherKeys) {
            problems.add("cluster " + cluster + " has objects with another key or none;"
                    + " verify them with the --key-file of their time, if there was one");
        }
        var newest = "the newest state of cluster " + cluster;
        if (!restoresNewest(listing, corrupt)) {
            problems.add(newest + " cannot be restored" + NEW_CHAIN);
            return problems;
        }
        if (!restoresNewest(listing, unreadable)) problems.add(newest + " needs those objects");
        if (!corrupt.isEmpty())
            problems.add("cluster " + cluster + " has corrupt objects" + NEW_CHAIN);
        return problems;
    }

    private static boolean restoresNewest(ArchiveListing listing, Map<String, Defect> without) {
        return listing.forRestore(without.keySet()).chainFor(ArchiveListing.NEWEST) != null;
    }

    private @Nullable ArchiveKey readKey() {
        if (keyFile == null) return null;
        if (!verifies) throw new Failure(Exit.USAGE, "--key-file needs --verify");
        try {
            return ArchiveKey.read(keyFile);
        } catch (IOException unusable) {
            throw new Failure(Exit.USAGE, String.valueOf(unusable.getMessage()));
        }
    }

    /// Prints the defects of the unreadable objects, and returns them by name.
    private static Map<String, Defect> verify(ClusterArchive archive, ArchiveListing listing)
            throws IOException {
        var objects = new ArrayList<ArchiveObject>(listing.checked());
        objects.addAll(listing.unchecked());
        objects.addAll(listing.parts());
        var unreadable = new HashMap<String, Defect>();
        for (var object : objects) {
            var defect = archive.defectOf(object);
            if (defect == null) continue;
            System.out.println(defect.message());
            unreadable.put(object.name(), defect);
        }
        System.out.println(
                "verified: %d objects, %d unreadable".formatted(objects.size(), unreadable.size()));
        return unreadable;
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
    }
}
