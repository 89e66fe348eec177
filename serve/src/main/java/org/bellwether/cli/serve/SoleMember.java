package org.bellwether.cli.serve;

import java.nio.file.Path;
import org.bellwether.api.Member;
import org.bellwether.cli.client.HostNames;
import org.bellwether.cli.options.Addresses;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.offline.ClusterRecovery;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Looks at a stopped node that may be the only member of its cluster.
public final class SoleMember {
    private SoleMember() {}

    /// Returns null if the cluster has other members.
    private static @Nullable Member in(Path dir) throws StartException {
        var node = ClusterRecovery.survivorIn(dir);
        var first = node.members().getFirst();
        return node.members().size() == 1 && first.id().equals(node.id()) ? first : null;
    }

    /// Moves a node without options for its addresses to loopback, if it has lost the name under
    /// which it once had peers.
    public static ServerConfig returnToLoopback(ServerConfig config) {
        var host = ListenHost.remembered(config.dir());
        if (config.http() != null || config.peer() != null || host == null
                || HostNames.isLocal(host))
            return config;
        Member member;
        try {
            member = in(config.dir());
        } catch (StartException reportedByTheStart) {
            return config;
        }
        if (member == null) {
            LoggerFactory.getLogger("bell")
                    .warn("{} is not this machine, and the cluster has other nodes. To go"
                            + " back to one, start all as before, and run `bell scale --keep {}`",
                            host, host);
            return config;
        }
        if (member.peer().host().equals(host))
            return config.withAddresses(Addresses.DEFAULT_HTTP, Addresses.DEFAULT_PEER);
        return config;
    }
}
