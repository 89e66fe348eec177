package org.bellwether.node.writes;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.fields.CommandCodec;
import org.bellwether.log.Recovered;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.leases.LeaseKeeper;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.Deadlines;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.RequestId;
import org.bellwether.node.requests.SentRequests;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.node.requests.UnknownOutcomes;
import org.bellwether.node.requests.Write;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;
import org.bellwether.transport.Addressee;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Forward;
import org.bellwether.transport.PeerMessage.ForwardReply;
import org.jspecify.annotations.Nullable;

/// The entrance of the write path. It passes each write to the current [WriteRole], and tells the
/// [WriteStages] what the log and the other nodes have decided. Used on the loop only.
///
/// The [package's description][org.bellwether.node.writes] explains why a write runs exactly once.
public final class Writes {
    private final WriteParts parts;
    private final NodeContext context;
    private final Machine machine;
    private final Deadlines deadlines;
    private final SentRequests sent;
    private final WriteStages stages;
    private final LeaseKeeper leases;
    private final MembershipRepair repair;
    private final LateForwards late;
    private WriteRole role;

    public Writes(WriteParts parts) {
        this.parts = parts;
        this.context = parts.context();
        this.machine = parts.machine();
        this.deadlines = new Deadlines(parts.loop(), parts.limits());
        this.sent = parts.sent();
        this.stages = new WriteStages(parts);
        var timeoutMax = Duration.ofMillis(parts.limits().timeoutMillisMax());
        this.leases = new LeaseKeeper(parts.settings().self(), context, machine, parts.safeguards(),
                (end, answered) -> addOwn(end, timeoutMax, answered));
        this.repair = new MembershipRepair(parts, this);
        this.late = new LateForwards(parts, this::addForwarded);
        this.role = new FollowerWrites(parts, stages);
    }

    /// Whether writes wait in the inbox, or a slow or large one is under way.
    public boolean isWaiting() {
        return !stages.inbox.isEmpty() || role.execution().state().isBusy();
    }

    /// Whether this leader has begun an entry of writes that is not applied yet.
    public boolean hasEntryUnderWay() {
        return role.execution().state().isBusy() || appendedEntries() > 0;
    }

    /// Whether this follower forwards no write until its earlier ones are decided.
    public boolean areHeldBack(long term) {
        return role instanceof FollowerWrites follower && follower.awaitsEarlierWrites(term);
    }

    /// Estimates the memory of the waiting and the executed writes.
    public long heapBytes() {
        return stages.inbox.encodedBytes() + stages.forwarded.unansweredBytes() + late.bytes()
                + stages.executedBytes() + role.execution().state().pieceBytes();
    }

    /// Recounts the totals behind [#heapBytes] and the back-pressure.
    public void checkInvariants() {
        stages.inbox.checkInvariants();
        stages.forwarded.checkInvariants(parts.checks());
        stages.appended.checkInvariants();
        stages.unchanged.checkInvariants();
        role.execution().checkInvariants();
    }

    /// See [Inbox#rejectLargest].
    public boolean rejectLargestWaiting(Outcome outcome) {
        return stages.inbox.rejectLargest(outcome);
    }

    /// Whether a caller still waits for an outcome.
    public boolean hasUnanswered() {
        return isWaiting() || stages.hasExecutedCallers() || !sent.isEmpty();
    }

    /// Returns the number of writes that wait for the end of a turn, or for a leader.
    public int waitingWrites() {
        return stages.inbox.size();
    }

    /// Returns the number of entries with writes of this leader that are not applied yet.
    public int appendedEntries() {
        return stages.appended.entryCount();
    }

    /// Returns the number of writes that this node has forwarded, and that are not decided yet.
    public int forwardedWrites() {
        return stages.forwarded.unansweredWrites();
    }

    public void start(Recovered recovered) {
        stages.leaderAcked.recover(parts.settings().self(), recovered);
    }

    // Arriving writes.

    /// Adds a write of a client of this node.
    public void add(Command command, Ack ack, long deadlineNanos, Consumer<? super Outcome> reply) {
        add(RequestId.Local.WRITE, Addressee.Unsent.UNSENT, command, ack, deadlineNanos, reply);
    }

