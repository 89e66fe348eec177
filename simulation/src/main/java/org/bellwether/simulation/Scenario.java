package org.bellwether.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.raft.Message;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// A sequence of events that random faults almost never produce. Each step waits until the cluster
/// is in the required state. If this takes too long, the scenario ends without an error. There are
/// no other faults meanwhile. Unless a scenario says otherwise, the clients continue.
final class Scenario {
    private static final long POLL = 200 * World.MICRO;
    private static final long STEP_MAX = 6 * World.SECOND;
    private static final long ELECTION_MAX = 30 * World.SECOND;
    private static final Bytes KEY = Bytes.utf8("~scenario");
    private static final Bytes VALUE = Bytes.utf8("-".repeat(1500));

    enum Kind {
        NONE(0),
        /// A follower with congested tables receives a snapshot, and meanwhile gets the same
        /// entries from the next leader.
        SNAPSHOT_OVERTAKEN(3),
        /// A node learns of a sync only after the synced entries were truncated and came back, the
        /// first ones in a snapshot.
        LATE_SYNC_REPORT(5),
        /// A node that receives no messages requests votes after an election has failed.
        CANDIDATE_WITHOUT_REPLIES(3),
        /// A node with wrong tables copies the state of a node that is behind.
        REPAIR_FROM_BEHIND(5),
        /// A leader executes writes after it was replaced, and later leads again. The clients begin
        /// afterwards, because their writes would end its log with entries that cannot commit.
        RETURNING_LEADER(3),
        /// A follower misses the reply to its write, and gets the entry only as part of a snapshot.
        RECEIPT_IN_SNAPSHOT(3),
        /// Nodes in several zones lose their disks; see [ZoneDrill].
        ZONES(6);

        /// The required number of nodes; 0 for any number.
        final int nodes;

        Kind(int nodes) {
            this.nodes = nodes;
        }
    }

    /// @param withAllUp whether the step waits until all nodes are up
    private record Step(boolean withAllUp, BooleanSupplier reached, Runnable then) {}

    private final World world;
    private final SimulatedNetwork network;
    private final List<SimulatedNode> nodes;
    private final Invariants invariants;
    private final Deque<Step> steps = new ArrayDeque<>();
    private long stepStart;
    private boolean over;
    /// The node that takes the scenario's own writes, which let the logs grow; -1 for none.
    private int writer = -1;

    Scenario(World world, SimulatedNetwork network, List<SimulatedNode> nodes,
            Invariants invariants) {
        this.world = world;
        this.network = network;
        this.nodes = nodes;
        this.invariants = invariants;
    }

    boolean isOver() {
        return over;
    }

    void play(Kind kind) {
        for (var node : nodes)
            node.afterDeath(() -> world.after(5 * World.MILLI, node::start));
        stepStart = world.now();
        when(() -> nodes.stream().allMatch(SimulatedNode::isReady) && leader() >= 0, () -> {
            int leader = leader();
            int first = (leader + 1) % nodes.size();
            int second = (leader + 2) % nodes.size();
            switch (kind) {
                case NONE, ZONES -> throw new IllegalArgumentException(kind + " has no steps");
                case SNAPSHOT_OVERTAKEN -> overtakeSnapshot(leader, first, second);
                case LATE_SYNC_REPORT -> reportSyncLate(leader, first);
                case CANDIDATE_WITHOUT_REPLIES -> isolateIncoming(leader);
                case RECEIPT_IN_SNAPSHOT -> hideReceipt(leader, first, second);
                case RETURNING_LEADER -> returnAsLeader(leader);
                case REPAIR_FROM_BEHIND -> repairFromBehind(leader, first, second);
            }
        });
        poll();
    }

    private void hideReceipt(int leader, int follower, int next) {
        writer = leader;
        network.intercept((_, to, message) -> to == follower ? null : message);
        var outcome = new CompletableFuture<Outcome>();
        nodes.get(follower).onLoop(node -> node.store().write(
                new Command.Put(Bytes.utf8("~once"), KEY, Condition.ABSENT),
                Duration.ofNanos(2 * STEP_MAX), outcome::complete));
        when(() -> raft(next).base().index() > raft(follower).last().index(), () -> {
            writer = -1;
            nodes.get(leader).transfer(nodes.get(next).id());
        });
        when(() -> leader() == next, () -> network.intercept(SimulatedNetwork.Interception.NONE));
        when(outcome::isDone, () -> {
            if (outcome.join() instanceof Outcome.Refused(Refusal.ConditionFailed _))
                world.violated("a write through n" + (follower + 1) + " has run twice");
        });
    }

