package org.bellwether.resp.cluster;

import static org.bellwether.redis.command.CommandFlag.ADMIN;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.RespPortState;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;

/// `SENTINEL`: every node answers like a Redis Sentinel. A client that finds its master through Sentinels gets the
/// addresses of the nodes as those of the Sentinels. There is one master, the leader, under any name.
public final class SentinelCommands {
    private static final Group SENTINEL = new Group("sentinel");
    private static final String PER_NODE = "O(N) where N is the number of nodes.";
    /// Covers a handover, and the election after a crash.
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(1);
    private static final Address UNKNOWN = new Address("?", 0);

    private SentinelCommands() {}

    public static List<ServedCommand> rows() {
        return List.of(SENTINEL.command("sentinel", -2, ADMIN).subcommands(List.of(
                subcommand("ckquorum", 3).immediate(SentinelCommands::quorum)
                        .since("2.8.4", "Returns whether a leader can be elected."),
                subcommand("failover", 3).needs(AccessRequirement.ADMIN)
                        .exclusive(SentinelCommands::failover)
                        .since("2.8.4", "Transfers leadership to another node."),
                afterElection(subcommand("get-master-addr-by-name", 3),
                        SentinelCommands::masterAddress)
                        .since("2.8.4", "Returns the address of the leader."),
                afterElection(subcommand("master", 3), SentinelCommands::master)
                        .since("2.8.4", "Returns the properties of the leader."),
                afterElection(subcommand("masters", 2), SentinelCommands::masters)
                        .since("2.8.4", "Returns the properties of the leader in a list."),
                subcommand("myid", 2).immediate(SentinelCommands::myId)
                        .since("6.2.0", "Returns the id of this node."),
                subcommand("replicas", 3).cost(PER_NODE).immediate(SentinelCommands::replicas)
                        .since("5.0.0", "Returns the properties of the replicas."),
                subcommand("sentinels", 3).cost(PER_NODE).immediate(SentinelCommands::sentinels)
                        .since("2.8.4", "Returns the properties of the other nodes."),
                subcommand("slaves", 3).cost(PER_NODE).deprecated("5.0.0", "`SENTINEL REPLICAS`")
                        .immediate(SentinelCommands::replicas)
                        .since("2.8.0", "Returns the properties of the replicas.")))
                .since("2.8.4", "Commands of Redis Sentinel."));
    }

    private static CommandRow subcommand(String name, int arity) {
        return SENTINEL.command("sentinel|" + name, arity, ADMIN).needs(AccessRequirement.LOGIN);
    }

    /// Delays the reply while a leader is being elected. A client that is told the former leader, or
    /// that the master is down, fails its command.
    private static CommandRow afterElection(CommandRow row, Action.Answer answer) {
        return row.exclusive(request -> {
            if (request.arguments().count() > 2) masterName(request.arguments());
            var server = request.session().server();
            long start = server.nowNanos();
            BooleanSupplier tryAnswer = () -> {
                if (isElecting(server) && server.nowNanos() - start < ELECTION_WAIT.toNanos())
                    return false;
                request.answer(out -> answer.write(request.session(), request.arguments(), out));
                return true;
            };
            if (!tryAnswer.getAsBoolean()) server.replicaWaits().add(_ -> tryAnswer.getAsBoolean());
        }, answer);
    }

    /// The link to a leader that has crashed closes before the election begins.
    private static boolean isElecting(RespPortState server) {
        var node = server.store().node();
        var leader = node.leader();
        if (leader == null || !node.leaderServes()) return server.sawLeaderWithin(ELECTION_WAIT);
        var linked = server.node().messages().links().peers();
        return !node.leads() && !linked.isEmpty() && !linked.contains(leader.id());
    }

    private static void masterAddress(Session session, Arguments arguments, ReplyWriter out) {
        session.server().addMasterName(masterName(arguments), session);
        var nodes = ReplicationView.asSeenBy(session.server());
        var address = nodes.knowsLeader() ? nodes.leaderAddress() : null;
        if (address == null) {
            out.nullArray();
            return;
        }
        out.array(2);
        out.bulkString(address.host());
        out.bulkString(address.port());
    }

    private static void master(Session session, Arguments arguments, ReplyWriter out) {
        var name = masterName(arguments);
        session.server().addMasterName(name, session);
        write(master(ReplicationView.asSeenBy(session.server()), name), out);
    }

    private static String masterName(Arguments arguments) {
        return arguments.printableName(2, "Names of masters");
    }

    private static void masters(Session session, Arguments arguments, ReplyWriter out) {
        var names = session.server().knownMasterNames();
        var nodes = ReplicationView.asSeenBy(session.server());
        out.array(names.size());
        for (var name : names)
            write(master(nodes, name), out);
    }

