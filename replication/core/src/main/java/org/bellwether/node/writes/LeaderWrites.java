package org.bellwether.node.writes;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.leases.LeaseKeeper;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Raft;
import org.bellwether.request.RequestDescription;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.Storage;
import org.bellwether.transport.PeerMessage;

/// Decides when a leader turns the waiting writes into entries. It lives for one term.
///
/// The term begins with the legacy [EntryMaker]. A [WriteExecutor] replaces it before the first
/// entry under version 5 or later, which is the very first one unless the cluster is being
/// upgraded.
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
    private EntryMaker maker;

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
        this.maker = parts.legacy().entryMaker(new LegacyWrites.LeaderParts(parts.state(),
                parts.limits(), context, raft, inbox, stages.appended, parts.safeguards()), term);
    }

    /// Returns the maker for the rules in effect.
    EntryMaker entryMaker() {
        if (!execution().isActive() && parts.machine().version() >= RulesVersion.V5) {
            var timers = leases.startTimers(parts.loop()::nanoTime, parts.platform().wallMillis());
            maker = new WriteExecutor(parts, stages, timers, raft, term);
        }
        return maker;
    }

    @Override
    public Execution execution() {
        return maker instanceof WriteExecutor executor ? executor : Execution.NONE;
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
        // Until a new cluster has its rules, it would refuse scripts and users as too new.
        if (!term.isUpgradeUrgent()) term.change(raft, stopScripts(inbox.takeChanges()));
        if (maker instanceof WriteExecutor executor && executor.state().isBusy()) {
            executor.proceed();
        } else if (!inbox.isEmpty() && raft.acceptsProposals()) {
            appendBatch();
        }
    }

    private void appendBatch() {
        boolean hasRoom = context.logHasRoom() && storage.hasRoom();
        if (!hasRoom && parts.cluster().expectsSuccessor(raft)) return;
        var reserve = hasRoom ? null : new ReservedSpace(context);
        if (reserve != null) {
            reserve.filter(inbox, write -> maker instanceof WriteExecutor executor
                    && executor.space.jobs.mayConcern(write));
        }
        if (storage.isCongested()) {
            // The writes wait until the storage has caught up, which a full one cannot do.
            if (!storage.isFull() || inbox.isEmpty()) return;
            parts.onWorkerRefused().run();
            inbox.answerAll(STORAGE_FULL);
        } else if (term.acceptsWrites(raft) && !term.pausesForLearner() && !pace.isFilling(raft)
                && stages.appended.work() < Limits.APPENDED_WORK_BYTES) {
            boolean onlyForwarded = parts.order().holdsBack(raft.term());
            if (entryMaker().appendWrites(onlyForwarded, reserve)) pace.appended();
        }
    }

    /// Answers each [Command.StopProgram], and returns the other changes. A script on the loop has
    /// ended before this runs.
    private List<PendingWrite> stopScripts(List<PendingWrite> changes) {
        if (changes.isEmpty()) return changes;
        var others = new ArrayList<PendingWrite>();
        for (var write : changes) {
            if (write.command.change instanceof Command.StopProgram) {
                boolean hasStopped = maker instanceof WriteExecutor executor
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
        if (context.tablesAreTrusted() && entryMaker() instanceof WriteExecutor executor) {
            leases.endOverdue();
            executor.housekeeping.onTick();
        }
    }

    /// Puts the writes that this leader has taken, but not appended, back into the inbox.
    void stepDown() {
        leases.steppedDown(raft);
        execution().putBack();
        term.end().forEach(inbox::add);
    }
}