    private void overtakeSnapshot(int leader, int follower, int next) {
        writer = leader;
        // Its tables do not become durable, so its log is not compacted.
        nodes.get(next).allowDiskTimeout();
        nodes.get(next).disks().tables().hangUntil(world.now() + 2 * STEP_MAX);
        network.connectOnly(node -> node != follower);
        when(() -> raft(leader).base().index() > raft(follower).last().index(), () -> {
            writer = -1;
            network.unblockAll();
        });
        // The follower applies the log up to the snapshot, and later entries must wait.
        long[] snapshot = new long[1];
        network.intercept((_, to, message) -> {
            if (to == follower && message instanceof PeerMessage.SnapshotBegin begin) {
                snapshot[0] = begin.head().position().index();
                nodes.get(follower).congestTables(STEP_MAX, snapshot[0]);
            }
            return message;
        });
        when(nodes.get(follower)::isFetching, () -> {
            nodes.get(follower).allowDiskTimeout();
            nodes.get(follower).disks().tables().hangUntil(world.now() + STEP_MAX);
            nodes.get(leader).transfer(nodes.get(next).id());
        });
        when(() -> raft(follower).appliedIndex() > snapshot[0]
                && invariants.appliedBy(follower) < snapshot[0],
                () -> nodes.get(follower).disks().tables().hangUntil(0));
        pause(World.SECOND / 2);
    }

    /// The leaders are, in this order: `old`, any other node, `old` again, `next`.
    private void reportSyncLate(int old, int follower) {
        int[] others = IntStream.range(0, nodes.size())
                .filter(node -> node != old && node != follower).toArray();
        int sender = others[0];
        int next = others[1];
        var log = nodes.get(follower).disks().log();
        var tail = new Tail();
        // The old leader and the follower have entries that no other node has. The other nodes
        // elect a leader, which cannot replicate anything yet.
        writer = old;
        network.intercept((from, _, message) -> from != old && isAppend(message) ? null : message);
        network.connectOnly(node -> node == old || node == follower,
                node -> node != old && node != follower);
        when(() -> !raft(old).acceptsProposals()
                && raft(follower).syncedIndex() == raft(old).last().index(), () -> {
                    writer = -1;
                    tail.end = raft(follower).last().index();
                });
        // The follower's disk syncs the new term after these entries, and reports it late.
        when(() -> leaderBut(old) >= 0, () -> {
            tail.replacedBy = leaderBut(old);
            nodes.get(follower).allowDiskTimeout();
            log.reportLate(world.now() + 4 * STEP_MAX);
            network.connectOnly(node -> node != old);
        });
        when(() -> raft(follower).term() == raft(tail.replacedBy).term(), () -> {
        });
        pause(20 * World.MILLI);
        // The new leader replaces the entries on the follower alone.
        when(() -> true, () -> network.intercept(
                (_, to, message) -> to != follower && isAppend(message) ? null : message));
        when(() -> raft(follower).last().term() == raft(follower).term(), () -> {
            tail.start = firstOfLastTerm(raft(follower));
            bringBack(tail, old, follower, sender, next);
        });
    }

    /// The entries of the old leader become committed. The follower gets them again, all but the
    /// last one in a snapshot.
    private void bringBack(Tail tail, int old, int follower, int sender, int next) {
        network.intercept((_, to, message) -> to == sender
                ? withoutEntriesFrom(tail.end, message)
                : message);
        network.connectOnly(node -> node != tail.replacedBy && node != follower);
        // Its tables do not become durable, so its log is not compacted.
        nodes.get(next).allowDiskTimeout();
        nodes.get(next).disks().tables().hangUntil(world.now() + 3 * STEP_MAX);
        when(() -> raft(old).leads() && raft(old).term() > raft(follower).term(),
                () -> network.connectOnly(node -> node != follower));
        when(() -> raft(old).base().index() >= tail.start
                && raft(sender).appliedIndex() == tail.end - 1, () -> {
                    onlyOneHasTheState(follower, sender);
                    network.connectOnly(node -> node != sender,
                            node -> node == sender || node == follower);
                });
        // This leader sends no entries before the follower has synced the snapshot's position. The
        // next one learns from a rejected append where the follower's log ends.
        when(() -> raft(follower).base().index() >= tail.start,
                () -> nodes.get(old).transfer(nodes.get(next).id()));
        when(() -> raft(follower).last().index() >= tail.end,
                () -> nodes.get(follower).disks().log().reportLate(0));
        pause(World.SECOND / 4);
    }

