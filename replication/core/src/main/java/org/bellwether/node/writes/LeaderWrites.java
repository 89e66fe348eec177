package org.bellwether.node.writes;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.request.RequestDescription;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.leases.LeaseKeeper;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// Decides when a leader turns the waiting writes into entries. It lives for one term.
final class LeaderWrites implements WriteRole {
    static final Outcome STORAGE_FULL = new Outcome.Refused(new Refusal.StorageFull(
            "the leader's storage is full, on its disk or in memory; reads still work"));

    private final WriteParts parts;
    private final WriteStages stages;
    private final LeaseKeeper leases;
    private final Raft raft;
    private final LeaderTerm term;
    private final NodeContext context;
    private final Storage storage;
    private final Inbox inbox;
    private final FencedRequests fenced = new FencedRequests();
    private final BatchPace pace;
    /// Null until it is needed, and while the cluster version is below the floor.
    private @Nullable WriteExecutor executor;

    LeaderWrites(WriteParts parts, WriteStages stages, LeaseKeeper leases, Raft raft,
            LeaderTerm term) {
        this.parts = parts;
        this.stages = stages;
        this.leases = leases;
        this.raft = raft;
        this.term = term;
        this.context = parts.context();
        this.storage = parts.storage();
        this.inbox = stages.inbox;
        this.pace = new BatchPace(parts, stages);
        inbox.onLeading(parts.loop().nanoTime());
    }

    private WriteExecutor executor() {
        if (executor == null) {
            var timers = leases.startTimers(parts.loop()::nanoTime, parts.platform().wallMillis());
            executor = new WriteExecutor(parts, stages, timers, raft, term);
        }
        return executor;
    }

    /// Appends a marker, at once or before the next write. Returns false if it cannot.
    boolean appendMarker(byte[] marker) {
        if (executor != null || !parts.machine().isBelowFloor())
            return executor().housekeeping.appendMarker(marker);
        context.handle(new Event.Propose(List.of(marker)));
        return true;
    }

    /// Appends an entry that sets the clocks, and removes these rows if they have expired. Returns
    /// false if it cannot at this moment.
    boolean appendRemoval(Stamp stamp, List<Bytes> rowKeys) {
        return !parts.machine().isBelowFloor()
                && executor().housekeeping.appendRemoval(stamp, rowKeys);
    }

    @Override
    public Execution execution() {
        return executor == null ? Execution.NONE : executor;
    }

    @Override
    public void enqueue(PendingWrite write) {
        if (fenced.contains(write)) {
            write.answer(Inbox.LOST_WITH_LEADERSHIP);
            return;
        }
        write.queuedNanos = parts.loop().nanoTime();
        inbox.add(write);
        leases.arrived(write);
        if (execution().isActive() && storage.isSlow()) loadRows(write);
    }

    /// Reads the rows of a write from a slow disk while the write waits for its turn.
    private void loadRows(PendingWrite write) {
        var command = write.command.ifSmall();
        if (command == null || write.isAnswered()) return;
        var request = RequestDescription.of(command).parts();
        // A failed read must stop the node, and not reach the front end that has called.
        context.guard(() -> {
            if (parts.machine().missingRows(request).isEmpty()) return;
            write.isLoading = true;
            parts.reads().load(request, () -> {
                write.isLoading = false;
                context.scheduleTurn();
            });
        });
    }

    /// Refuses the covered requests from now on. The fence is confirmed only after those that have
    /// already arrived have run; their node asks again until then.
    void fence(NodeId from, PeerMessage.FenceRequest fence) {
        fenced.add(from, fence);
        if (inbox.contains(fenced::contains)
                || execution().state().writes().stream().anyMatch(fenced::contains))
            return;
        context.send(from,
                new PeerMessage.FenceReply(fence.lastId(), parts.safeguards().endOfFence(raft)));
    }

    @Override
    public void dispatch(Raft raft) {
        // A leader with suspect data is about to hand over to another node.
        if (!context.tablesAreTrusted()) return;
        // Below the floor, changes wait like writes.
        if (!term.isUpgradeUrgent()) term.change(raft, stopScripts(inbox.takeChanges()));
        if (executor != null && executor.state().isBusy()) {
            executor.proceed();
        } else if (!inbox.isEmpty() && raft.acceptsProposals()) {
            appendBatch();
        }
    }

    private void appendBatch() {
        boolean hasRoom = context.logHasRoom() && storage.hasRoom();
        if (!hasRoom && parts.cluster().expectsSuccessor(raft)) return;
        // While feeds have space to give up, only the execution of a write may refuse it.
        if (!hasRoom && !parts.machine().catalog().feeds().hasPages()
                && (executor == null || !executor.space.feeds.isRequested())) {
            new ReservedSpace(context).filter(inbox, write -> executor == null
                    || executor.space.mayBeOfWorker(write.command));
        }
        if (storage.isCongested()) {
            // The writes wait until the storage has caught up, which a full one cannot do.
            if (!storage.isFull() || inbox.isEmpty()) return;
            if (term.acceptsWrites(raft) && inbox.contains(write -> !write.command.isImport))
                executor().space.onStorageFull();
            inbox.answerAll(STORAGE_FULL);
        } else if (term.acceptsWrites(raft) && !term.pausesForLearner() && !pace.isFilling(raft)
                && stages.appended.work() < NodeLimits.APPENDED_WORK_BYTES) {
            boolean onlyForwarded = parts.order().holdsBack(raft.term());
            if (executor().appendWrites(onlyForwarded)) pace.appended();
        }
    }

    /// Answers each [Command.StopProgram], and returns the other changes. A script on the loop has
    /// ended before this runs.
    private List<PendingWrite> stopScripts(List<PendingWrite> changes) {
        if (changes.isEmpty()) return changes;
        var others = new ArrayList<PendingWrite>();
        for (var write : changes) {
            if (write.command.change instanceof Command.StopProgram) {
                boolean hasStopped = executor != null
                        && executor.stopScript();
                write.answer(new Outcome.Applied(
                        hasStopped ? Result.Done.DONE : Result.Absent.ABSENT, storage.revision()));
            } else {
                others.add(write);
            }
        }
        return others;
    }

    boolean acceptsWrites() {
        return term.acceptsWrites(raft);
    }

    void onTick() {
        if (context.tablesAreTrusted() && !parts.machine().isBelowFloor()) {
            var housekeeping = executor().housekeeping;
            leases.endOverdue();
            housekeeping.onTick();
        }
    }

    /// Puts the writes that this leader has taken, but not appended, back into the inbox.
    void stepDown() {
        leases.steppedDown(raft);
        execution().putBack();
        term.end().forEach(inbox::add);
    }
}
