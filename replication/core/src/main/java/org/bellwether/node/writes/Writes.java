package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.log.Recovered;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MutationPayload;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.config.Slicing;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.context.Platform;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.ClusterMonitor;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.queues.QueueMonitor;
import org.bellwether.node.requests.AppendedEntry;
import org.bellwether.node.requests.Deadlines;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.RequestId;
import org.bellwether.node.requests.SentRequests;
import org.bellwether.node.requests.UnknownOutcomes;
import org.bellwether.node.requests.Write;
import org.bellwether.node.state.Eviction;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.request.RequestDescription;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.Storage;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Forward;
import org.bellwether.transport.PeerMessage.ForwardReply;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;

/// Handles writes from the caller to the outcome (ADR 30).
///
/// 1. Each becomes a [PendingWrite], and waits in the [Inbox] until the end of the loop's turn.
/// 2. The leader executes and appends it ([WriteExecutor]). Other nodes forward it to the leader
///    ([ForwardedWrites]).
/// 3. Its caller waits until the entry is applied ([AppendedWrites]), or until the leader or the log
///    answers ([SentRequests]). A write that turns out never to have run returns to step 1 (ADR 31).
public final class Writes {
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MOVE_RETRY = Duration.ofSeconds(1);
    private static final Outcome TABLES_FULL = new Outcome.Refused(new Refusal.StorageFull(
            "the leader's storage is full, on its disk or in memory; reads still work"));

    private final Limits limits;
    private final NodeId self;
    private final Loop loop;
    private final Deadlines deadlines;
    private final Machine machine;
    private final Storage storage;
    private final Transport transport;
    private final NodeContext context;
    private final ClusterMonitor cluster;
    private final Inbox inbox;
    private final LeaderAckedWrites leaderAcked;
    private final AppendedWrites appended;
    private final ForwardedWrites forwarded;
    private final WriteOrder order;
    private final UnchangedWrites unchanged;
    private final LeaderReads reads;
    private final SentRequests sent;
    private final FencedRequests fenced = new FencedRequests();
    private final ForwardReplies replies;
    private final LeaseHandover leaseHandover;
    private final LegacyWrites legacy;
    private final LegacyWrites.LeaderParts legacyParts;
    private final WriteExecutor.Parts executorParts;
    /// Null unless this node leads.
    private @Nullable EntryMaker maker;
    /// The `maker`, unless it follows legacy rules.
    private @Nullable WriteExecutor executor;
    private long lastBatchNanos;
    private boolean turnScheduled;
    private boolean moveRequested;

    public Writes(NodeSettings settings, Platform platform, LocalState state, Transport transport,
            WriteOrder order, NodeContext context, EventLog events, ClusterMonitor cluster,
            Slicing slicing, LeaderReads reads, WriteSafeguards safeguards,
            SentRequests sent, UnknownOutcomes unknown, LegacyWrites legacy, Eviction eviction,
            QueueMonitor queues) {
        this.limits = settings.limits();
        this.self = settings.self();
        this.loop = platform.loop();
        this.deadlines = new Deadlines(loop, limits);
        this.machine = state.machine();
        this.storage = state.storage();
        this.transport = transport;
        this.context = context;
        this.cluster = cluster;
        this.inbox = new Inbox(limits);
        this.leaderAcked = new LeaderAckedWrites(events);
        this.appended = new AppendedWrites(inbox, unknown, leaderAcked);
        this.order = order;
        this.reads = reads;
        this.unchanged = new UnchangedWrites(context, storage, reads, safeguards, inbox);
        this.sent = sent;
        this.replies = new ForwardReplies(context);
        this.legacy = legacy;
        this.legacyParts = new LegacyWrites.LeaderParts(state, limits, context, inbox, appended,
                safeguards);
        this.executorParts = new WriteExecutor.Parts(settings, slicing, loop, state, context, inbox,
                appended, unchanged, replies, safeguards, eviction, queues, platform.wallMillis());
        this.leaseHandover = new LeaseHandover(self, context);
        machine.onLease(id -> {
            if (executor != null) executor.leases().changed(id);
        });
        this.forwarded = new ForwardedWrites(limits, inbox, order, sent, context::send);
    }

    /// Whether writes wait for the end of a turn, or for a leader.
    public boolean isWaiting() {
        return !inbox.isEmpty() || executor != null && executor.isBusy();
    }

    /// Estimates the memory of the waiting and the executed writes.
    public long heapBytes() {
        return inbox.encodedBytes() + forwarded.unansweredBytes() + appended.work()
                + unchanged.bytes()
                + (executor == null ? 0 : executor.pieceBytes());
    }

