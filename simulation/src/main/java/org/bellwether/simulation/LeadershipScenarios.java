package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.ScriptedCluster.VALUE;

import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.raft.Message;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// Scenarios in which a leader loses its leadership.
final class LeadershipScenarios {
    /// A node that receives no messages requests votes after elections have failed.
    static final Scenario CANDIDATE_WITHOUT_REPLIES = Scenario
            .of("candidate without replies", LeadershipScenarios::isolateIncoming)
            .with(Option.DELAYED_COMPACTION);
    /// A leader executes writes after it was replaced, and later leads again. The clients begin
    /// afterwards, because their writes would end its log with entries that cannot commit.
    static final Scenario RETURNING_LEADER = Scenario
            .of("returning leader", LeadershipScenarios::returnAsLeader)
            .with(Option.DELAYED_COMPACTION).with(Option.LATE_CLIENTS);

    private static final long ELECTION_MAX = 30 * World.SECOND;
    private static final int FAILED_ELECTIONS = 4;

    private LeadershipScenarios() {}

    /// Failed elections lengthen the waits of the voters, and a restart shortens that of the
    /// candidate. So it asks again before any voter campaigns.
    private static void isolateIncoming(ScriptedCluster cluster) {
        int isolated = cluster.awaitLeader();
        // With lease reads, the candidate would wait for an election timeout after its restart.
        cluster.write(isolated, new Command.SetLeaseReads(false));
        cluster.drop((from, _, message) -> message instanceof PeerMessage.Consensus(var inner)
                && (isOfElected(inner)
                        || (from != isolated && inner instanceof Message.VoteRequest)));
        for (int i = 0; i < FAILED_ELECTIONS; i++) {
            long term = cluster.raft(isolated).term();
            cluster.await("an election fails",
                    () -> cluster.running().allMatch(node -> cluster.raft(node).term() > term));
        }
        cluster.drop(
                (_, to, message) -> to == isolated && message instanceof PeerMessage.Consensus);
        cluster.node(isolated).crash(false);
        cluster.awaitMessage("the candidate asks again", (from, _, message) -> from == isolated
                && message instanceof PeerMessage.Consensus(Message.VoteRequest _));
        if (!cluster.holdsWithin(ELECTION_MAX, () -> cluster.leaderBut(isolated) >= 0)) {
            cluster.world.violated("no progress: a majority elects no leader while n"
                    + (isolated + 1) + " hears nothing");
        }
    }

    private static boolean isOfElected(Message message) {
        return switch (message) {
            case Message.VoteReply reply -> reply.kind() != Message.VoteKind.PRE_VOTE;
            case Message.Append _, Message.Heartbeat _ -> true;
            default -> false;
        };
    }

    private static void returnAsLeader(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        cluster.write(old, new Command.Put(KEY, VALUE));
        cluster.pass(World.SECOND / 2);
        cluster.await("the leader has applied its log",
                () -> cluster.invariants.appliedBy(old) == cluster.raft(old).last().index());
        cluster.isolate(old);
        // After a longer pause, the node would hold its writes back until it has stepped down.
        cluster.node(old).stopFor(900 * World.MILLI);
        cluster.write(cluster.awaitLeaderBut(old), new Command.Delete(KEY, Condition.ALWAYS));
        requireAbsent(cluster, old,
                "has answered a write from its own tables after it was replaced");
        cluster.await("the old leader resumes", () -> !cluster.node(old).isStopped());
        cluster.pass(25 * World.MILLI);
        // This write gets a layer, and its entry is truncated.
        cluster.ask(old, new Command.Put(KEY, KEY));
        cluster.heal();
        cluster.handOver(cluster.awaitLeader(), old);
        requireAbsent(cluster, old,
                "leads again, and has answered a write from a state that never existed");
        cluster.pass(World.SECOND / 2);
    }

    /// Sends a write which is refused if the key exists, and otherwise changes nothing.
    private static void requireAbsent(ScriptedCluster cluster, int node, String otherwise) {
        var _ = cluster.send(node, new Command.Delete(KEY, Condition.ABSENT))
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _))
                        cluster.world.violated("n" + (node + 1) + " " + otherwise);
                });
    }
}
