package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.ScriptedCluster.STEP_MAX;

import java.time.Duration;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.raft.Message;
import org.bellwether.raft.Raft;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// Scenarios in which a snapshot meets another event.
final class SnapshotScenarios {
    /// A follower with congested tables receives a snapshot, and meanwhile gets the same entries
    /// from the next leader.
    static final Scenario SNAPSHOT_OVERTAKEN = Scenario
            .of("snapshot overtaken", SnapshotScenarios::overtakeSnapshot)
            .with(Option.IMMEDIATE_COMPACTION);
    /// A node learns of a sync only after the synced entries were truncated and came back, the
    /// first ones in a snapshot.
    static final Scenario LATE_SYNC_REPORT = Scenario
            .of("late sync report", SnapshotScenarios::reportSyncLate).withNodes(5)
            .with(Option.DELAYED_COMPACTION).with(Option.LONG_DISK_TIMEOUT);
    /// A node with wrong tables copies the state of a node that is behind.
    static final Scenario REPAIR_FROM_BEHIND = Scenario
            .of("repair from behind", SnapshotScenarios::repairFromBehind).withNodes(5)
            .with(Option.DELAYED_COMPACTION);
    /// A follower misses the reply to its write, and gets the entry only as part of a snapshot.
    static final Scenario RECEIPT_IN_SNAPSHOT = Scenario
            .of("receipt in a snapshot", SnapshotScenarios::hideReceipt)
            .with(Option.DELAYED_COMPACTION);

    /// Entries that a leader could not commit in its term.
    ///
    /// @param start the first one that the leader `replacedBy` has replaced
    private record Tail(long start, long end, int replacedBy) {}

    private SnapshotScenarios() {}

    private static void hideReceipt(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int follower = cluster.after(leader);
        int next = cluster.after(follower);
        cluster.await("the follower serves", cluster.node(follower)::servesClients);
        cluster.drop((_, to, _) -> to == follower);
        var outcome = cluster.send(follower,
                new Command.Put(Bytes.utf8("~once"), KEY, Condition.ABSENT),
                Duration.ofNanos(2 * STEP_MAX));
        cluster.startWriting(leader);
        awaitCompaction(cluster, next, follower);
        cluster.stopWriting();
        cluster.handOver(leader, next);
        cluster.heal();
        cluster.await("the write is answered", outcome::isDone);
        if (outcome.join() instanceof Outcome.Refused(Refusal.ConditionFailed _))
            cluster.world.violated("a write through n" + (follower + 1) + " has run twice");
    }

    /// Waits until the node that is behind needs a snapshot to catch up with the other one.
    static void awaitCompaction(ScriptedCluster cluster, int ahead, int behind) {
        cluster.await("the entries that a follower lacks are compacted",
                () -> cluster.raft(ahead).base().index() > cluster.raft(behind).last().index());
    }

    private static void overtakeSnapshot(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int follower = cluster.after(leader);
        int next = cluster.after(follower);
        cluster.hangTables(next, 2 * STEP_MAX);
        cluster.drop((from, to, message) -> (from == follower || to == follower)
                && message instanceof PeerMessage.Consensus);
        cluster.startWriting(leader);
        awaitCompaction(cluster, leader, follower);
        cluster.stopWriting();
        // The follower applies the log up to the snapshot, and later entries must wait.
        long[] snapshot = new long[1];
        cluster.network.intercept((_, to, message) -> {
            if (to == follower && message instanceof PeerMessage.SnapshotBegin begin) {
                snapshot[0] = begin.head().position().index();
                cluster.node(follower).congestTables(STEP_MAX, snapshot[0]);
            }
            return message;
        });
        cluster.await("the follower receives a snapshot", cluster.node(follower)::isFetching);
        cluster.hangTables(follower, STEP_MAX);
        cluster.handOver(leader, next);
        cluster.await("the log overtakes the snapshot",
                () -> cluster.raft(follower).appliedIndex() > snapshot[0]
                        && cluster.invariants.appliedBy(follower) < snapshot[0]);
        cluster.hangTables(follower, 0);
        cluster.pass(World.SECOND / 2);
    }