    /// See [Inbox#rejectLargest].
    public boolean rejectLargestWaiting(Outcome outcome) {
        return inbox.rejectLargest(outcome);
    }

    /// Whether a caller still waits for an outcome.
    boolean hasUnanswered() {
        return isWaiting() || appended.hasCallers() || unchanged.hasCallers() || !sent.isEmpty();
    }

    /// Returns the number of writes that wait for the end of a turn, or for a leader.
    public int waitingWrites() {
        return inbox.size();
    }

    /// Returns the number of entries with writes of this leader that are not applied yet.
    public int appendedEntries() {
        return appended.entryCount();
    }

    /// Returns the number of writes that the leader has received from this node and not answered.
    public int forwardedWrites() {
        return forwarded.unansweredWrites();
    }

    public void start(Recovered recovered) {
        leaderAcked.recover(self, recovered);
    }

    /// Adds a write of a client of this node.
    public void add(Command command, Ack ack, long deadlineNanos, Consumer<? super Outcome> reply) {
        add(RequestId.Local.WRITE, 0, command, ack, deadlineNanos, reply);
    }

    /// Adds the pop of a blocking call, which this node performs in this term or never.
    public void addClaimed(RequestId.BlockedPop id, long term, Command pop, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        add(id, order.hopsOfClaim(term), pop, Ack.QUORUM, deadlineNanos, reply);
    }

    private void add(RequestId id, int hops, Command command, Ack ack, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        Write write;
        try {
            write = new Write(legacy.inCurrentRules(command, machine), machine.calls());
        } catch (IllegalArgumentException malformed) {
            reply.accept(notACommand(malformed));
            return;
        }
        add(new PendingWrite(id, write, ack, hops, deadlineNanos, reply));
    }

    void add(PendingWrite write) {
        enqueue(write);
        context.scheduleTurn();
    }

    /// The leader reads the rows of a write from a slow disk while the write waits for its turn.
    private void enqueue(PendingWrite write) {
        if (fenced.contains(write)) {
            write.answer(Inbox.LOST_WITH_LEADERSHIP);
            return;
        }
        inbox.add(write);
        var command = write.command.ifSmall();
        if (executor != null && command instanceof LeaseEdit.Renew renewal)
            executor.leases().arrived(write, renewal);
        if (executor == null || !storage.isSlow() || command == null || write.isAnswered()) return;
        var parts = RequestDescription.of(command).parts();
        // The caller is a front end, which must not get the failure of a read.
        context.guard(() -> {
            if (machine.missingRows(parts).isEmpty()) return;
            write.isLoading = true;
            reads.load(parts, () -> {
                write.isLoading = false;
                context.scheduleTurn();
            });
        });
    }

    /// Receives writes from a node that considers this one the leader.
    public void received(NodeId from, Forward forward) {
        int millis = Math.clamp(forward.timeoutMillis(), 0, limits.timeoutMillisMax());
        long deadline = loop.nanoTime() + Duration.ofMillis(millis).toNanos();
        boolean isOutdated = isOutdated(forward);
        if (executor != null && forward.wantsReceipts())
            executor.receipts().dropAnswered(from, forward);
        // The sender answers impatient callers itself. With `Ack.ALL`, they need a reply in time.
        long patienceNanos = forward.ack() == Ack.ALL
                ? 0
                : deadlines.patienceNanos(Duration.ofMillis(millis));
        for (int i = 0; i < forward.commands().size(); i++) {
            var id = new RequestId.Forwarded(from, forward.id(), i, forward.wantsReceipts());
            var reply = replies.callerOf(id, patienceNanos);
            if (isOutdated)
                reply.accept(new Outcome.NotLeader(null));
            else
                addForwarded(id, forward, deadline, reply);
        }
        context.scheduleTurn();
    }

    /// Whether this message is for the leader of another term: it waited in a socket, for example, while this node was
    /// paused. Its sender may have sent later writes to the next leader.
    private boolean isOutdated(Forward forward) {
        var core = context.core();
        return Forward.nameTerm(forward.hops()) && (core == null || !core.leads()
                || forward.hops() != Forward.hopsIn(core.term()));
    }