    /// Adds the pop of a blocking call, which this node performs in this term or never.
    public void addAccepted(RequestId.BlockedPop id, long term, Command pop, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        add(id, parts.order().addresseeOfPop(term), pop, Ack.QUORUM, deadlineNanos, reply);
    }

    /// Adds a write that this node needs for itself, and runs `answered` after any outcome.
    public void addOwn(Command command, Duration timeout, Runnable answered) {
        add(command, Ack.QUORUM, deadlines.nanosAfter(timeout), _ -> answered.run());
    }

    private void add(RequestId id, Addressee addressee, Command command, Ack ack,
            long deadlineNanos, Consumer<? super Outcome> reply) {
        Write write;
        try {
            write = new Write(command, machine.calls());
        } catch (IllegalArgumentException malformed) {
            reply.accept(new Outcome.Refused(Write.notACommand(malformed)));
            return;
        }
        add(new PendingWrite(id, write, ack, addressee, deadlineNanos, reply));
    }

    void add(PendingWrite write) {
        role.enqueue(write);
        context.scheduleTurn();
    }

    /// Receives writes from a node that considers this one the leader.
    public void received(NodeId from, Forward forward) {
        if (isOutdated(forward))
            addForwarded(from, forward, _ -> true);
        else
            late.received(from, forward);
    }

    public void received(NodeId from, PeerMessage.LateForward question) {
        stages.forwarded.answer(from, question);
    }

    public void received(NodeId from, PeerMessage.WantedWrites answer) {
        late.received(from, answer);
    }

    private void addForwarded(NodeId from, Forward forward, IntPredicate isWanted) {
        int millis = Math.clamp(forward.timeoutMillis(), 0, parts.limits().timeoutMillisMax());
        long deadline = parts.loop().nanoTime() + Duration.ofMillis(millis).toNanos();
        boolean isOutdated = isOutdated(forward);
        role.execution().onForward(from, forward);
        for (int i = 0; i < forward.commands().size(); i++) {
            var id = new RequestId.Forwarded(from, forward.id(), i, forward.wantsReceipts());
            var reply = stages.replies.callerOf(id, forward,
                    Duration.ofMillis(millis));
            if (isOutdated) reply.accept(new Outcome.NotLeader(null));
            var command = isOutdated
                    ? null
                    : decode(forward.commands().get(i), forward.ack(), reply);
            if (command == null) continue;
            var write = new PendingWrite(id, command, forward.ack(), forward.addressee(), deadline,
                    reply);
            // It is dropped at its turn, so that earlier writes of its pipeline still run.
            write.isWithdrawn = !isWanted.test(i);
            role.enqueue(write);
        }
        context.scheduleTurn();
    }

    /// Whether the message is for the leader of a term in which this node does not lead. Its sender
    /// may have sent the same writes to the next leader, so they must not run here.
    private boolean isOutdated(Forward forward) {
        var raft = context.raft();
        return forward.addressee() instanceof Addressee.LeaderOfTerm addressee && (raft == null
                || !raft.leads() || !addressee.equals(Addressee.leaderOf(raft.term())));
    }

    /// Checks the command again, since a command that no node can apply must never reach the log.
    /// The executor decodes and checks a large one later, off the loop.
    private @Nullable Write decode(byte[] encoded, Ack ack, Consumer<Outcome> refused) {
        if (role.execution().isActive() && encoded.length > WriteExecutor.LOOP_COMMAND_BYTES_MAX
                && !CommandCodec.isScript(encoded))
            return Write.undecoded(encoded);
        Refusal refusal;
        try {
            var command = CommandCodec.decode(encoded, machine.calls());
            refusal = refusal(command, ack);
            if (refusal == null) return new Write(command, encoded, machine.calls());
        } catch (IllegalArgumentException malformed) {
            refusal = Write.notACommand(malformed);
        }
        refused.accept(new Outcome.Refused(refusal));
        return null;
    }

    /// Returns null if the command is valid.
    @Nullable
    public Refusal refusal(Command command, Ack ack) {
        // A leader of the last release could not decode it. Below the floor, all writes wait.
        var tooNew = machine.isBelowFloor()
                ? null
                : RulesVersion.refusalOf(command, machine.version());
        if (tooNew != null) return tooNew;
        var refusal = context.writeLimits().check(command);
        return refusal == null ? ack.check(command) : refusal;
    }

    // Other messages.

