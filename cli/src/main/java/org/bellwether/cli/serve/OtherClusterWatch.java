package org.bellwether.cli.serve;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.cli.client.ClusterStatus;
import org.bellwether.cli.client.Credentials;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.options.Addresses;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.frontend.security.Authority;
import org.bellwether.raft.Lineage;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Stops a node while a listed host that is none of its peers serves another cluster, as after an
/// old volume has come back. It asks each such host until that has joined this node's cluster.
final class OtherClusterWatch {
    static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final ClusterId own;
    private final List<Address> strangers;
    private final NodeClient client;

    OtherClusterWatch(ClusterId own, List<String> hosts, Authority secret) {
        this.own = own;
        this.strangers = new ArrayList<>(hosts.stream()
                .map(host -> new Address(host, Addresses.DEFAULT_HTTP.port())).toList());
        this.client = new NodeClient(strangers, TIMEOUT, Credentials.ofAuthority(secret));
    }

    /// Returns why the node must not start. Otherwise it returns null, and watches from then on.
    @Nullable
    String start() {
        var refusal = findOtherCluster();

        if (refusal == null) Thread.ofPlatform().daemon().name("other-clusters").start(this::watch);
        return refusal;
    }

    private void watch() {
        while (!strangers.isEmpty()) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            var refusal = findOtherCluster();
            if (refusal == null) continue;
            LoggerFactory.getLogger("bell").error("{}", refusal);
            System.exit(Exit.USAGE);
        }
    }

    private @Nullable String findOtherCluster() {
        for (var node : List.copyOf(strangers)) {
            var other = clusterServedBy(client.only(node));
            // After a recovery, the nodes of the old cluster stop by themselves.
            if (other == null || Lineage.succeeds(own, other)) continue;
            if (!other.equals(own)) {
                return "this node belongs to cluster " + own + ", but the listed node " + node
                        + " serves cluster " + other
                        + ". Choose the data to keep, and move the data directories"
                        + " of the other cluster aside";
            }
            strangers.remove(node);
        }
        return null;
    }

    /// Returns null unless the client's node is ready.
    static @Nullable ClusterId clusterServedBy(NodeClient node) {
        try {
            if (node.ask(Call.get("/readyz")).status() != 200) return null;
            return ClusterId.parse(ClusterStatus.of(node.ask(Call.get("/v1/cluster"))).cluster());
        } catch (Failure silent) {
            return null;
        }
    }
}