    /// Checks the command again, since a command that no node can apply must never reach the log.
    private void addForwarded(RequestId.Forwarded id, Forward forward, long deadline,
            Consumer<Outcome> reply) {
        var encoded = forward.commands().get(id.index());
        if (executor != null && encoded.length > WriteExecutor.LOOP_COMMAND_BYTES_MAX
                && !CommandCodec.isProgram(encoded)) {
            enqueue(new PendingWrite(id, Write.undecoded(encoded), forward.ack(), forward.hops(),
                    deadline, reply));
            return;
        }
        try {
            var command = CommandCodec.decode(encoded, machine.calls());
            var refusal = refusal(command, forward.ack());
            if (refusal == null) {
                enqueue(new PendingWrite(id, new Write(command, encoded, machine.calls()),
                        forward.ack(),
                        forward.hops(),
                        deadline, reply));
            } else {
                reply.accept(new Outcome.Refused(refusal));
            }
        } catch (IllegalArgumentException malformed) {
            reply.accept(notACommand(malformed));
        }
    }

    boolean allowsUploads() {
        return legacy.allowsUploads(machine);
    }

    private static Outcome notACommand(IllegalArgumentException why) {
        return new Outcome.Refused(Write.notACommand(why));
    }

    /// Returns null if the command is valid.
    @Nullable
    public Refusal refusal(Command command, Ack ack) {
        var refusal = context.writeLimits().check(command);
        return refusal == null ? ack.check(command) : refusal;
    }

    public void received(NodeId from, ForwardReply reply) {
        sent.received(from, reply);
        scheduleTurnIfWaiting();
    }

    /// Confirms the fence once the covered writes that are here already have run. Their node asks
    /// again until then.
    public void received(Raft core, NodeId from, PeerMessage.FenceRequest fence) {
        if (!core.leads() || core.term() != fence.term()) return;
        fenced.add(from, fence);
        if (inbox.contains(fenced::contains)
                || executor != null && executor.busyWrites().stream().anyMatch(fenced::contains))
            return;
        context.send(from, new PeerMessage.FenceReply(fence.lastId(),
                executorParts.safeguards().endOfFence(core)));
    }

    public void received(NodeId from, PeerMessage.FenceReply reply) {
        sent.received(from, reply);
        scheduleTurnIfWaiting();
    }

    public void received(PeerMessage.LeaseTimes times) {
        if (executorParts.safeguards().inheritsLeaseTimes()) leaseHandover.received(times);
    }

    /// Later writes may have waited for the outcome of forwarded ones.
    private void scheduleTurnIfWaiting() {
        if (isWaiting()) context.scheduleTurn();
    }

    /// Called at the end of a turn. Appends the waiting writes if this node leads, or forwards them to the leader.
    /// Without a leader they stay until their deadline.
    ///
    /// @param leading null if this node does not lead
    public void dispatch(Raft core, @Nullable LeaderTerm leading) {
        // This leader is about to hand over to a node with correct tables.
        if (core.leads() && !context.tablesAreTrusted()) return;
        if (leading != null) leading.change(core, stopPrograms(inbox.takeMembershipChanges()));
        if (executor != null && executor.isBusy()) {
            executor.proceed(core);
            return;
        }
        if (inbox.isEmpty()) return;
        var leader = core.leader();
        if (leading != null && core.acceptsProposals()) {
            boolean hasRoom = context.logHasRoom() && storage.hasRoom();
            var reserve = hasRoom ? null : new ReservedSpace(context);
            if (reserve != null) reserve.filter(inbox);
            if (storage.isCongested()) {
                // Congestion ends when the storage has caught up, so the writes wait. A full disk stays full.
                if (storage.isFull()) {
                    inbox.answerAll(TABLES_FULL);
                }
            } else if (leading.acceptsWrites(core) && !isBatchFilling()
                    && appended.work() < Limits.APPENDED_WORK_BYTES) {
                boolean onlyForwarded = order.holdsBack(core.term());
                if (entryMaker(core, leading).appendWrites(core, onlyForwarded, reserve))
                    lastBatchNanos = loop.nanoTime();
            }
        } else if (!core.leads() && leader != null && transport.isLinked(leader)
                && !order.holdsBack(core.term()) && !(isInDoubt() && order.holdsBackInDoubt())) {
            forward(core, leader);
        }
    }

    /// Whether writes of this replica may have to run again, before those in the inbox.
    private boolean isInDoubt() {
        return sent.hasFencedForwards() || appended.hasCallers() || unchanged.hasCallers();
    }

    /// Whether to wait for more writes. Each batch costs every node a sync, so the next one collects while another is on
    /// its way: until it is large enough, or until the wait would cost more than the sync.
    private boolean isBatchFilling() {
        if (appended.entryCount() == 0 || inbox.bytes() >= Limits.BATCH_BYTES) return false;
        long left = lastBatchNanos + Limits.BATCH_WAIT.toNanos() - loop.nanoTime();
        if (left <= 0) return false;
        if (!turnScheduled) {
            turnScheduled = true;
            loop.schedule(Duration.ofNanos(left), () -> {
                turnScheduled = false;
                context.scheduleTurn();
            });
        }
        return true;
    }

