package org.bellwether.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.ClusterEvent.Kind;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.node.config.Slicing;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.ClusterMonitor;
import org.bellwether.node.membership.MembershipChanges;
import org.bellwether.node.reads.Reads;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.state.ClusterTime;
import org.bellwether.node.state.StateMaintenance;
import org.bellwether.node.writes.Writes;
import org.bellwether.raft.Effects;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.transport.SnapshotHead;

/// Applies committed entries in log order, answers their callers, and then releases the reads that wait for them.
///
/// It applies for a limited time in one turn of the loop, and continues in the next turn, so that heartbeats and
/// connections are not delayed. A long entry takes several turns ([EntrySlicer]), but readers see all of it or nothing.
///
/// While the tables are congested, entries wait here: they are committed, so they can be neither refused nor
/// dropped. Meanwhile the node appends nothing, so only entries that were already under way can wait.
final class EntryApplier {
    private static final long TURN_NANOS = Limits.TURN_APPLY_TIME.toNanos();
    /// If entries have waited for so long, the node accepts no more.
    private static final long BEHIND_NANOS = 1_000_000_000L;

    private final Loop loop;
    private final Limits limits;
    private final NodeContext context;
    private final EventLog events;
    private final RowStorage storage;
    private final Machine machine;
    private final EntrySlicer slicer;
    private final EarlyReplay early;
    private final ClusterTime time;
    private final ClusterMonitor cluster;
    private final StateMaintenance maintenance;
    private final Writes writes;
    private final Reads reads;
    private final Deque<Entry> waiting = new ArrayDeque<>();
    private long waitingBytes;
    /// Reads that were released while entries waited, in order.
    private final Deque<ReleasedReads> released = new ArrayDeque<>(1);
    /// Time spent since the last reset. The reset costs a task, so it is only scheduled after half of the limit.
    private long usedNanos;
    private boolean turnScheduled;
    /// The last entry that waited at `markNanos`; 0 if all were applied since.
    private long markIndex;
    private long markNanos;

    /// @param ticket for these reads and all earlier ones
    /// @param after  index of the entry that must be applied first
    private record ReleasedReads(long ticket, long after) {}

    EntryApplier(LocalState state, Loop loop, Limits limits, Slicing slicing, NodeContext context,
            EventLog events, ClusterTime time,
            ClusterMonitor cluster, StateMaintenance maintenance, Writes writes,
            Reads reads) {
        this.loop = loop;
        this.limits = limits;
        this.context = context;
        this.events = events;
        this.storage = state.storage();
        this.machine = state.machine();
        this.slicer = new EntrySlicer(state, loop, slicing, context.memory());
        this.early = new EarlyReplay(state, loop, context, slicer);
        this.time = time;
        this.cluster = cluster;
        this.maintenance = maintenance;
        this.writes = writes;
        this.reads = reads;
    }

    void apply(Effects effects) {
        var committed = effects.committed();
        if (!committed.isEmpty()) {
            waiting.addAll(committed);
            for (var entry : committed)
                waitingBytes += entry.bytes();
            applyWaiting();
        }
        long ticket = effects.readableThrough();
        if (ticket == 0) return;
        if (waiting.isEmpty())
            reads.release(ticket);
        else
            released.addLast(new ReleasedReads(ticket, waiting.getLast().index()));
    }

    EarlyReplay early() {
        return early;
    }

    void onTick() {
        if (!waiting.isEmpty() && !storage.isCongested()) applyWaiting();
    }

    long heapBytes() {
        return waitingBytes + machine.unreportedBytes();
    }

    int waitingEntries() {
        return waiting.size();
    }

    /// Whether so many entries wait, or for so long, that the node must accept no more for now.
    boolean isBehind() {
        return waitingBytes >= limits.uncommittedBytesMax()
                || markIndex > 0 && loop.nanoTime() - markNanos >= BEHIND_NANOS;
    }

    private void applyWaiting() {
        long began = loop.nanoTime();
        boolean applied = false;
        try {
            while (!waiting.isEmpty() && usedNanos < TURN_NANOS) {
                if (!applyDelivered(waiting.getFirst())) {
                    usedNanos = TURN_NANOS;
                    break;
                }
                waitingBytes -= waiting.removeFirst().bytes();
                applied = true;
                long now = loop.nanoTime();
                usedNanos += now - began;
                began = now;
            }
        } catch (StorageCongestedException congested) {
            // The entry changed nothing. The next tick tries again.
        }
        if (usedNanos >= TURN_NANOS / 2) scheduleTurn();
        mark(began);
        if (applied) reads.entriesApplied();
        releaseReads();
    }

