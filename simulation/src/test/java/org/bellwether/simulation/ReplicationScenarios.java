package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;

import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.raft.Message;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// Scenarios for the rules by which nodes vote, commit entries and change the membership.
final class ReplicationScenarios {
    /// Clients compete for keys while entries are synced on a minority only.
    static final Scenario SLOW_DISKS = Scenario.of("slow disks", ReplicationScenarios::delaySyncs)
            .withClients(ClientKind.REGISTERS, ClientKind.ACCOUNTS, ClientKind.PIPELINES);
    /// Candidates and voters lose power right after they have sent their messages.
    static final Scenario POWER_LOSS_AFTER_VOTE = Scenario.of("power loss after a vote",
            ReplicationScenarios::losePowerAfterVotes);
    /// A majority has an entry of an earlier term, and none of the current one (Raft, figure 8).
    static final Scenario ENTRY_OF_OLD_TERM = Scenario.of("entry of an old term",
            ReplicationScenarios::replicateOldEntry);
    /// A node returns with a copy of its disks that ends with an entry which was never committed.
    static final Scenario RESTORED_DISKS = Scenario.of("restored disks",
            ReplicationScenarios::restoreOldDisks);
    /// Only learners receive an entry, and then only they can request votes.
    static final Scenario LEARNERS_AHEAD = Scenario
            .of("learners ahead", ReplicationScenarios::favorLearners).withNodes(5);
    /// A second membership change is requested while the first cannot commit.
    static final Scenario OVERLAPPING_CHANGES = Scenario.of("overlapping membership changes",
            ReplicationScenarios::overlapChanges);

    /// Shorter than an election timeout.
    private static final long HANG = 100 * World.MILLI;
    /// A write that is not synced may still survive a power loss.
    private static final int POWER_LOSSES = 6;

    private ReplicationScenarios() {}

    private static void delaySyncs(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        for (int fast : List.of(leader, cluster.after(leader))) {
            long last = cluster.raft(leader).last().index();
            cluster.running().filter(node -> node != fast)
                    .forEach(node -> cluster.hangLog(node, HANG));
            cluster.expect("one node alone syncs an entry",
                    cluster.holdsWithin(HANG, () -> cluster.raft(fast).syncedIndex() > last));
            cluster.pass(3 * HANG);
        }
        cluster.await(FaultCounts.Kind.WRITES_REFUSED);
    }

    private static void losePowerAfterVotes(ScriptedCluster cluster) {
        cluster.nodes.forEach(node -> node.disks().log().slowDown(5));
        for (int i = 0; i < POWER_LOSSES; i++) {
            losePowerAfter(cluster, Message.VoteRequest.class);
            losePowerAfter(cluster, Message.VoteReply.class);
        }
    }

    private static void losePowerAfter(ScriptedCluster cluster, Class<? extends Message> kind) {
        cluster.pass(World.SECOND);
        cluster.node(cluster.awaitLeader()).transfer();
        int voter = cluster.awaitMessage("a node votes",
                (_, _, message) -> message instanceof PeerMessage.Consensus(var inner)
                        && kind.isInstance(inner));
        cluster.node(voter).crash(true);
    }

    private static void replicateOldEntry(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        int next = cluster.after(old);
        int behind = cluster.after(next);
        cluster.drop((_, to, message) -> Appends.isAck(message)
                || (to == behind && Appends.isAppend(message)));
        long before = cluster.raft(old).last().index();
        var _ = cluster.send(old, new Command.Put(KEY, KEY));
        cluster.await("one follower has the entry",
                () -> cluster.raft(next).syncedIndex() > before);
        cluster.stop(old);
        cluster.await("that follower leads", cluster.node(next)::leads);
        long termStart = cluster.raft(next).last().index();
        // The first probe must arrive, so that the leader learns what the other follower lacks.
        cluster.heal();
        cluster.awaitMessage("the other follower rejects a probe", (_, _,
                message) -> message instanceof PeerMessage.Consensus(Message.AppendReject _));
        cluster.network
                .intercept((_, _, message) -> Appends.withoutEntriesFrom(termStart, message));
        cluster.await("the other follower has the old entry alone",
                () -> cluster.raft(behind).syncedIndex() == termStart - 1);
        cluster.pass(HANG);
    }

    private static void restoreOldDisks(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        cluster.drop((from, to, message) -> (from == old || to == old)
                && message instanceof PeerMessage.Consensus);
        cluster.clients.registers().writeThrough(cluster.node(old), "lost", _ -> {
        });
        int next = cluster.awaitLeaderBut(old);
        // The copy must have the new term, because Raft tolerates no forgotten term.
        cluster.drop((_, to, message) -> to == old && Appends.isAppend(message));
        cluster.await("the old leader is in the new term",
                () -> cluster.raft(old).term() == cluster.raft(next).term());
        cluster.pass(HANG);
        var copy = Objects.requireNonNull(cluster.node(old).copyDisks());
        cluster.heal();
        cluster.await(FaultCounts.Kind.TRUNCATIONS);
        cluster.write(next, new Command.Put(KEY, KEY));
        cluster.pass(HANG);
        cluster.await("a majority has all entries without this node",
                () -> cluster.invariants.canRestore(old, copy.known()));
        cluster.stop(old);
        cluster.node(old).restoreDisks(copy);
        cluster.start(old);
        cluster.await(FaultCounts.Kind.LOST_ACKNOWLEDGED);
    }

    private static void favorLearners(ScriptedCluster cluster) {
        var isVoter = reduceToThreeVoters(cluster);
        int leader = cluster.awaitLeader();
        long before = cluster.raft(leader).last().index();
        cluster.drop((_, to, message) -> isVoter.test(to) && Appends.isAppend(message));
        var _ = cluster.send(leader, new Command.Put(KEY, KEY));
        cluster.await("the learners have the entry", () -> cluster.running()
                .filter(isVoter.negate())
                .allMatch(node -> cluster.raft(node).syncedIndex() > before));
        cluster.pass(HANG);
        cluster.drop((from, _, message) -> isVoter.test(from)
                && message instanceof PeerMessage.Consensus(Message.VoteRequest _));
        cluster.stop(leader);
        cluster.pass(4 * cluster.config.electionTimeout().toNanos());
    }

    /// Returns which nodes vote afterwards.
    static IntPredicate reduceToThreeVoters(ScriptedCluster cluster) {
        cluster.write(cluster.awaitLeader(), new Command.SetVoters(3));
        cluster.await("three nodes vote", () -> cluster.running().mapToObj(cluster::raft).allMatch(
                raft -> raft.membership().voters().size() == 3 && raft.membershipIsCommitted()));
        var voters = cluster.raft(0).membership().voters();
        return node -> voters.contains(cluster.node(node).id());
    }

    private static void overlapChanges(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        cluster.drop((_, _, message) -> Appends.isAck(message));
        var _ = cluster.send(leader, new Command.SetLeaseReads(false));
        var second = cluster.send(leader, new Command.SetVoters(1));
        cluster.pass(HANG);
        cluster.expect("the first change is not committed",
                !cluster.raft(leader).uncommittedMemberships().isEmpty());
        cluster.heal();
        cluster.await("the second change is applied",
                () -> second.getNow(null) instanceof Outcome.Applied);
    }
}