    /// The leaders are, in this order: `old`, any other node, `old` again, and a last one.
    private static void reportSyncLate(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        int follower = cluster.after(old);
        // The other nodes elect a leader, which cannot replicate anything yet.
        cluster.startWriting(old);
        cluster.drop((from, _, message) -> from != old && Appends.isAppend(message));
        cluster.network.connectOnly(node -> node == old || node == follower,
                node -> node != old && node != follower);
        cluster.await("two nodes have entries that no other node has",
                () -> !cluster.raft(old).acceptsProposals()
                        && cluster.raft(follower).syncedIndex() == cluster.raft(old).last()
                                .index());
        cluster.stopWriting();
        long end = cluster.raft(follower).last().index();
        int replacing = cluster.awaitLeaderBut(old);
        // The follower's disk syncs the new term after these entries, and reports it late.
        cluster.node(follower).disks().log().reportLate(cluster.world.now() + 4 * STEP_MAX);
        cluster.isolate(old);
        cluster.await("the follower is in the new term",
                () -> cluster.raft(follower).term() == cluster.raft(replacing).term());
        cluster.pass(20 * World.MILLI);
        cluster.drop((_, to, message) -> to != follower && Appends.isAppend(message));
        cluster.await("the new leader replaces the entries on the follower alone",
                () -> cluster.raft(follower).last().term() == cluster.raft(follower).term());
        bringBack(cluster, new Tail(firstOfLastTerm(cluster.raft(follower)), end, replacing), old);
    }

    /// The entries of the old leader become committed. The follower gets them again, all but the
    /// last one in a snapshot.
    private static void bringBack(ScriptedCluster cluster, Tail tail, int old) {
        int follower = cluster.after(old);
        int sender = cluster.after(follower);
        int next = cluster.after(sender);
        cluster.network.intercept((from, to, message) -> {
            if (from != old && message instanceof PeerMessage.Consensus(Message.VoteRequest _))
                return null;
            return to == sender ? Appends.withoutEntriesFrom(tail.end, message) : message;
        });
        cluster.network.connectOnly(node -> node != tail.replacedBy && node != follower);
        cluster.hangTables(next, 3 * STEP_MAX);
        cluster.await("the old leader leads again", () -> cluster.raft(old).leads()
                && cluster.raft(old).term() > cluster.raft(follower).term());
        cluster.isolate(follower);
        cluster.await("one node has applied all entries but the last",
                () -> cluster.raft(sender).appliedIndex() == tail.end - 1);
        cluster.await("the entries are compacted",
                () -> cluster.raft(old).base().index() >= tail.start);
        onlyOneHasTheState(cluster, follower, sender);
        cluster.network.connectOnly(node -> node != sender,
                node -> node == sender || node == follower);
        cluster.await("the follower installs a snapshot",
                () -> cluster.raft(follower).base().index() >= tail.start);
        // This leader sends no entries before the follower has synced the snapshot's position. The
        // next one learns from a rejected append where the follower's log ends.
        cluster.handOver(old, next);
        cluster.await("the follower has the last entry again",
                () -> cluster.raft(follower).last().index() >= tail.end);
        cluster.node(follower).disks().log().reportLate(0);
        cluster.pass(World.SECOND / 4);
    }

    private static long firstOfLastTerm(Raft raft) {
        long first = raft.last().index();
        while (first - 1 > raft.base().index() && raft.termAt(first - 1) == raft.last().term())
            first--;
        return first;
    }

    /// All other nodes reply that they do not have the state any longer.
    private static void onlyOneHasTheState(ScriptedCluster cluster, int asking, int has) {
        cluster.network.intercept((from, to, message) -> to == asking && from != has
                ? switch (message) {
                    case PeerMessage.SnapshotBegin begin ->
                        new PeerMessage.SnapshotGone(begin.transfer());
                    case PeerMessage.SnapshotSlice slice ->
                        new PeerMessage.SnapshotGone(slice.transfer());
                    default -> message;
                }
                : message);
    }

    private static void repairFromBehind(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int wrong = cluster.after(leader);
        int behind = cluster.after(wrong);
        var victim = cluster.node(wrong);
        cluster.expect("a majority keeps correct tables", cluster.invariants.canCorrupt(wrong));
        cluster.startWriting(leader);
        victim.corruptTables();
        cluster.isolate(behind);
        onlyOneHasTheState(cluster, wrong, behind);
        victim.onInstall(() -> cluster.hangTables(wrong, 2 * STEP_MAX));
        cluster.await("the node finds its tables wrong", () -> cluster.invariants.isSuspect(wrong));
        cluster.network.connectOnly(node -> node != behind,
                node -> node == wrong || node == behind);
        cluster.await("the node installs older tables",
                () -> victim.disks().tables().hangsUntil() > cluster.world.now());
        // A correct node keeps its log until these tables are durable, so this wait runs out.
        long installed = cluster.invariants.appliedBy(behind);
        cluster.holdsWithin(STEP_MAX / 2, () -> cluster.raft(wrong).base().index() > installed);
        cluster.stopWriting();
        cluster.hangTables(wrong, 0);
        cluster.pass(World.SECOND / 2);
    }
}