    /// Entries that a leader could not commit in its term.
    private static final class Tail {
        /// The first entry that another leader has replaced.
        long start;
        long end;
        /// That leader.
        int replacedBy;
    }

    private static long firstOfLastTerm(Raft raft) {
        long first = raft.last().index();
        while (first - 1 > raft.base().index() && raft.termAt(first - 1) == raft.last().term())
            first--;
        return first;
    }

    private static boolean isAppend(PeerMessage message) {
        return message instanceof PeerMessage.Consensus(Message.Append _);
    }

    private static @Nullable PeerMessage withoutEntriesFrom(long end, PeerMessage message) {
        if (!(message instanceof PeerMessage.Consensus(Message.Append append))) return message;
        if (append.previous().index() == end - 1) return null;
        return new PeerMessage.Consensus(new Message.Append(append.term(), append.previous(),
                append.entries().stream().filter(entry -> entry.index() < end).toList(),
                append.commitIndex()));
    }

    /// All other nodes reply that they do not have the state any longer.
    private void onlyOneHasTheState(int asking, int has) {
        network.intercept((from, to, message) -> to == asking && from != has
                ? switch (message) {
                    case PeerMessage.SnapshotBegin begin ->
                        new PeerMessage.SnapshotGone(begin.transfer());
                    case PeerMessage.SnapshotSlice slice ->
                        new PeerMessage.SnapshotGone(slice.transfer());
                    default -> message;
                }
                : message);
    }

    private void isolateIncoming(int isolated) {
        long term = raft(isolated).term();
        network.intercept((_, _, message) -> isOfElected(message) ? null : message);
        when(() -> nodes.stream().allMatch(
                node -> raft(node.index()).term() > term && !raft(node.index()).leads()),
                () -> nodes.get(isolated).crash(false));
        whenEvenIfDown(() -> nodes.get(isolated).isReady() && isLinked(isolated), () -> {
            for (var node : nodes) {
                if (node.index() != isolated) network.block(node.index(), isolated);
            }
            network.intercept(SimulatedNetwork.Interception.NONE);
        });
        long[] began = new long[1];
        when(() -> true, () -> began[0] = world.now());
        when(() -> {
            stepStart = world.now();
            if (world.now() - began[0] > ELECTION_MAX)
                world.violated("no progress: a majority elects no leader while n" + (isolated + 1)
                        + " hears nothing");
            return leaderBut(isolated) >= 0;
        }, () -> {
        });
    }

    private static boolean isOfElected(PeerMessage message) {
        return message instanceof PeerMessage.Consensus(var inner) && switch (inner) {
            case Message.VoteReply reply -> reply.kind() != Message.VoteKind.PRE_VOTE;
            case Message.Append _, Message.Heartbeat _ -> true;
            default -> false;
        };
    }

    private boolean isLinked(int node) {
        return IntStream.range(0, nodes.size())
                .allMatch(other -> other == node || network.isOpen(node, other)
                        && network.isOpen(other, node));
    }

    private void repairFromBehind(int leader, int wrong, int behind) {
        if (!invariants.canCorrupt(wrong)) return;
        writer = leader;
        var victim = nodes.get(wrong);
        victim.corruptTables();
        network.connectOnly(node -> node != behind);
        onlyOneHasTheState(wrong, behind);
        victim.allowDiskTimeout();
        victim.onInstall(() -> victim.disks().tables().hangUntil(world.now() + 2 * STEP_MAX));
        when(() -> invariants.isSuspect(wrong), () -> network.connectOnly(node -> node != behind,
                node -> node == wrong || node == behind));
        when(() -> victim.disks().tables().hangsUntil() > world.now(), () -> {
        });
        long[] installed = new long[1];
        when(() -> true, () -> installed[0] = invariants.appliedBy(behind));
        when(() -> raft(wrong).base().index() > installed[0],
                () -> victim.disks().tables().hangUntil(0));
        pause(World.SECOND / 2);
    }

