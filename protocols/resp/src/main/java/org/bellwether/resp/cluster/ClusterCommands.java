package org.bellwether.resp.cluster;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NO_ASYNC_LOADING;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.key.KeySlot;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.listing.KeyListing;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ParsedRequest;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// `CLUSTER`, and the redirection of Redis Cluster clients. They see one shard with all slots, whose master is the leader.
///
/// While there is no leader, the last one keeps the slots, as in Redis: some clients never ask again after a reply without
/// a master.
public final class ClusterCommands {
    private static final int LAST_SLOT = KeySlot.COUNT - 1;
    private static final Group CLUSTER = new Group("cluster");
    private static final Group SESSION = new Group("cluster", AclCategory.CONNECTION);
    private static final String PER_NODE = "O(N) where N is the number of nodes.";
    private static final String PER_KEY = "O(N) where N is the number of all keys.";
    private static final String NONDETERMINISTIC = "nondeterministic_output";

    private ClusterCommands() {}

    public static List<ServedCommand> rows() {
        return List.of(
                SESSION.command("asking", 1, FAST).needs(AccessRequirement.LOGIN)
                        .immediate((_, _, out) -> out.ok())
                        .since("3.0.0", "Has no effect, because slots never move."),
                CLUSTER.command("cluster", -2).subcommands(subcommands())
                        .since("3.0.0", "Commands about the cluster."),
                SESSION.command("readonly", 1, LOADING, STALE, FAST)
                        .needs(AccessRequirement.LOGIN)
                        .immediate((session, _, out) -> setReadOnly(session, true, out))
                        .since("3.0.0", "Lets a replica serve this connection's reads."),
                SESSION.command("readwrite", 1, LOADING, STALE, FAST)
                        .needs(AccessRequirement.LOGIN)
                        .immediate((session, _, out) -> setReadOnly(session, false, out))
                        .since("3.0.0", "Reverts `READONLY`."));
    }

    private static List<ServedCommand> subcommands() {
        return List.of(
                subcommand("countkeysinslot", 3).needs(AccessRequirement.KEYS)
                        .exclusive(ClusterCommands::countKeysInSlot)
                        .cost(PER_KEY)
                        .since("3.0.0", "Returns the number of keys in a slot."),
                CLUSTER.command("cluster|failover", -2, ADMIN, STALE, NO_ASYNC_LOADING)
                        .needs(AccessRequirement.ADMIN).exclusive(ClusterCommands::failover)
                        .since("3.0.0", "Transfers leadership to this node."),
                subcommand("myshardid", 2, (session, _, out) -> out.bulkString(
                        ReplicationView.redisId(session.server().store().cluster().id().uuid())))
                        .tips(NONDETERMINISTIC).since("7.2.0", "Returns the ID of the only shard."),
                subcommand("getkeysinslot", 4).needs(AccessRequirement.KEYS)
                        .exclusive(ClusterCommands::getKeysInSlot)
                        .tips(NONDETERMINISTIC).cost(PER_KEY)
                        .since("3.0.0", "Returns keys of a slot."),
                subcommand("info", 2, ClusterCommands::info).tips(NONDETERMINISTIC)
                        .since("3.0.0", "Returns the state of the cluster."),
                subcommand("keyslot", 3, ClusterCommands::keyslot)
                        .cost("O(N) where N is the length of the key.")
                        .since("3.0.0", "Returns the slot of a key."),
                subcommand("links", 2, ClusterCommands::links).tips(NONDETERMINISTIC)
                        .cost(PER_NODE)
                        .since("7.0.0", "Returns an empty list."),
                subcommand("myid", 2, ClusterCommands::myid)
                        .since("3.0.0", "Returns the id of this node."),
                subcommand("nodes", 2, ClusterCommands::nodes).tips(NONDETERMINISTIC)
                        .cost(PER_NODE)
                        .since("3.0.0", "Returns all nodes, one per line."),
                CLUSTER.command("cluster|replicas", 3, ADMIN, STALE).needs(AccessRequirement.LOGIN)
                        .tips(NONDETERMINISTIC).cost(PER_NODE)
                        .immediate(inCluster(ClusterCommands::replicas))
                        .since("5.0.0", "Returns the replicas of a node, one per line."),
                topology("shards", ClusterCommands::shards)
                        .since("7.0.0", "Returns the nodes and slots of each shard."),
                topology("slots", ClusterCommands::slots)
                        .deprecated("7.0.0", "`CLUSTER SHARDS`")
                        .since("3.0.0", "Returns the nodes of each range of slots."));
    }