    private static void replicas(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = ReplicationView.asSeenBy(session.server());
        var others = nodes.without(nodes.master());
        boolean isInformed = nodes.knowsLeader()
                || isElecting(session.server()) && nodes.leader() == null;
        out.array(others.size());
        for (var peer : others)
            write(replica(nodes, peer, isInformed && nodes.isOnline(peer)), out);
    }

    /// Lists the other nodes that have an address for Redis clients.
    private static void sentinels(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = ReplicationView.asSeenBy(session.server());
        var others = nodes.cluster().members().stream()
                .filter(peer -> !peer.member().id().equals(nodes.node().self().id())
                        && nodes.addressOrNull(peer.member()) != null)
                .toList();
        out.array(others.size());
        for (var peer : others) {
            var fields = fields(ReplicationView.redisId(peer.member().id()), nodes.address(peer),
                    peer.member());
            fields.addAll(List.of("flags", flags("sentinel", nodes.isOnline(peer)),
                    "last-ok-ping-reply", millisSinceHeard(peer), "last-ping-reply",
                    millisSinceHeard(peer)));
            write(fields, out);
        }
    }

    private static void quorum(Session session, Arguments arguments, ReplyWriter out) {
        int voters = 0;
        int online = 0;
        var nodes = ReplicationView.asSeenBy(session.server());
        for (var peer : nodes.cluster().members()) {
            if (!peer.member().voter()) continue;
            voters++;
            if (nodes.isOnline(peer)) online++;
        }
        if (online > voters / 2) {
            out.simpleString("OK " + online + " usable Sentinels. Quorum and failover authorization"
                    + " can be reached");
        } else {
            out.error("NOQUORUM " + online + " usable Sentinels. Not enough available Sentinels to"
                    + " reach the majority and authorize a failover");
        }
    }

    private static void myId(Session session, Arguments arguments, ReplyWriter out) {
        out.bulkString(ReplicationView.redisId(session.server().store().node().self().id()));
    }

    private static void failover(RespRequest request) {
        request.write(new Command.Transfer(null), ReplyFormats.OK);
    }

    // The properties of one node: a list of alternating names and values.

    private static List<String> master(ReplicationView nodes, String name) {
        var master = nodes.master();
        var address = nodes.addressOrNull(master);
        var fields = fields(name, address == null ? UNKNOWN : address, master);
        int sentinels = (int) nodes.cluster().members().stream()
                .filter(peer -> nodes.addressOrNull(peer.member()) != null).count();
        int voters = (int) nodes.cluster().members().stream()
                .filter(peer -> peer.member().voter()).count();
        fields.addAll(List.of("flags", nodes.knowsLeader() ? "master" : "master,s_down,o_down",
                "role-reported", "master",
                "config-epoch", Long.toString(nodes.cluster().term()),
                "num-slaves", Integer.toString(nodes.without(master).size()),
                "num-other-sentinels", Integer.toString(Math.max(0, sentinels - 1)),
                "quorum", Integer.toString(voters / 2 + 1)));
        return fields;
    }

    private static List<String> replica(ReplicationView nodes, ClusterView.Peer peer,
            boolean online) {
        var address = nodes.address(peer);
        var fields = fields(address.toString(), address, peer.member());
        var known = nodes.addressOrNull(nodes.master());
        var master = known == null ? UNKNOWN : known;
        fields.addAll(List.of("flags", flags("slave", online),
                "last-ok-ping-reply", millisSinceHeard(peer), "last-ping-reply",
                millisSinceHeard(peer),
                "role-reported", "slave",
                "master-link-status", online && nodes.leader() != null ? "ok" : "err",
                "master-host", master.host(), "master-port", Integer.toString(master.port()),
                "slave-priority", "100",
                "slave-repl-offset", Long.toString(ReplicationView.offset(peer.appliedIndex())),
                "replica-announced", "1"));
        return fields;
    }

    private static List<String> fields(String name, Address address, Member member) {
        return new ArrayList<>(List.of("name", name, "ip", address.host(),
                "port", Integer.toString(address.port()),
                "runid", ReplicationView.redisId(member.id())));
    }

    /// Clients ignore nodes with the flag `s_down`.
    private static String flags(String role, boolean online) {
        return online ? role : role + ",s_down,disconnected";
    }

    private static String millisSinceHeard(ClusterView.Peer peer) {
        return peer.sinceHeard() == null ? "-1" : Long.toString(peer.sinceHeard().toMillis());
    }

    private static void write(List<String> fields, ReplyWriter out) {
        out.map(fields.size() / 2);
        for (var field : fields)
            out.bulkString(field);
    }
}
