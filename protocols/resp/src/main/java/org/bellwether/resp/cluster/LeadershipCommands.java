package org.bellwether.resp.cluster;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.NO_ASYNC_LOADING;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.time.Duration;
import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// `ROLE`, `FAILOVER` and `REPLICAOF`. The cluster elects its leader, so an operator can only transfer leadership.
public final class LeadershipCommands {
    private static final Group SERVER = new Group("server");

    private LeadershipCommands() {}

    public static List<ServedCommand> rows() {
        return List.of(
                SERVER.command("failover", -1, ADMIN, NOSCRIPT, STALE)
                        .needs(AccessRequirement.ADMIN).exclusive(LeadershipCommands::failover)
                        .since("6.2.0", "Transfers leadership to another node."),
                SERVER.command("replicaof", 3, ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
                        .needs(AccessRequirement.ADMIN).exclusive(LeadershipCommands::replicaOf)
                        .since("5.0.0", "Transfers leadership to this node with `NO ONE`."),
                SERVER.command("role", 1, NOSCRIPT, LOADING, STALE, FAST)
                        .in(AclCategory.ADMIN, AclCategory.DANGEROUS)
                        .needs(AccessRequirement.LOGIN).immediate(LeadershipCommands::role)
                        .since("2.8.12", "Returns the role of this node and its replicas."),
                SERVER.command("slaveof", 3, ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
                        .deprecated("5.0.0", "`REPLICAOF`")
                        .needs(AccessRequirement.ADMIN).exclusive(LeadershipCommands::replicaOf)
                        .since("1.0.0", "Transfers leadership to this node with `NO ONE`."));
    }

    private static void role(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = ReplicationView.asSeenBy(session.server());
        long offset = ReplicationView.offset(nodes.node().appliedIndex());
        // Sentinel clients check with this command that a node is what its Sentinel has said.
        if (nodes.isLeader()) {
            var replicas = nodes.replicas();
            out.array(3);
            out.bulkString("master");
            out.integer(offset);
            out.array(replicas.size());
            for (var peer : replicas) {
                out.array(3);
                out.bulkString(nodes.address(peer).host());
                out.bulkString(nodes.address(peer).port());
                out.bulkString(ReplicationView.offset(peer.appliedIndex()));
            }
            return;
        }
        var leader = nodes.leaderAddress();
        out.array(5);
        out.bulkString("slave");
        out.bulkString(leader == null ? "" : leader.host());
        out.integer(leader == null ? 0 : leader.port());
        out.bulkString(leader == null
                ? "connect"
                : nodes.node().notReady() == null ? "connected" : "sync");
        out.integer(offset);
    }

    private static void replicaOf(RespRequest request) {
        if (!request.arguments().is(1, "no") || !request.arguments().is(2, "one")) {
            throw new CommandError("ERR the cluster elects its leader; REPLICAOF NO ONE transfers"
                    + " leadership to this node");
        }
        transfer(request, request.session().server().store().node().self().id(),
                RespRequest.TIMEOUT);
    }

    /// Replies when the transfer has ended, not when it begins. `FORCE` has no effect, because a node cannot lead without
    /// a majority.
    private static void failover(RespRequest request) {
        var arguments = request.arguments();
        var timeout = RespRequest.TIMEOUT;
        NodeId target = null;
        for (int i = 1; i < arguments.count(); i++) {
            int left = arguments.count() - 1 - i;
            if (arguments.is(i, "abort") && arguments.count() == 2) {
                throw new CommandError("ERR No failover in progress.");
            } else if (arguments.is(i, "to") && left >= 2 && target == null) {
                target = nodeAt(request, arguments.text(i + 1), arguments.text(i + 2));
                i += 2;
            } else if (arguments.is(i, "timeout") && left >= 1) {
                long millis = arguments.integer(++i);
                if (millis <= 0)
                    throw new CommandError("ERR FAILOVER timeout must be greater than 0");
                timeout = Duration.ofMillis(millis);
            } else if (!arguments.is(i, "force") || target == null) {
                throw CommandError.syntax();
            }
        }
        transfer(request, target, timeout);
    }

    private static NodeId nodeAt(RespRequest request, String host, String port) {
        var nodes = ReplicationView.asSeenBy(request.session().server());
        for (var peer : nodes.cluster().members()) {
            var address = nodes.addressOrNull(peer.member());
            if (address != null && address.host().equals(host)
                    && Integer.toString(address.port()).equals(port))
                return peer.member().id();
        }
        throw new CommandError("ERR FAILOVER target HOST and PORT is not a replica.");
    }

    /// @param target null for the most suitable node
    private static void transfer(RespRequest request, @Nullable NodeId target, Duration timeout) {
        request.write(new Command.Transfer(target), timeout, ReplyFormats.OK);
    }
}