    /// `FORCE` and `TAKEOVER` have no effect, because a node cannot lead without a majority.
    private static void failover(RespRequest request) {
        var arguments = request.arguments();
        requireCluster(request.session());
        if (arguments.count() > 3 || arguments.count() == 3 && !arguments.is(2, "force")
                && !arguments.is(2, "takeover"))
            throw CommandError.syntax();
        var node = request.session().server().store().node();
        if (node.leads())
            throw new CommandError("ERR You should send CLUSTER FAILOVER to a replica");
        request.write(new Command.Transfer(node.self().id()), ReplyFormats.OK);
    }

    private static CommandRow subcommand(String name, int arity) {
        return CLUSTER.command("cluster|" + name, arity, STALE).needs(AccessRequirement.LOGIN);
    }

    private static CommandRow subcommand(String name, int arity, Action.Answer answer) {
        return subcommand(name, arity).immediate(inCluster(answer));
    }

    private static CommandRow topology(String name, Action.Answer answer) {
        return CLUSTER.command("cluster|" + name, 2, LOADING, STALE).needs(AccessRequirement.LOGIN)
                .immediate(inCluster(answer)).tips(NONDETERMINISTIC).cost(PER_NODE);
    }

    private static Action.Answer inCluster(Action.Answer answer) {
        return (session, arguments, out) -> {
            requireCluster(session);
            answer.write(session, arguments, out);
        };
    }

    private static void requireCluster(Session session) {
        if (!session.server().config().cluster())
            throw new CommandError("ERR This instance has cluster support disabled");
    }

    private static ReplicationView nodes(Session session) {
        return ReplicationView.asSeenBy(session.server());
    }

    private static String id(Member member) {
        return ReplicationView.redisId(member.id());
    }

    private static void slots(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = nodes(session);
        var latest = nodes.latestLeader();
        if (latest == null) {
            out.array(0);
            return;
        }
        var replicas = nodes.online(nodes.without(latest));
        out.array(1);
        out.array(3 + replicas.size());
        out.integer(0);
        out.integer(LAST_SLOT);
        slotNode(latest, nodes.address(latest), out);
        for (var peer : replicas)
            slotNode(peer.member(), nodes.address(peer), out);
    }

    private static void slotNode(Member member, Address address, ReplyWriter out) {
        out.array(4);
        out.bulkString(address.host());
        out.integer(address.port());
        out.bulkString(id(member));
        out.map(0);
    }

    private static void shards(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = nodes(session);
        var latest = nodes.latestLeader();
        var others = nodes.without(latest);
        out.array(1);
        // Some clients refuse fields that Redis does not have.
        out.map(2);
        out.bulkString("slots");
        out.array(latest == null ? 0 : 2);
        if (latest != null) {
            out.integer(0);
            out.integer(LAST_SLOT);
        }
        out.bulkString("nodes");
        out.array(others.size() + (latest == null ? 0 : 1));
        long offset = ReplicationView.offset(nodes.node().appliedIndex());
        if (latest != null)
            shardNode(latest, nodes.address(latest), "master", offset, nodes.leader() != null, out);
        for (var peer : others) {
            shardNode(peer.member(), nodes.address(peer), "replica",
                    ReplicationView.offset(peer.appliedIndex()), isUp(nodes, peer), out);
        }
    }

    private static void shardNode(Member member, Address address, String role, long offset,
            boolean up, ReplyWriter out) {
        out.map(7);
        text("id", id(member), out);
        out.bulkString("port");
        out.integer(address.port());
        text("ip", address.host(), out);
        text("endpoint", address.host(), out);
        text("role", role, out);
        out.bulkString("replication-offset");
        out.integer(offset);
        text("health", up ? "online" : "fail", out);
    }

    private static void text(String name, String value, ReplyWriter out) {
        out.bulkString(name);
        out.bulkString(value);
    }

    private static boolean isUp(ReplicationView nodes, ClusterView.Peer peer) {
        return peer.member().id().equals(nodes.node().self().id()) || nodes.isOnline(peer);
    }

    private static void nodes(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = nodes(session);
        var text = new StringBuilder();
        for (var peer : nodes.cluster().members()) {
            if (nodes.addressOrNull(peer.member()) != null)
                text.append(line(nodes, peer)).append('\n');
        }
        out.verbatim(text.toString());
    }

    private static String line(ReplicationView nodes, ClusterView.Peer peer) {
        var member = peer.member();
        var address = nodes.address(peer);
        var latest = nodes.latestLeader();
        boolean isLatest = latest != null && latest.id().equals(member.id());
        boolean isSelf = member.id().equals(nodes.node().self().id());
        boolean up = isLatest ? nodes.leader() != null : isUp(nodes, peer);
        var flags = (isSelf ? "myself," : "") + (isLatest ? "master" : "slave")
                + (up ? "" : ",fail");
        return String.join(" ", id(member),
                address.host() + ":" + address.port() + "@" + member.peer().port(), flags,
                isLatest || latest == null ? "-" : id(latest), "0", lastHeard(peer),
                Long.toString(nodes.cluster().term()), up ? "connected" : "disconnected")
                + (isLatest ? " 0-" + LAST_SLOT : "");
    }

