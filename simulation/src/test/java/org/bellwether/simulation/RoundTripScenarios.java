package org.bellwether.simulation;

import static org.bellwether.simulation.ConnectionScenarios.scenario;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.bellwether.api.Consistency;
import org.bellwether.raft.Message;
import org.bellwether.simulation.clients.WireReply;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// Counts the round trips of requests, on links that are far slower than the disks.
final class RoundTripScenarios {
    private static final long ROUND_TRIP = 40 * World.MILLI;
    private static final String REGISTER = "scripted";
    private static final int CLIENT = 100;

    static final Scenario WRITE_BETWEEN_READS = scenario("write between two reads that overlap",
            RoundTripScenarios::writeBetweenReads);
    static final Scenario PUSH_WITHOUT_QUORUM = scenario("push while the quorum is silent",
            RoundTripScenarios::pushWithoutQuorum);
    static final List<Scenario> ALL = List.of(WRITE_BETWEEN_READS, PUSH_WITHOUT_QUORUM,
            scenario("reads behind reads", RoundTripScenarios::overlapReads),
            scenario("jobs for waiting workers", RoundTripScenarios::pushToWorkers),
            scenario("transaction that removes its own push", RoundTripScenarios::pushAndRemove),
            scenario("reads on a shared connection", RoundTripScenarios::shareConnection),
            scenario("offer for a push that is lost", RoundTripScenarios::losePush));

    private RoundTripScenarios() {}

    private static int distantLeader(ScriptedCluster cluster) {
        ConnectionScenarios.replicaOf(cluster);
        cluster.running().forEach(from -> cluster.running()
                .forEach(to -> cluster.network.slowDown(from, to, ROUND_TRIP / 2)));
        cluster.pass(World.SECOND);
        return cluster.awaitLeader();
    }

    /// The reply to the first read is still on its way when the second arrives.
    private static void writeBetweenReads(ScriptedCluster cluster) {
        int replica = ConnectionScenarios.replicaOf(cluster);
        int leader = cluster.awaitLeader();
        var registers = cluster.clients.registers();
        cluster.network.slowDown(leader, replica, 2 * ROUND_TRIP);
        registers.read(CLIENT, cluster.node(replica), REGISTER, Consistency.LINEARIZABLE);
        cluster.pass(ROUND_TRIP / 4);
        registers.writeThrough(cluster.node(leader), REGISTER, _ -> {});
        cluster.await(FaultCounts.Kind.WRITES_APPLIED);
        cluster.pass(World.MILLI);
        cluster.expect("the first read is unanswered", !registers.isIdle());
        registers.read(CLIENT + 1, cluster.node(replica), REGISTER, Consistency.LINEARIZABLE);
        cluster.await("the reads are answered", registers::isIdle);
    }

    private static void overlapReads(ScriptedCluster cluster) {
        int leader = distantLeader(cluster);
        for (int node : List.of(leader, cluster.after(leader))) {
            var client = cluster.connect(node);
            for (int i = 0; i < 3; i++) {
                cluster.connect(node).sendAll("GET key");
                cluster.pass(World.MILLI);
            }
            cluster.require(arrivesWithin(cluster, 1, client.send("GET key")),
                    "a read has waited for the round trip of another");
        }
    }

    /// The first two reads show that the connection is shared.
    private static void shareConnection(ScriptedCluster cluster) {
        var client = cluster.connect(distantLeader(cluster));
        for (boolean isKnown : List.of(false, true)) {
            client.sendAll("GET key");
            cluster.pass(ROUND_TRIP / 8);
            boolean isInTime = arrivesWithin(cluster, 1, client.send("EXISTS key"));
            cluster.require(isInTime || !isKnown, "a read has waited for a batch of GETs");
            cluster.pass(3 * ROUND_TRIP);
        }
    }