    private void scheduleTurn() {
        if (turnScheduled) return;
        turnScheduled = true;
        loop.schedule(Duration.ZERO, () -> context.guard(() -> {
            turnScheduled = false;
            usedNanos = 0;
            if (!settle() || waiting.isEmpty()) return;
            applyWaiting();
            // The leader appends no more while too much waits.
            if (writes.isWaiting()) context.scheduleTurn();
        }));
    }

    /// Continues the work that the last commit has left, for one turn.
    ///
    /// @return whether it is done
    private boolean settle() {
        if (!machine.isSettling()) return true;
        long began = loop.nanoTime();
        while (machine.isSettling() && loop.nanoTime() - began < TURN_NANOS)
            machine.settle();
        if (machine.isSettling()) scheduleTurn();
        return !machine.isSettling();
    }

    private void mark(long nowNanos) {
        if (waiting.isEmpty()) {
            markIndex = 0;
        } else if (waiting.getFirst().index() > markIndex) {
            markIndex = waiting.getLast().index();
            markNanos = nowNanos;
        }
    }

    private void releaseReads() {
        while (!released.isEmpty() && (waiting.isEmpty()
                || waiting.getFirst().index() > released.getFirst().after()))
            reads.release(released.removeFirst().ticket());
    }

    private boolean applyDelivered(Entry entry) {
        // A snapshot already contains the entry, and the core does not know it yet.
        if (entry.index() <= storage.appliedIndex()) return true;
        // An older snapshot was installed. The entry is applied from the log later.
        return maintenance.divergence().isReapplying() || apply(entry);
    }

    /// @return false if the entry is not finished; then this must be called again in the next turn
    /// @throws StorageCongestedException if the tables take nothing now; the entry changed nothing
    boolean apply(Entry entry) {
        if (!settle()) return false;
        var at = entry.position();
        switch (entry.kind()) {
            case COMMANDS -> {
                int version = machine.version();
                var outcomes = commitLayer(entry) ? List.<Outcome>of() : slicer.apply(entry);
                if (outcomes == null) return false;
                writes.applied(at, outcomes);
                if (machine.version() != version) {
                    events.add(Kind.STATE_MACHINE_RAISED, null, at, isNew(at),
                            "the state machine now uses version " + machine.version());
                } else if (Payload.isUpgrade(entry.payload())) {
                    time.upgradeAnnounced(entry.payload());
                }
            }
            case EMPTY -> machine.skip(entry.index());
            case MEMBERSHIP -> {
                machine.skip(entry.index());
                cluster.applyMembership(entry, isNew(at));
                writes.applied(at, this::membershipOutcome);
            }
        }
        writes.applied(entry);
        time.applied(entry);
        maintenance.applied(entry);
        if (machine.isSettling()) scheduleTurn();
        return true;
    }

    private boolean commitLayer(Entry entry) {
        if (!writes.commitLayer(entry.index())) return false;
        // The entry may have begun from its payload, for a follower of changes that has left since.
        slicer.cancel();
        return true;
    }

    void close() {
        slicer.cancel();
    }

    private Outcome membershipOutcome(PendingWrite caller) {
        var core = Objects.requireNonNull(context.core(), "a caller waits, so the node takes part");
        return new Outcome.Applied(MembershipChanges.resultOf(core,
                Objects.requireNonNull(caller.command.change), cluster.appliedMembership()),
                storage.revision());
    }

    void snapshotInstalled(SnapshotHead head) {
        early.truncated(0);
        slicer.cancel();
        events.add(Kind.SNAPSHOT_INSTALLED, null, head.position().term(),
                "the state as of entry " + head.position().index() + " was installed, "
                        + machine.catalog().allKeys(head.metadata().keys()) + " keys");
        time.tablesReplaced(head.position().term());
        machine.tablesReplaced();
        reads.tablesReplaced();
        cluster.applyMembership(head.membership(), false);
        writes.snapshotInstalled(head.position());
    }

    /// Whether an event of this entry happens now. Entries from before the start of this node, or from while it was
    /// away, do not show when they were new.
    private boolean isNew(Position at) {
        var core = context.core();
        return core != null
                && (reads.freshAsOfNanos() != null || core.leads() && core.term() == at.term());
    }

    /// See [Machine#logTruncated].
    void logTruncated(long fromIndex) {
        early.truncated(fromIndex);
        machine.logTruncated(fromIndex);
    }
}