    public void received(NodeId from, ForwardReply reply) {
        sent.received(from, reply);
        scheduleTurnIfWaiting();
    }

    public void received(Raft raft, NodeId from, PeerMessage.FenceRequest fence) {
        if (role instanceof LeaderWrites leader && raft.term() == fence.term())
            leader.fence(from, fence);
    }

    public void received(NodeId from, PeerMessage.FenceReply reply) {
        sent.received(from, reply);
        scheduleTurnIfWaiting();
    }

    public void received(NodeId from, PeerMessage.ExecutionTimes times) {
        sent.received(from, times);
    }

    /// The writes are dropped at their turn, so that earlier ones of their pipelines still run.
    public void received(NodeId from, PeerMessage.Withdrawal withdrawal) {
        var indexes = new HashSet<>(withdrawal.indexes());
        stages.inbox.withdraw(write -> write.id instanceof RequestId.Forwarded id
                && id.forward() == withdrawal.id() && id.node().equals(from)
                && indexes.contains(id.index()));
    }

    public void received(PeerMessage.LeaseTimes times) {
        leases.received(times);
    }

    /// Later writes may have waited for the outcome of forwarded ones.
    private void scheduleTurnIfWaiting() {
        if (isWaiting()) context.scheduleTurn();
    }

    // The way into the log.

    /// Appends or forwards the waiting writes. Called at the end of a turn.
    public void dispatch(Raft raft) {
        if (!isWaiting() || !stages.clients.isSettling()) role.dispatch(raft);
    }

    /// See [Execution#inspect].
    public @Nullable CommandScope inspect(int database) {
        return role.execution().inspect(database);
    }

    /// See [LeaderWrites#appendMarker].
    public boolean appendMarker(byte[] marker) {
        return role instanceof LeaderWrites leader && leader.appendMarker(marker);
    }

    /// See [LeaderWrites#appendRemoval].
    public boolean appendRemoval(Stamp stamp, List<Bytes> rowKeys) {
        return role instanceof LeaderWrites leader && leader.appendRemoval(stamp, rowKeys);
    }

    /// Called before this leader hands leadership over.
    public void beforeTransfer() {
        role.execution().beforeTransfer();
    }

    /// Returns a number for the write that this leader must execute next; 0 if it has none, or is
    /// working on one.
    public long blockedWrite() {
        if (!(role instanceof LeaderWrites)) return 0;
        var running = role.execution().state().writes();
        if (running.isEmpty()) return stages.inbox.firstArrival();
        return parts.storage().isCongested() ? running.getFirst().arrival : 0;
    }

    /// Applies a committed entry of this leader by its *layer*, which holds the changes that
    /// its writes made when they were executed.
    ///
    /// @return false if the entry must be applied from its payload
    public boolean commitLayer(long index) {
        return role.execution().commitLayer(index);
    }

    /// Sends the outcomes of this turn to the nodes that forwarded the writes.
    public void sendReplies() {
        stages.replies.send();
    }

    /// Lets a caller wait for the membership that is appended next.
    public void membershipProposed(Raft raft, PendingWrite caller) {
        stages.appended.addNext(raft, List.of(caller), List.of(), 0);
    }

    // Decisions of the log.

    /// Called after each event that Raft has handled.
    public void progressed(Raft raft) {
        stages.appended.progressed(raft);
        leases.progressed(raft);
    }

    /// Called last for each applied entry. Its term and its receipts decide the writes in doubt.
    public void applied(Entry entry) {
        var at = entry.position();
        stages.leaderAcked.applied(at);
        stages.unchanged.applied(at);
        stages.appended.reachedTerm(at.term());
        sent.applied(at,
                entry.kind() == Entry.Kind.COMMANDS
                        ? MutationPayload.receipts(entry.payload())
                        : null,
                machine);
        scheduleTurnIfWaiting();
    }

    /// Answers the callers of an applied entry with commands or mutations.
    public void answerWrites(Position at, List<Outcome> outcomes) {
        role.execution().applied(at.index());
        stages.unchanged.applying(at);
        stages.appended.answerWrites(at, outcomes);
    }

    /// Answers the caller of an applied membership.
    public void answerMembership(Position at, Function<? super PendingWrite, Outcome> outcome) {
        stages.appended.answerMembership(at, outcome);
    }

