package org.bellwether.resp.cluster;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Revision;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.nodes.ReplicaWaits;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ScriptContext;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow.Group;

/// `WAIT` and `WAITAOF`: the number of replicas that have this client's writes. An acknowledged write is on the disks of a
/// majority, so these replicas count at once. The others count when they have applied and synced it.
public final class WaitCommands implements ReplicaWaits.Wait {
    private static final Group REPLICATION = new Group("generic", AclCategory.CONNECTION);

    private final RespRequest request;
    /// How many disks of this node must have the writes, for `WAITAOF`: 0 or 1. Negative for `WAIT`.
    private final int localDisks;
    private final long replicas;
    private final long deadlineNanos;
    private final boolean hasDeadline;
    /// The log entry that the replicas must have applied; 0 until it is known.
    private long index;

    private WaitCommands(RespRequest request, int localDisks, long replicas, long timeoutMillis) {
        this.request = request;
        this.localDisks = localDisks;
        this.replicas = replicas;
        this.hasDeadline = timeoutMillis > 0;
        this.deadlineNanos = request.session().server().nowNanos()
                + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    public static List<ServedCommand> rows() {
        return List.of(
                REPLICATION.command("wait", 3).inScript(WaitCommands::inScript)
                        .needs(AccessRequirement.LOGIN)
                        .tips("request_policy:all_shards", "response_policy:agg_min")
                        .exclusive(request -> start(request, -1, 1), WaitCommands::count)
                        .since("3.0.0", "Waits until enough replicas have this client's writes."),
                REPLICATION.command("waitaof", 4).inScript(WaitCommands::inScript)
                        .needs(AccessRequirement.LOGIN)
                        .tips("request_policy:all_shards", "response_policy:agg_min")
                        .exclusive(request -> start(request, localDisks(request.arguments()), 2),
                                WaitCommands::countWithDisk)
                        .since("7.2.0",
                                "Waits until enough replicas have this client's writes on disk."));
    }

    /// @param at index of the number of replicas, which precedes the timeout
    private static void start(RespRequest request, int localDisks, int at) {
        var arguments = request.arguments();
        long replicas = arguments.integer(at);
        var wait = new WaitCommands(request, localDisks, replicas,
                timeoutMillis(arguments, at + 1));
        var server = request.session().server();
        if (wait.tryAnswer(server.store().cluster())) return;
        server.replicaWaits().add(wait);
        server.node().applied().request(request.session().reads().written());
    }

    private static int localDisks(Arguments arguments) {
        long disks = arguments.integer(1);
        if (disks < 0 || disks > 1)
            throw new CommandError("ERR value is out of range, value must between 0 and 1");
        return (int) disks;
    }

    private static long timeoutMillis(Arguments arguments, int at) {
        long millis = arguments.integer(at, "ERR timeout is not an integer or out of range");
        if (millis < 0) throw new CommandError("ERR timeout is negative");
        if (millis > Integer.MAX_VALUE) throw new CommandError("ERR timeout is out of range");
        return millis;
    }

    // Inside a transaction, the current numbers are returned without waiting.

    private static void count(Session session, Arguments arguments, ReplyWriter out) {
        arguments.integer(1);
        timeoutMillis(arguments, 2);
        out.integer(count(session, coveringIndex(session), session.server().store().cluster()));
    }

    private static void countWithDisk(Session session, Arguments arguments, ReplyWriter out) {
        localDisks(arguments);
        arguments.integer(2);
        timeoutMillis(arguments, 3);
        long index = coveringIndex(session);
        out.array(2);
        out.integer(isOnOwnDisk(session) ? 1 : 0);
        out.integer(count(session, index, session.server().store().cluster()));
    }

    /// The writes of a script are on no disk before it has ended.
    private static void inScript(ScriptContext script, Arguments arguments, ReplyWriter out) {
        boolean hasDisk = arguments.count() == 4;
        if (hasDisk) localDisks(arguments);
        arguments.integer(arguments.count() - 2);
        timeoutMillis(arguments, arguments.count() - 1);
        if (hasDisk) out.array(2);
        if (hasDisk) out.integer(0);
        out.integer(0);
    }

    // Waiting.

    @Override
    public boolean tryAnswer(ClusterView cluster) {
        if (!request.isWanted()) return true;
        if (index == 0) index = coveringIndex(request.session());
        int count = count(request.session(), index, cluster);
        boolean late = request.isLastOfClient()
                || hasDeadline && request.session().server().nowNanos() - deadlineNanos >= 0;
        boolean enough = count >= replicas && (localDisks < 1 || isOnOwnDisk(request.session()));
        if (!enough && !late) return false;
        request.answer(out -> answer(count, out));
        return true;
    }

    private void answer(int count, ReplyWriter out) {
        if (localDisks >= 0) {
            out.array(2);
            out.integer(isOnOwnDisk(request.session()) ? 1 : 0);
        }
        out.integer(count);
    }

    private static boolean isOnOwnDisk(Session session) {
        return session.server().store().syncedRevision().compareTo(session.reads().written()) >= 0;
    }

    /// The reply to a write contains a revision, but replicas report log entries. When this node has applied the revision,
    /// its last applied entry covers the write.
    ///
    /// @return 0 if this node has not applied the client's last write yet
    private static long coveringIndex(Session session) {
        var node = session.server().store().node();
        return node.revision().compareTo(session.reads().written()) >= 0 ? node.appliedIndex() : 0;
    }

    /// If the client has not written anything, this counts the replicas that are online and have caught up.
    private static int count(Session session, long index, ClusterView cluster) {
        boolean wrote = !session.reads().written().equals(Revision.NONE);
        var reports = session.server().node().applied();
        var self = session.server().store().node().self().id();
        int voters = 0;
        int applied = 0;
        for (var peer : cluster.members()) {
            if (peer.member().voter()) voters++;
            // Only the other nodes' indexes are limited to their synced logs.
            if (peer.member().id().equals(self) && !isOnOwnDisk(session)) continue;
            boolean leads = peer.member().id().equals(cluster.leader());
            boolean hasApplied = index > 0 && peer.appliedIndex() >= index
                    || wrote && reports.hasApplied(peer.member().id(), session.reads().written());
            if (!leads && hasApplied && (wrote || ReplicationView.isOnline(cluster, peer)))
                applied++;
        }
        return wrote ? Math.max(voters / 2, applied) : applied;
    }
}