    /// Returns the maker for the rules in effect, which an upgrade changes within a term.
    public EntryMaker entryMaker(Raft core, LeaderTerm leading) {
        if (executor == null && machine.version() >= RulesVersion.V5) {
            executor = new WriteExecutor(executorParts, core, leading);
            maker = executor;
        }
        if (maker == null) maker = legacy.entryMaker(legacyParts, leading);
        return maker;
    }

    /// Called before this leader hands leadership over.
    public void beforeTransfer(Raft core) {
        if (executor != null) executor.beforeTransfer(core);
    }

    /// Answers each [Command.StopProgram], and returns the other changes. A program on the loop has
    /// ended before this runs.
    private List<PendingWrite> stopPrograms(List<PendingWrite> changes) {
        if (changes.isEmpty()) return changes;
        var others = new ArrayList<PendingWrite>();
        for (var write : changes) {
            if (write.command.change instanceof Command.StopProgram) {
                boolean hasStopped = executor != null && executor.stopProgram();
                write.answer(new Outcome.Applied(
                        hasStopped ? Result.Done.DONE : Result.Absent.ABSENT, storage.revision()));
            } else {
                others.add(write);
            }
        }
        return others;
    }

    /// Returns for how long this leader has executed writes since the last call.
    public long takeBusyNanos() {
        return executor == null ? 0 : executor.takeBusyNanos();
    }

    /// Applies a committed entry of this leader by its layer.
    ///
    /// @return false if the entry must be applied from its payload
    public boolean commitLayer(long index) {
        return executor != null && executor.commitLayer(index);
    }

    private void forward(Raft core, NodeId leader) {
        var accepted = new ArrayList<PendingWrite>();
        var taken = new ArrayList<>(inbox.takeStops());
        taken.addAll(forwarded.take(core.membership().members().size()));
        for (var write : taken) {
            if (write.dropIfUnwanted(loop)) continue;
            var tooNew = legacy.refusalToForward(write.command, machine);
            // The first release cannot read an upgrade.
            if (write.hops >= limits.forwardHopsMax()
                    || write.command.change instanceof Command.Upgrade) {
                write.answer(new Outcome.NotLeader(core.membership().find(leader)));
            } else if (tooNew != null) {
                write.answer(new Outcome.Refused(tooNew));
            } else {
                accepted.add(write);
            }
        }
        forwarded.forward(core, accepted, loop.nanoTime(), machine.version() >= RulesVersion.V6);
        if (!taken.isEmpty()) scheduleTurnIfWaiting();
    }

    /// Sends the outcomes of this turn to the nodes that forwarded the writes.
    public void sendReplies() {
        replies.send();
    }

    /// A membership is about to be appended as the next entry.
    public void membershipProposed(Raft core, PendingWrite caller) {
        appended.add(new AppendedEntry(new Position(core.term(), core.last().index() + 1),
                List.of(caller), List.of(), 0));
    }

    /// Called after each event that the core has handled.
    public void progressed(Raft core) {
        appended.progressed(core);
        leaseHandover.progressed(core);
    }

    /// An entry of any kind was applied.
    public void applied(Entry entry) {
        var at = entry.position();
        leaderAcked.applied(at);
        unchanged.applied(at);
        appended.reachedTerm(at.term());
        sent.applied(at,
                entry.kind() == Entry.Kind.COMMANDS
                        ? MutationPayload.receipts(entry.payload())
                        : null);
        scheduleTurnIfWaiting();
    }

    /// An entry with commands was applied.
    public void applied(Position at, List<Outcome> outcomes) {
        var core = context.core();
        if (executor != null && core != null) executor.applied(core, at.index());
        unchanged.applying(at);
        appended.applied(at, outcomes);
    }

    /// A membership was applied.
    public void applied(Position at, Function<? super PendingWrite, Outcome> outcome) {
        appended.applied(at, outcome);
    }

    /// A snapshot replaced the entries up to this position.
    public void snapshotInstalled(Position at) {
        leaderAcked.snapshotInstalled(at);
        dropLayers();
        appended.snapshotInstalled(at);
        executorParts.safeguards().snapshotInstalled(sent);
        scheduleTurnIfWaiting();
    }

    private void dropLayers() {
        var core = context.core();
        if (executor != null && core != null) executor.dropLayers(core);
        unchanged.abandon();
    }

