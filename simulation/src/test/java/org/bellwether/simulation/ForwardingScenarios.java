package org.bellwether.simulation;

import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.WaitRequest;

/// Scenarios in which a follower does not know whether its writes have run. Most repeat their
/// fault, because the clients choose the writes that it meets.
final class ForwardingScenarios {
    /// Forwarded writes reach a node after it has handed leadership over.
    static final Scenario LATE_FORWARDS = repeating("late forwards",
            ForwardingScenarios::delayForwards).withClients(ClientKind.PIPELINES);
    /// The acceptance of a blocking pop reaches a leader while it hands over.
    static final Scenario ACCEPTANCE_IN_TRANSFER = repeating("claim during a transfer",
            ForwardingScenarios::transferAtAcceptance).withClients(ClientKind.FAILOVER);
    /// Forwarded writes are lost with their link, and later ones arrive before the fence stands.
    static final Scenario LOST_FORWARDS = repeating("lost forwards",
            ForwardingScenarios::loseForwards).withClients(ClientKind.FAILOVER);
    /// Replies are lost with their link, so only the log can tell the outcomes.
    static final Scenario LOST_REPLIES = repeating("lost replies",
            ForwardingScenarios::loseReplies).withClients(ClientKind.FAILOVER);
    /// A fence covers writes that are appended, but not committed.
    static final Scenario FENCE_BEFORE_COMMIT = repeating("fence before the commit",
            ForwardingScenarios::fenceBeforeCommit).withClients(ClientKind.FAILOVER);
    /// Clients repeat transactions that have run, while others watch the keys.
    static final Scenario REPEATED_TRANSACTIONS = Scenario
            .of("repeated transactions", ForwardingScenarios::hideOutcomes)
            .withClients(ClientKind.TRANSACTIONS);
    /// Sequences lose their replies, their forwards and their leader.
    static final Scenario INTERRUPTED_SEQUENCES = repeating("interrupted sequences",
            ForwardingScenarios::interruptSequences).withClients(ClientKind.MIXED_PIPELINES);
    /// A leader fails forwarded writes, and recovers while later ones of their pipelines wait.
    static final Scenario FAILED_FORWARDS = Scenario
            .of("failed forwards", ForwardingScenarios::failForwards)
            .withClients(ClientKind.MIXED_PIPELINES, ClientKind.SHORT_PATIENCE);

    private static final int STALLS = 20;
    private static final int BACKLOG_WRITES = 24;
    /// Several heartbeats, but less than an election timeout.
    private static final long STALL = 200 * World.MILLI;
    private static final int ROUNDS = 4;
    /// Each client sends several writes in this time.
    private static final long SEVERAL_WRITES = 150 * World.MILLI;

    private ForwardingScenarios() {}

    private static Scenario repeating(String name, Consumer<ScriptedCluster> round) {
        return Scenario.of(name, cluster -> {
            for (int i = 0; i < ROUNDS; i++) {
                round.accept(cluster);
                cluster.heal();
                cluster.pass(SEVERAL_WRITES);
            }
        });
    }

    private static void delayForwards(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        int follower = awaitForward(cluster);
        cluster.network.block(follower, old);
        int next = cluster.after(old) == follower ? cluster.after(follower) : cluster.after(old);
        cluster.handOver(old, next);
        cluster.pass(SEVERAL_WRITES);
    }

    private static void transferAtAcceptance(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        cluster.awaitMessage("a follower accepts an offer",
                (_, _, message) -> message instanceof PeerMessage.WaitRequests waits
                        && waits.requests().stream()
                                .anyMatch(WaitRequest.Accept.class::isInstance));
        cluster.handOver(old, cluster.after(old));
    }

    private static void loseForwards(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int follower = cluster.after(leader);
        cluster.drop((from, _, message) -> from == follower
                && message instanceof PeerMessage.Forward);
        cluster.awaitMessage("a forwarded write is lost",
                (from, _, message) -> from == follower && message instanceof PeerMessage.Forward);
        cluster.network.closeLink(follower, leader, false);
        cluster.drop((_, _, message) -> message instanceof PeerMessage.FenceRequest);
        cluster.pass(SEVERAL_WRITES);
        cluster.heal();
        awaitFence(cluster);
    }

    private static void loseReplies(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        cluster.drop((_, _, message) -> message instanceof PeerMessage.ForwardReply);
        cluster.pass(2 * SEVERAL_WRITES);
        awaitForward(cluster);
        cluster.running().forEach(node -> cluster.network.closeLink(leader, node, false));
        cluster.heal();
        awaitFence(cluster);
    }

    private static void fenceBeforeCommit(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        cluster.drop((_, _, message) -> Appends.isAck(message));
        int follower = awaitForward(cluster);
        cluster.pass(SEVERAL_WRITES);
        cluster.network.closeLink(follower, leader, false);
        awaitFence(cluster);
        cluster.pass(SEVERAL_WRITES);
    }

    private static void interruptSequences(ScriptedCluster cluster) {
        loseForwards(cluster);
        int leader = cluster.awaitLeader();
        cluster.drop((_, _, message) -> message instanceof PeerMessage.ForwardReply);
        cluster.pass(SEVERAL_WRITES);
        cluster.isolate(leader);
        cluster.awaitLeaderBut(leader);
    }

    private static void failForwards(ScriptedCluster cluster) {
        for (int i = 0; i < STALLS; i++) {
            int leader = cluster.awaitLeader();
            // The quorum stalls, and uncommitted entries keep further writes in the inbox.
            cluster.drop((_, to, message) -> to == leader
                    && message instanceof PeerMessage.Consensus);
            var value = Bytes.utf8("-".repeat(SimulationPlan.VALUE_BYTES_MAX));
            for (int write = 0; write < BACKLOG_WRITES; write++) {
                var _ = cluster.send(leader, new Command.Put(ScriptedCluster.KEY, value));
            }
            cluster.pass(STALL);
            cluster.heal();
            cluster.pass(2 * SEVERAL_WRITES);
        }
        cluster.expect("the leader drops a write behind a failed one",
                cluster.world.counts().get(FaultCounts.Kind.FORWARDS_DROPPED) > 0);
    }

    private static void hideOutcomes(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        cluster.await(FaultCounts.Kind.WATCHED_CHANGES);
        cluster.network.block(leader, cluster.after(leader));
        cluster.await(FaultCounts.Kind.TXNS_REPEATED);
    }

    private static int awaitForward(ScriptedCluster cluster) {
        return cluster.awaitMessage("a follower forwards a write",
                (_, _, message) -> message instanceof PeerMessage.Forward);
    }

    private static void awaitFence(ScriptedCluster cluster) {
        cluster.awaitMessage("the leader confirms a fence",
                (_, _, message) -> message instanceof PeerMessage.FenceReply);
    }
}
