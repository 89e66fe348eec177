package org.bellwether.cli.serve;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.cli.client.HostNames;
import org.bellwether.cli.terminal.Shell;
import org.bellwether.server.folder.AddressChange;
import org.bellwether.server.folder.FolderCluster;
import org.jspecify.annotations.Nullable;

/// Tells a copied data directory from a node that has moved, before the node dials any other.
///
/// A copy has the ID and the CA of its original, and the addresses of the other members. A
/// supervisor starts it again and again, so it would take the original's place when that restarts.
///
/// @param contacts    those of `--join`
/// @param isBootstrap whether the contacts are known to be all nodes of this installation
record CopyCheck(Path dir, List<Address> contacts,
        boolean isBootstrap) implements FolderCluster.Check {
    @Override
    public @Nullable String refusalOf(FolderCluster cluster) {
        var change = cluster.change();
        if (change == null) return null;
        if (change.copyNote() != null) {
            return describe(cluster.id(), change, "an earlier start found it already running there",
                    "delete " + change.copyNote());
        }
        // An only member dials no other node, and its `--join` can name only itself.
        if (change.members().size() == 1 || !isOtherInstallation(change)) return null;
        return describe(cluster.id(), change, "--join names no member of that cluster",
                "add " + change.from().http() + " to --join");
    }

    /// A list without this node proves nothing: it may name a load balancer, or a former member.
    private boolean isOtherInstallation(AddressChange change) {
        return (isBootstrap || HostNames.overlap(contacts, List.of(change.to().http())))
                && !HostNames.overlap(contacts,
                        change.members().stream().map(Member::http).toList());
    }

    private String describe(ClusterId cluster, AddressChange change, String why, String override) {
        return """
                %s looks like a copy: it holds the node at %s of cluster %s, and %s. To create a \
                separate cluster from it, run `bell recover --force --dir %s --advertise-http %s \
                --advertise-peer %s` (with Helm, set the value `recover`), and move the \
                directories of the other copies aside. If the node itself has moved, %s"""
                .formatted(dir, change.from().peer(), cluster, why, Shell.quote(dir.toString()),
                        change.to().http(), change.to().peer(), override);
    }
}
