package org.bellwether.simulation;

import static org.bellwether.simulation.ConnectionScenarios.replicaOf;
import static org.bellwether.simulation.ConnectionScenarios.scenario;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.simulation.clients.WireClient;
import org.bellwether.simulation.clients.WireReply;
import org.bellwether.simulation.cluster.PortSettings;
import org.bellwether.simulation.world.World;

/// A client gives up on its writes in a stall, and writes again on a new connection to the same
/// node.
final class AbandonedWriteScenarios {

    private static final String SCRIPT = "EVAL return(redis.call('SET',KEYS[1],ARGV[1])) 1 state ";
    private static final long MOMENT = 20 * World.MILLI;
    private static final long STALL = World.SECOND / 3;

    static final List<Scenario> ALL = List.of(
            scenario("abandoned writes of each kind", AbandonedWriteScenarios::abandonEachKind),
            scenario("abandoned write in a failover", AbandonedWriteScenarios::abandonInFailover),
            scenario("abandoned writes without a quorum",
                    AbandonedWriteScenarios::abandonWithoutQuorum),
            scenario("reset of a connection that waits for an abandoned write",
                    AbandonedWriteScenarios::resetWhileHeld),
            scenario("closed bulk load of scripts without keys",
                    AbandonedWriteScenarios::closeScriptLoad),
            scenario("worker that leaves behind an abandoned push",
                    AbandonedWriteScenarios::leaveBehindPush),
            scenario("blocking move behind an abandoned deletion",
                    AbandonedWriteScenarios::moveBehindDeletion),
            scenario("closed bulk load", AbandonedWriteScenarios::closeBulkLoad),
            scenario("half-closed client that reads nothing",
                    AbandonedWriteScenarios::leaveRepliesUnread),
            scenario("many clients that write one key and leave",
                    AbandonedWriteScenarios::sendAndLeave));

    private AbandonedWriteScenarios() {}

    private static void abandonEachKind(ScriptedCluster cluster) {
        replicaOf(cluster);
        for (var write : List.of("SET state old", SCRIPT + "old", "MULTI;DEL state;EXEC",
                "WATCH other;MULTI;BLPOP none 0;MSET a b state old;EXEC",
                "EVAL return(redis.call('DEL','state')) 0")) {
            for (var later : List.of("SET state new", SCRIPT + "new", "MULTI;SET state new;EXEC")) {
                int node = cluster.chance.below(cluster.nodes.size());
                stall(cluster);
                var abandoned = abandon(cluster, node, "INCR requests", write);
                requireLastWord(cluster, node, send(cluster.connect(node), later));
                cluster.require(!cluster.await(abandoned).isError(),
                        "a write was dropped at the end of its input");
            }
        }
    }

    private static void abandonInFailover(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        cluster.isolate(cluster.awaitLeader());
        var waiting = cluster.connect(replica);
        waiting.sendAll("GET config");
        cluster.pass(MOMENT);
        var halfClosed = send(waiting, "GET session;SET state older");
        waiting.halfClose();
        var _ = abandon(cluster, replica, "GET config", "SET state old");
        requireLastWord(cluster, replica, cluster.connect(replica).send("SET state new"));
        cluster.require(!cluster.await(halfClosed).isError(), "a write was dropped in a failover");
    }

    /// Each abandoned write waits for the one before, but their timeouts must not add up.
    private static void abandonWithoutQuorum(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        cluster.isolate(replica);
        for (int i = 0; i < 10; i++) {
            var _ = abandon(cluster, replica, "DEL state", "SET state old");
        }
        var client = cluster.connect(replica);
        var reply = send(client, "MULTI;SET state newer;EXEC");
        cluster.require(
                cluster.holdsWithin(12 * World.SECOND, reply::isDone) && reply.join().isFailure(),
                "a write has not failed in time");
        cluster.heal();
        requireLastWord(cluster, replica, client.send("SET state new"));
    }

    private static void resetWhileHeld(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        stall(cluster);
        var _ = abandon(cluster, replica, "INCR requests", "APPEND state n");
        var second = cluster.connect(replica);
        second.sendAll("MULTI", "APPEND state e", "EXEC");
        second.reset();
        cluster.pass(MOMENT);
        requireLastWord(cluster, replica, cluster.connect(replica).send("APPEND state w"));
    }

