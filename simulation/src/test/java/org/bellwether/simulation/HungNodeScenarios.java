package org.bellwether.simulation;

import static org.bellwether.simulation.ConnectionScenarios.replicaOf;
import static org.bellwether.simulation.ConnectionScenarios.scenario;

import java.util.List;
import java.util.stream.IntStream;
import org.bellwether.simulation.clients.WireClient;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// A write is stuck on its way to the leader, while its client times out and writes again through
/// another node.
final class HungNodeScenarios {
    private static final long TIMEOUT = 1_500 * World.MILLI;
    private static final long OUTAGE = 4 * World.SECOND;

    static final Scenario DELAYED_FORWARD = scenario("abandoned write in a stalled link",
            HungNodeScenarios::delayForward);

    static final List<Scenario> ALL = List.of(DELAYED_FORWARD,
            scenario("abandoned write behind a late forward", HungNodeScenarios::hangBehindLate),
            scenario("abandoned write on a hung replica",
                    cluster -> hang(cluster, replicaOf(cluster))),
            scenario("abandoned write on a hung leader",
                    cluster -> hang(cluster, leaderOf(cluster))),
            scenario("abandoned write on a node without a leader", HungNodeScenarios::isolate),
            scenario("client that outwaits a hang", HungNodeScenarios::outwaitHang),
            scenario("pipeline over a slow link", HungNodeScenarios::slowLink),
            scenario("half-closed client of a busy leader", HungNodeScenarios::halfCloseInStall));

    private HungNodeScenarios() {}

    private static int leaderOf(ScriptedCluster cluster) {
        replicaOf(cluster);
        return cluster.awaitLeader();
    }

    private static void hang(ScriptedCluster cluster, int node) {
        var client = connect(cluster, node);
        cluster.node(node).stopFor(OUTAGE);
        abandon(cluster, client, node);
        requireLastWord(cluster);
    }

    private static void isolate(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var client = connect(cluster, replica);
        cluster.isolate(replica);
        cluster.pass(TIMEOUT);
        abandon(cluster, client, replica);
        cluster.pass(TIMEOUT);
        cluster.heal();
        requireLastWord(cluster);
    }

    private static void delayForward(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var client = connect(cluster, replica);
        cluster.network.block(replica, cluster.awaitLeader());
        abandon(cluster, client, replica);
        cluster.heal();
        requireLastWord(cluster);
    }

    /// The write is punctual, but its node hangs before it can answer for an earlier one.
    private static void hangBehindLate(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var earlier = connect(cluster, replica);
        var client = connect(cluster, replica);
        cluster.network.block(replica, cluster.awaitLeader());
        earlier.sendAll("SET other value");
        cluster.pass(TIMEOUT);
        cluster.heal();
        cluster.drop((_, _, message) -> message instanceof PeerMessage.LateForward);
        abandon(cluster, client, replica);
        cluster.heal();
        requireLastWord(cluster);
    }

    private static WireClient connect(ScriptedCluster cluster, int node) {
        var client = cluster.connect(node);
        cluster.await(client.send("SET state queued"));
        return client;
    }

    private static void abandon(ScriptedCluster cluster, WireClient client, int node) {
        client.sendAll("SET state running", "APPEND state !");
        cluster.pass(TIMEOUT);
        client.close();
        cluster.expect("the later write succeeds",
                cluster.call(cluster.after(node), "SET state done").equals("OK"));
    }

    private static void requireLastWord(ScriptedCluster cluster) {
        cluster.pass(OUTAGE);
        cluster.require(cluster.call(cluster.awaitLeader(), "GET state").equals("done"),
                "an abandoned write has replaced an acknowledged one");
    }

    private static void outwaitHang(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var client = connect(cluster, replica);
        cluster.node(replica).stopFor(TIMEOUT);
        appendInOrder(cluster, client, World.MILLI);
    }

    private static void slowLink(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        int leader = cluster.awaitLeader();
        var client = connect(cluster, replica);
        cluster.network.slowDown(replica, leader, 1_200 * World.MILLI);
        appendInOrder(cluster, client, 100 * World.MILLI);
        cluster.network.slowDown(replica, leader, 0);
    }

    private static void appendInOrder(ScriptedCluster cluster, WireClient client, long gapNanos) {
        var replies = IntStream.range(0, 10).mapToObj(digit -> {
            cluster.pass(gapNanos);
            return client.send("APPEND digits " + digit);
        }).toList();
        cluster.require(replies.stream().noneMatch(reply -> cluster.await(reply).isError()),
                "a client that has waited got an error");
        cluster.require(cluster.call(cluster.awaitLeader(), "GET digits").equals("0123456789"),
                "the writes of a waiting client have lost their order");
    }

    /// Each write takes a commit of its own, and the first one takes long.
    private static void halfCloseInStall(ScriptedCluster cluster) {
        var client = connect(cluster, replicaOf(cluster));
        cluster.running().forEach(node -> cluster.hangLog(node, TIMEOUT));
        client.sendAll("INCR hits", "WATCH other", "INCR hits", "WATCH other");
        var last = client.send("INCR hits");
        client.halfClose();
        cluster.require(cluster.await(last).text().equals("3"),
                "a client that only closed its sending side has lost a write");
    }
}