    /// A pop that joined this push would commit after its worker has left.
    private static void pushWithoutQuorum(ScriptedCluster cluster) {
        ConnectionScenarios.replicaOf(cluster);
        int leader = cluster.awaitLeader();
        cluster.call(leader, "CONFIG SET redeliver-auto no");
        var worker = cluster.connect(leader);
        worker.sendAll("BRPOP list 0");
        cluster.pass(ROUND_TRIP);
        cluster.drop((_, to, _) -> to == leader);
        cluster.pass(World.SECOND / 4);
        var pushed = cluster.connect(leader).send("LPUSH list job");
        cluster.pass(ROUND_TRIP);
        worker.reset();
        cluster.pass(ROUND_TRIP);
        cluster.heal();
        cluster.expect("the push succeeds", cluster.await(pushed).toString().equals(":1"));
        cluster.pass(World.SECOND);
        cluster.require(cluster.call(leader, "LLEN list").equals("1"), "the job is lost");
    }

    private static void pushToWorkers(ScriptedCluster cluster) {
        int leader = distantLeader(cluster);
        cluster.call(leader, "XGROUP CREATE stream group $ MKSTREAM");
        for (var requests : List.of("BRPOP list 0; LPUSH list job",
                "BLPOP other list 0; MULTI; LPUSH list job; EXEC",
                "BLMPOP 0 1 list LEFT COUNT 9; EVAL redis.call('lpush','list','job') 0",
                "BLMOVE list active LEFT RIGHT 0; LPUSH list job",
                "BRPOPLPUSH list done 0; MULTI; RPUSH new job; RENAME new list; EXEC",
                "BZPOPMIN due 0; ZADD due 1 job", "BZMPOP 0 1 due MAX; ZADD due 1 job",
                "XREADGROUP GROUP group worker BLOCK 0 STREAMS stream >; XADD stream * name job")) {
            for (int node : List.of(leader, cluster.after(leader))) {
                // The simulation delays some writes on purpose.
                cluster.require(
                        IntStream.range(0, 6)
                                .anyMatch(_ -> handsOverInTime(cluster, node, requests)),
                        "a job took too many round trips with " + requests);
            }
        }
    }

    /// @param requests the worker's, and then those of a producer on the leader
    private static boolean handsOverInTime(ScriptedCluster cluster, int workerNode,
            String requests) {
        int leader = cluster.awaitLeader();
        var popAndPush = requests.split("; ", 2);
        var job = cluster.connect(workerNode).send(popAndPush[0]);
        cluster.pass(5 * ROUND_TRIP);
        cluster.connect(leader).sendAll(popAndPush[1].split("; ", -1));
        boolean isInTime = arrivesWithin(cluster, workerNode == leader ? 1 : 2.5, job);
        cluster.require(cluster.await(job).toString().contains("job"), "no job for " + requests);
        return isInTime;
    }

    private static void pushAndRemove(ScriptedCluster cluster) {
        int leader = distantLeader(cluster);
        var job = cluster.connect(leader).send("BRPOP list 0");
        cluster.pass(5 * ROUND_TRIP);
        cluster.connect(leader).sendAll("MULTI", "LPUSH list removed", "DEL list", "EXEC");
        cluster.pass(5 * ROUND_TRIP);
        requireNextJob(cluster, leader, job);
    }

    private static void losePush(ScriptedCluster cluster) {
        int leader = distantLeader(cluster);
        int replica = cluster.after(leader);
        var job = cluster.connect(replica).send("BRPOP list 0");
        cluster.pass(5 * ROUND_TRIP);
        cluster.drop((_, _, message) -> message instanceof PeerMessage.Consensus(Message.Append _));
        cluster.connect(leader).sendAll("LPUSH list lost");
        cluster.pass(2 * ROUND_TRIP);
        cluster.stop(leader);
        cluster.heal();
        cluster.awaitLeaderBut(leader);
        requireNextJob(cluster, replica, job);
    }

    private static void requireNextJob(ScriptedCluster cluster, int node,
            CompletableFuture<WireReply> job) {
        cluster.call(node, "LPUSH list next");
        var reply = cluster.await(job).toString();
        cluster.require(reply.equals("*list next"), "the worker got " + reply);
    }

    /// Allows half a round trip for the disks and the clients' own links.
    private static boolean arrivesWithin(ScriptedCluster cluster, double roundTrips,
            CompletableFuture<WireReply> reply) {
        return cluster.holdsWithin((long) ((roundTrips + 0.5) * ROUND_TRIP), reply::isDone);
    }
}
