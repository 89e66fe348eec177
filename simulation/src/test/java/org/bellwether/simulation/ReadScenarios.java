package org.bellwether.simulation;

import java.util.List;
import org.bellwether.api.Consistency;
import org.bellwether.raft.Message;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// Scenarios in which a read could return an old value, or never return.
final class ReadScenarios {
    /// A leader pauses with unread heartbeat replies, and resumes after it was replaced.
    static final Scenario PAUSED_LEADER = Scenario.of("paused leader", ReadScenarios::pauseLeader);
    /// A leader does not learn that its transfer has succeeded.
    static final Scenario UNNOTICED_TRANSFER = Scenario.of("unnoticed transfer",
            ReadScenarios::hideTransfer);
    /// The followers take a closed link for the death of a leader that still has its lease.
    static final Scenario CLOSED_LINKS = Scenario.of("closed links", ReadScenarios::closeLinks);
    /// A follower repeats its request for a read index before the reply can arrive.
    static final Scenario DISTANT_NODES = Scenario
            .of("distant nodes", ReadScenarios::readFromAfar).with(Option.SLOW_NETWORK);

    private static final String REGISTER = "scripted";
    /// None of the clients that choose their own requests.
    private static final int CLIENT = 100;

    private ReadScenarios() {}

    private static void pauseLeader(ScriptedCluster cluster) {
        int old = leaderWithLease(cluster);
        cluster.awaitMessage("the leader begins a round",
                (_, _, message) -> message instanceof PeerMessage.Consensus(Message.Heartbeat _));
        cluster.node(old).stopFor(2 * World.SECOND);
        cluster.pass(20 * World.MILLI);
        cluster.isolate(old);
        writeOnNextLeader(cluster, old);
        cluster.await("the old leader resumes", () -> !cluster.node(old).isStopped());
        cluster.pass(World.MILLI);
        cluster.expect("the old leader is unaware of the new one", cluster.node(old).leads());
        read(cluster, old);
    }

    private static void hideTransfer(ScriptedCluster cluster) {
        int old = leaderWithLease(cluster);
        cluster.node(old).transfer();
        cluster.awaitMessage("the leader hands over",
                (_, _, message) -> message instanceof PeerMessage.Consensus(Message.TimeoutNow _));
        cluster.running().forEach(node -> cluster.network.block(node, old));
        writeOnNextLeader(cluster, old);
        cluster.expect("the old leader is unaware of the new one", cluster.node(old).leads());
        read(cluster, old);
    }

    private static void closeLinks(ScriptedCluster cluster) {
        int old = leaderWithLease(cluster);
        cluster.isolate(old);
        cluster.running().forEach(node -> cluster.network.closeLink(old, node, false));
        writeOnNextLeader(cluster, old);
        read(cluster, old);
    }

    private static void readFromAfar(ScriptedCluster cluster) {
        int follower = cluster.after(cluster.awaitLeader());
        cluster.clients.registers().read(CLIENT, cluster.node(follower), REGISTER,
                Consistency.LINEARIZABLE);
        for (var step : List.of("the follower asks for a read index", "the follower asks again")) {
            cluster.awaitMessage(step, (_, _,
                    message) -> message instanceof PeerMessage.Consensus(Message.ReadRequest _));
        }
    }

    private static int leaderWithLease(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        cluster.await("the leader has a lease", () -> cluster.raft(leader).leaseRound() > 0);
        return leader;
    }

    private static void writeOnNextLeader(ScriptedCluster cluster, int old) {
        var next = cluster.node(cluster.awaitLeaderBut(old));
        cluster.clients.registers().writeThrough(next, REGISTER, _ -> {
        });
        cluster.await(FaultCounts.Kind.WRITES_APPLIED);
    }

    private static void read(ScriptedCluster cluster, int node) {
        var registers = cluster.clients.registers();
        registers.read(CLIENT, cluster.node(node), REGISTER, Consistency.LEASE);
        registers.read(CLIENT + 1, cluster.node(node), REGISTER, Consistency.LINEARIZABLE);
        cluster.await("the reads are answered", registers::isIdle);
    }
}