    /// Called when a snapshot has replaced the entries up to this position.
    public void snapshotInstalled(Position at) {
        stages.leaderAcked.snapshotInstalled(at);
        dropLayers();
        stages.appended.snapshotInstalled(at);
        parts.safeguards().snapshotInstalled(sent);
        scheduleTurnIfWaiting();
    }

    private void dropLayers() {
        role.execution().dropLayers();
        stages.unchanged.abandon();
    }

    /// Called when this node's data has proved wrong, and with it the outcomes that wait here.
    public void abandonAppended() {
        dropLayers();
        stages.appended.abandon(UnknownOutcomes.Cause.SNAPSHOT,
                "this node's data differs from that of the other nodes; use another node");
    }

    // Failures and time.

    /// Changes the role, because the term or the known leader has changed.
    ///
    /// @param term null unless this node leads from now on
    public void leaderChanged(Raft raft, @Nullable LeaderTerm term) {
        var former = role;
        parts.checks().expect(term == null || former instanceof FollowerWrites,
                "a leader began a term without stepping down");
        role = term == null
                ? new FollowerWrites(parts, stages)
                : new LeaderWrites(parts, stages, leases, raft, term);
        if (former instanceof LeaderWrites leader) leader.stepDown();
        stages.inbox.refuseBoundToTerm();
        late.releaseAll();
        stages.appended.leaderChanged(raft);
        stages.replies.forgetFailedPipelines();
        giveUpFormerLeaders(raft);
    }

    public void linkClosed(NodeId peer) {
        sent.linkClosed(peer);
        scheduleTurnIfWaiting();
    }

    /// See [SentRequests#linkReplaced].
    public void linkReplaced(NodeId peer) {
        sent.linkReplaced(peer);
    }

    public void onTick(Raft raft) {
        leases.onTick(raft, () -> role instanceof LeaderWrites leader && leader.acceptsWrites());
        if (role instanceof LeaderWrites leader) leader.onTick();
    }

    /// Returns whether writes or leases wait for a timer.
    public boolean needsTicks() {
        return hasUnanswered() || leases.hasTimers();
    }

    /// Answers the writes whose time is over.
    public void expire(Raft raft, TimeoutCheck now) {
        if (stages.inbox.hasOverdue(now)) stages.inbox.expire(now, whyNotAccepted(raft));
        role.execution().expire(now);
        stages.appended.expire(now);
        stages.unchanged.expire(now);
        sent.withdrawOverdue(now, context::send);
        sent.expireForwards(now);
    }

    public void onHeartbeat(Raft raft) {
        role.execution().onHeartbeat();
        late.onHeartbeat();
        sent.requestFence(raft.term(), context::send);
        sent.withdrawCancelled(context::send);
        giveUpFormerLeaders(raft);
        repair.onHeartbeat(raft);
    }

    private Outcome whyNotAccepted(Raft raft) {
        if (raft.leads() && parts.storage().isCongested()) {
            return parts.storage().isFull()
                    ? LeaderWrites.STORAGE_FULL
                    : new Outcome.Overloaded(Busy.FULL,
                            "the leader's storage is congested; reads still work");
        }
        var leader = raft.leader();
        if (leader == null)
            return new Outcome.Overloaded(Busy.NO_LEADER, "no leader accepted the write in time");
        boolean isReached = raft.leads()
                || (parts.transport().isLinked(leader) && !areHeldBack(raft.term()));
        return isReached
                ? new Outcome.Overloaded(Busy.FULL, "the leader is still busy with earlier writes")
                : new Outcome.Overloaded(Busy.NO_LEADER,
                        "this node could not reach the leader in time");
    }

    private void giveUpFormerLeaders(Raft raft) {
        if (raft.leader() == null || sent.isEmpty()) return;
        sent.giveUpFormerLeaders(raft.term(), parts.cluster()::silence, parts.loop().nanoTime());
        scheduleTurnIfWaiting();
    }

    public void close(String why) {
        role.execution().putBack();
        role = new FollowerWrites(parts, stages);
        stages.unchanged.abandon();
        stages.inbox.answerAll(new Outcome.Overloaded(Busy.NOT_READY, why));
        sent.close(why);
        stages.appended.abandon(UnknownOutcomes.Cause.SHUTDOWN, why);
    }
}