    /// The tables turned out to be wrong, and with them the outcomes that they would give.
    public void abandonAppended() {
        dropLayers();
        appended.abandon(UnknownOutcomes.Cause.SNAPSHOT,
                "this node's data is not the majority's");
    }

    /// @param ended the term in which this node led until now; null if it did not lead
    public void leaderChanged(Raft core, @Nullable LeaderTerm ended) {
        if (executor != null && machine.version() >= RulesVersion.V6 && context.tablesAreTrusted())
            leaseHandover.steppedDown(core, executor.leases());
        dropEntryMaker();
        fenced.clear();
        if (ended != null) ended.end().forEach(inbox::add);
        inbox.refuseForwarded();
        appended.leaderChanged(core);
        giveUpFormerLeaders(core);
    }

    /// The layers end with the term. Outcomes that wait for their entries stay.
    private void dropEntryMaker() {
        if (executor != null) executor.putBack();
        executor = null;
        maker = null;
    }

    public void linkClosed(NodeId peer) {
        sent.linkClosed(peer);
        scheduleTurnIfWaiting();
    }

    /// See [SentRequests#linkReplaced].
    public void linkReplaced(NodeId peer) {
        sent.linkReplaced(peer);
    }

    /// See [PendingCall#postpone].
    public void postpone(long nanos) {
        inbox.postpone(nanos);
        if (executor != null) PendingCall.postpone(executor.busyWrites(), nanos);
        unchanged.postpone(nanos);
        appended.postpone(nanos);
        sent.postpone(nanos);
    }

    /// Ends the leases whose time is over.
    ///
    /// @param leading null if this node does not lead
    public void onTick(Raft core, @Nullable LeaderTerm leading) {
        leaseHandover.onTick(core,
                executor != null && leading != null && leading.acceptsWrites(core)
                        ? executor.leases()
                        : null);
        if (leading == null || !context.tablesAreTrusted()) return;
        if (!(entryMaker(core, leading) instanceof WriteExecutor executing)) return;
        executing.leases().onTick((end, answered) -> add(end, Ack.QUORUM,
                deadlines.nanosAfter(Duration.ofMillis(limits.timeoutMillisMax())),
                _ -> answered.run()));
        executing.onTick(core);
    }

    /// Answers the writes whose time is over.
    public void expire(Raft core, long nowNanos) {
        if (inbox.hasOverdue(nowNanos)) inbox.expire(nowNanos, whyNotAccepted(core));
        if (executor != null) executor.expire(nowNanos);
        appended.expire(nowNanos);
        unchanged.expire(nowNanos);
        sent.expireForwards(nowNanos);
    }

    public void onHeartbeat(Raft core) {
        if (executor != null && context.tablesAreTrusted()) executor.onHeartbeat(core);
        sent.requestFence(core.term(), context::send);
        giveUpFormerLeaders(core);
        if (core.leader() != null && !moveRequested) correctMembership(core);
    }

    private Outcome whyNotAccepted(Raft core) {
        if (core.leads() && storage.isCongested()) {
            return storage.isFull()
                    ? TABLES_FULL
                    : new Outcome.Overloaded(Busy.FULL,
                            "the leader's storage is congested; reads still work");
        }
        boolean followsLarge = core.leader() != null
                && forwarded.unansweredBytes() > limits.entryBytesMax();
        return appended.work() >= Limits.APPENDED_WORK_BYTES || executor != null && core.leads()
                || followsLarge
                        ? new Outcome.Overloaded(Busy.FULL,
                                "the leader is still busy with earlier writes")
                        : new Outcome.Overloaded(Busy.NO_LEADER,
                                "no leader accepted the write in time");
    }

    /// Asks the leader to correct the membership if this node was started with other options.
    private void correctMembership(Raft core) {
        var move = cluster.correction(core);
        if (move == null) return;
        moveRequested = true;
        add(move, Ack.QUORUM, deadlines.nanosAfter(MOVE_TIMEOUT),
                _ -> loop.schedule(MOVE_RETRY, () -> moveRequested = false));
    }

    private void giveUpFormerLeaders(Raft core) {
        if (core.leader() == null || sent.isEmpty()) return;
        sent.giveUpFormerLeaders(core.term(), cluster::silence, loop.nanoTime());
        scheduleTurnIfWaiting();
    }

    public void close(String why) {
        dropEntryMaker();
        unchanged.abandon();
        inbox.answerAll(new Outcome.Overloaded(Busy.NOT_READY, why));
        sent.close(why);
        appended.abandon(UnknownOutcomes.Cause.SHUTDOWN, why);
    }
}