    private void returnAsLeader(int old) {
        var stored = ask(() -> old, new Command.Put(KEY, VALUE));
        when(() -> stored.getNow(null) instanceof Outcome.Applied, () -> {
        });
        pause(World.SECOND / 2);
        long[] resumes = new long[1];
        when(() -> invariants.appliedBy(old) == raft(old).last().index(), () -> {
            network.connectOnly(node -> node != old);
            nodes.get(old).stopFor(STEP_MAX / 2);
            resumes[0] = world.now() + STEP_MAX / 2;
        });
        when(() -> leaderBut(old) >= 0, () -> {
        });
        var deleted = ask(this::leader, new Command.Delete(KEY, Condition.ALWAYS));
        when(() -> deleted.getNow(null) instanceof Outcome.Applied, () -> {
        });
        requireAbsent(old, "has answered a write from its own tables after it was replaced");
        // This write gets a layer, and its entry is truncated.
        when(() -> world.now() > resumes[0] + 25 * World.MILLI, () -> {
        });
        var lost = ask(() -> old, new Command.Put(KEY, VALUE));
        when(lost::isDone, network::unblockAll);
        when(() -> leaderBut(old) >= 0 && raft(old).last().equals(raft(leader()).last()),
                () -> nodes.get(leader()).transfer(nodes.get(old).id()));
        when(() -> leader() == old, () -> {
        });
        requireAbsent(old, "leads again, and has answered a write from a state that never existed");
        pause(World.SECOND / 2);
    }

    /// Adds a step that sends a write which is refused if the key exists, and otherwise changes
    /// nothing.
    private void requireAbsent(int node, String otherwise) {
        var _ = ask(() -> node, new Command.Delete(KEY, Condition.ABSENT)).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _))
                world.violated("n" + (node + 1) + " " + otherwise);
        });
    }

    /// Adds a step that sends a write, and does not wait for its outcome.
    private CompletableFuture<Outcome> ask(IntSupplier node, Command command) {
        var outcome = new CompletableFuture<Outcome>();
        when(() -> true, () -> nodes.get(node.getAsInt())
                .onLoop(it -> it.store().write(command, Duration.ofSeconds(1), outcome::complete)));
        return outcome;
    }

    // The steps.

    private void when(BooleanSupplier reached, Runnable then) {
        steps.add(new Step(true, reached, then));
    }

    /// Like [#when], but also while nodes are down.
    private void whenEvenIfDown(BooleanSupplier reached, Runnable then) {
        steps.add(new Step(false, reached, then));
    }

    private void pause(long nanos) {
        long[] end = new long[1];
        when(() -> true, () -> end[0] = world.now() + nanos);
        when(() -> world.now() >= end[0], () -> {
        });
    }

    private void poll() {
        while (!steps.isEmpty() && isReached()) {
            var step = steps.remove();
            stepStart = world.now();
            world.note(-1, "scenario goes on", null, steps.size());
            step.then().run();
        }
        if (steps.isEmpty()) world.counts().count(FaultCounts.Kind.SCENARIOS);
        if (steps.isEmpty() || world.now() - stepStart > STEP_MAX) {
            over = true;
            return;
        }
        if (writer >= 0) write();
        world.after(POLL, this::poll);
    }

    private boolean isReached() {
        var step = steps.element();
        boolean mayAsk = !step.withAllUp() || nodes.stream().allMatch(SimulatedNode::isReady);
        return mayAsk && step.reached().getAsBoolean();
    }

    private void write() {
        if (world.now() / POLL % 10 != 0) return;
        nodes.get(writer)
                .onLoop(node -> node.store().write(new Command.Put(KEY, VALUE, Condition.ALWAYS),
                        Duration.ofMillis(500), _ -> {
                        }));
    }

    private Raft raft(int node) {
        var raft = nodes.get(node).raft();
        if (raft == null) throw new IllegalStateException("n" + (node + 1) + " is down");
        return raft;
    }

    private int leader() {
        return leaderBut(-1);
    }

    /// The leader of the latest term, or -1 if there is none or it is this node.
    private int leaderBut(int node) {
        int latest = -1;
        for (var candidate : nodes) {
            var raft = candidate.raft();
            if (candidate.index() == node || raft == null || !raft.leads()) continue;
            if (latest < 0 || raft.term() > raft(latest).term()) latest = candidate.index();
        }
        return latest;
    }
}