    private static void closeBulkLoad(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var loader = cluster.connect(replica);
        // Each of these writes takes a commit of its own.
        for (int i = 0; i < 200; i++)
            loader.sendAll("WATCH other", "SET key" + i + " old");
        loader.close();
        cluster.pass(MOMENT);
        cluster.call(replica, "MSET other new key30 new");
        cluster.require(cluster.call(replica, "EXISTS key199").equals("0"),
                "a client has waited for a whole bulk load");
        cluster.call(replica, "APPEND key199 er");
        cluster.require(cluster.call(replica, "MGET key30 key199").equals("new older"),
                "a bulk load was overtaken");
    }

    private static void closeScriptLoad(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var loader = cluster.connect(replica);
        for (int i = 0; i < 200; i++)
            loader.sendAll("WATCH other", "EVAL return(redis.call('INCR','runs')) 0");
        loader.close();
        cluster.pass(MOMENT);
        cluster.require(Integer.parseInt(cluster.call(replica, "INCR runs")) < 100,
                "a client has waited for a whole bulk load");
    }

    private static void leaveBehindPush(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        stall(cluster);
        var push = abandon(cluster, replica, "RPUSH queue a", "RPUSH queue b");
        var worker = cluster.connect(replica);
        worker.sendAll("BLPOP queue 0");
        cluster.pass(4 * MOMENT);
        worker.close();
        cluster.await(push);
        cluster.pass(STALL);
        cluster.require(cluster.call(replica, "LLEN queue").equals("2"),
                "a worker that had gone took a job");
    }

    private static void moveBehindDeletion(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        stall(cluster);
        var deletion = abandon(cluster, replica, "INCR requests", "DEL running");
        cluster.call(replica, "BLMOVE jobs running LEFT LEFT 0");
        cluster.await(deletion);
        cluster.require(cluster.call(replica, "LLEN running").equals("1"),
                "an abandoned write has erased an acknowledged move");
    }

    private static void leaveRepliesUnread(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var client = cluster.connect(replica, new PortSettings(RespBounds.TIMEOUT, true));
        client.pauseReading(60 * World.SECOND);
        client.sendAll("ECHO " + "-".repeat(4_000), "SET state old");
        client.halfClose();
        cluster.pass(MOMENT);
        var reply = cluster.connect(replica).send("SET state new");
        cluster.require(cluster.holdsWithin(3 * World.SECOND, reply::isDone),
                "a client that does not read blocks a key");
    }

    private static void sendAndLeave(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        for (int i = 0; i < 400; i++) {
            var client = cluster.connect(replica);
            client.sendAll("INCR hits");
            client.close();
            cluster.pass(World.MILLI / 4);
        }
        cluster.pass(STALL);
        cluster.require(cluster.call(replica, "GET hits").equals("400"),
                "single writes have waited for each other's commits");
    }

    private static void stall(ScriptedCluster cluster) {
        cluster.running().forEach(node -> cluster.hangLog(node, STALL));
    }

    /// The write waits in its connection, behind the first request and a read.
    private static CompletableFuture<WireReply> abandon(ScriptedCluster cluster, int node,
            String first, String write) {
        var client = cluster.connect(node);
        client.sendAll(first);
        cluster.pass(MOMENT);
        var reply = send(client, "GET session;" + write);
        cluster.pass(4 * MOMENT);
        client.halfClose();
        cluster.pass(MOMENT);
        return reply;
    }

    /// Returns the reply to the last of the commands, which semicolons separate.
    private static CompletableFuture<WireReply> send(WireClient client, String commands) {
        return Stream.of(commands.split(";", -1)).map(client::send).toList().getLast();
    }

    private static void requireLastWord(ScriptedCluster cluster, int node,
            CompletableFuture<WireReply> write) {
        cluster.expect("the later write succeeds", !cluster.await(write).isError());
        cluster.pass(STALL);
        cluster.require(cluster.call(node, "GET state").equals("new"),
                "an abandoned write has replaced an acknowledged one");
    }
}