    /// In milliseconds since 1970.
    private static String lastHeard(ClusterView.Peer peer) {
        var since = peer.sinceHeard();
        return since == null ? "0" : Long.toString(System.currentTimeMillis() - since.toMillis());
    }

    private static void replicas(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = nodes(session);
        var latest = nodes.latestLeader();
        var asked = arguments.text(2);
        if (nodes.cluster().members().stream().noneMatch(peer -> id(peer.member()).equals(asked)))
            throw new CommandError("ERR Unknown node " + asked);
        if (latest == null || !id(latest).equals(asked))
            throw new CommandError("ERR The specified node is not a master");
        var others = nodes.without(latest);
        out.array(others.size());
        for (var peer : others)
            out.bulkString(line(nodes, peer));
    }

    private static void info(Session session, Arguments arguments, ReplyWriter out) {
        var nodes = nodes(session);
        boolean ok = nodes.leader() != null && nodes.node().notReady() == null;
        int known = (int) nodes.cluster().members().stream()
                .filter(peer -> nodes.addressOrNull(peer.member()) != null).count();
        int slots = nodes.latestLeader() == null ? 0 : LAST_SLOT + 1;
        int served = nodes.leader() == null ? 0 : slots;
        out.verbatim(String.join("\r\n", "cluster_enabled:1",
                "cluster_state:" + (ok ? "ok" : "fail"), "cluster_slots_assigned:" + slots,
                "cluster_slots_ok:" + served, "cluster_slots_pfail:0",
                "cluster_slots_fail:" + (slots - served),
                "cluster_known_nodes:" + known, "cluster_size:1",
                "cluster_current_epoch:" + nodes.cluster().term(),
                "cluster_my_epoch:" + nodes.cluster().term(), ""));
    }

    private static void myid(Session session, Arguments arguments, ReplyWriter out) {
        out.bulkString(id(nodes(session).node().self()));
    }

    private static void keyslot(Session session, Arguments arguments, ReplyWriter out) {
        out.integer(KeySlot.of(arguments.raw(2)));
    }

    /// The connections between nodes use another protocol, so they are not listed.
    private static void links(Session session, Arguments arguments, ReplyWriter out) {
        out.array(0);
    }

    // Redirection.

    /// Sends a Redis Cluster client to the leader. Such a client learns of a new leader only in this way.
    ///
    /// @return the error reply; null if this node serves the requests
    public static @Nullable String redirection(Session session, List<ParsedRequest> requests) {
        var server = session.server();
        if (!server.config().cluster() || server.store().node().leads()) return null;
        for (var request : requests) {
            if (isServedByReplica(session, request)) continue;
            var leader = nodes(session).leaderAddress();
            if (leader == null) return "CLUSTERDOWN The cluster is down";
            var key = request.firstKey();
            return key == null
                    ? "READONLY You can't write against a read only replica."
                    : "MOVED " + KeySlot.of(key) + " " + leader.host() + ":" + leader.port();
        }
        return null;
    }

    private static boolean isServedByReplica(Session session, ParsedRequest request) {
        return switch (request.action()) {
            case Action.Immediate _ -> true;
            case Action.Exclusive _, Action.Reads _ ->
                request.firstKey() == null || session.reads().isReadOnly() && !request.mayWrite();
            case Action.Writes _ -> false;
            // A script without keys is forwarded, because there is no slot to redirect it to.
            case Action.RunsScript _ ->
                request.firstKey() == null || session.reads().isReadOnly() && request.onlyReads();
        };
    }

    private static void setReadOnly(Session session, boolean readOnly, ReplyWriter out) {
        session.reads().setReadOnly(readOnly);
        out.ok();
    }

    private static void countKeysInSlot(RespRequest request) {
        requireCluster(request.session());
        int slot = slot(request);
        KeyListing.count(request, key -> KeySlot.of(key) == slot);
    }

    private static void getKeysInSlot(RespRequest request) {
        requireCluster(request.session());
        int slot = slot(request);
        long countMax = request.arguments().integer(3);
        if (countMax < 0) throw new CommandError("ERR Invalid number of keys");
        KeyListing.list(request, key -> KeySlot.of(key) == slot,
                (int) Math.min(countMax, Integer.MAX_VALUE));
    }

    private static int slot(RespRequest request) {
        return (int) request.arguments().integer(2, 0, LAST_SLOT,
                "ERR Invalid or out of range slot");
    }
}
