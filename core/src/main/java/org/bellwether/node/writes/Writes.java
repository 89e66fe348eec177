package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.log.Recovered;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.context.Platform;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.ClusterMonitor;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.membership.Leadership;
import org.bellwether.node.requests.Deadlines;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Event;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.transport.PeerMessage.Forward;
import org.bellwether.transport.PeerMessage.ForwardReply;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;

/// Handles writes from the caller to the outcome. They wait in the [Inbox] until the end of the loop turn. Then the
/// leader appends them ([AppendedWrites]), and other nodes forward them to the leader ([ForwardedWrites]).
public final class Writes {
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MOVE_RETRY = Duration.ofSeconds(1);
    private static final Outcome TABLES_FULL = new Outcome.Refused(new Refusal.StorageFull(
            "the leader's tables are full, on its disk or in memory; reads still work"));

    private final Limits limits;
    private final NodeId self;
    private final Duration electionTimeout;
    private final Loop loop;
    private final Deadlines deadlines;
    private final Machine machine;
    private final Storage storage;
    private final Transport transport;
    private final NodeContext context;
    private final ClusterMonitor cluster;
    private final Inbox inbox;
    private final LeaderOnlyWrites leaderOnly;
    private final AppendedWrites appended;
    private final ForwardedWrites forwarded;
    private final WriteOrder order;
    private final WorkEstimator estimator;
    private long lastBatchNanos;
    private boolean turnScheduled;
    private boolean moveRequested;

    public Writes(NodeSettings settings, Platform platform, LocalState state, Transport transport,
            WriteOrder order, NodeContext context, EventLog events, ClusterMonitor cluster) {
        this.limits = settings.limits();
        this.self = settings.self();
        this.electionTimeout = settings.cluster().electionTimeout();
        this.loop = platform.loop();
        this.deadlines = new Deadlines(loop, limits);
        this.machine = state.machine();
        this.storage = state.storage();
        this.transport = transport;
        this.context = context;
        this.cluster = cluster;
        this.inbox = new Inbox(limits);
        this.leaderOnly = new LeaderOnlyWrites(events);
        this.appended = new AppendedWrites(leaderOnly);
        this.order = order;
        this.estimator = new WorkEstimator(state, limits);
        this.forwarded = new ForwardedWrites(limits,
                platform.firstRequestId(), order, context::send);
    }

    /// Whether writes wait for the end of a turn, or for a leader.
    public boolean isWaiting() {
        return !inbox.isEmpty();
    }

    /// Whether a caller still waits for an outcome.
    boolean hasUnanswered() {
        return isWaiting() || appended.isWaiting() || forwarded.isWaiting();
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
        leaderOnly.recover(self, recovered);
    }

    /// Adds a write of a client of this node.
    public void add(Command command, Ack ack, long deadlineNanos, Consumer<? super Outcome> reply) {
        PendingWrite write;
        try {
            var known = machine.inCurrentRules(command);
            write = new PendingWrite(CommandCodec.encode(known), known, machine.calls(), ack, 0,
                    deadlineNanos, reply);
        } catch (IllegalArgumentException malformed) {
            reply.accept(notACommand(malformed));
            return;
        }
        inbox.add(write);
        context.scheduleTurn();
    }

    /// Receives writes from a node that considers this one the leader.
    public void received(NodeId from, Forward forward) {
        int millis = Math.clamp(forward.timeoutMillis(), 0, limits.timeoutMillisMax());
        long deadline = loop.nanoTime() + Duration.ofMillis(millis).toNanos();
        boolean isOutdated = isOutdated(forward);
        for (int i = 0; i < forward.commands().size(); i++) {
            int index = i;
            Consumer<Outcome> reply = outcome -> {
                forwarded.addReply(from, forward.id(), index, outcome);
                context.scheduleTurn();
            };
            if (isOutdated)
                reply.accept(new Outcome.NotLeader(null));
            else
                received(forward, forward.commands().get(i), deadline, reply);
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
    private void received(Forward forward, byte[] encoded, long deadline,
            Consumer<Outcome> reply) {
        try {
            var command = CommandCodec.decode(encoded, machine.calls());
            var refusal = refusal(command, forward.ack());
            if (refusal == null) {
                inbox.add(new PendingWrite(encoded, command, machine.calls(), forward.ack(),
                        forward.hops(),
                        deadline, reply));
            } else {
                reply.accept(new Outcome.Refused(refusal));
            }
        } catch (IllegalArgumentException malformed) {
            reply.accept(notACommand(malformed));
        }
    }

    private static Outcome notACommand(IllegalArgumentException why) {
        return new Outcome.Refused(new Refusal.Malformed("not a command: " + why.getMessage()));
    }

    /// Returns null if the command is valid.
    @Nullable
    public Refusal refusal(Command command, Ack ack) {
        var refusal = limits.check(command);
        return refusal == null ? ack.check(command) : refusal;
    }

    public void received(NodeId from, ForwardReply reply) {
        inbox.putBack(forwarded.received(from, reply));
        scheduleTurnIfWaiting();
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
        if (leading != null) leading.change(core, inbox.takeMembershipChanges());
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
                append(core, leading, reserve);
            }
        } else if (!core.leads() && leader != null && transport.isLinked(leader)
                && !order.holdsBack(core.term())) {
            forward(core, leader);
        }
    }

    /// Whether to wait for more writes. Each batch costs every node a sync, so the next one collects while another is on
    /// its way: until it is large enough, or until the wait would cost more than the sync.
    private boolean isBatchFilling() {
        if (!appended.isWaiting() || inbox.bytes() >= Limits.BATCH_BYTES) return false;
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

    /// @param reserve null if there is space for any write
    private void append(Raft core, LeaderTerm leading, @Nullable ReservedSpace reserve) {
        long last = core.last().index();
        estimator.forgetApplied(last);
        var turn = new AppendTurn(storage.roomBytes(), limits.entryBytesMax(), estimator,
                storage.appliedIndex() == last,
                appended.work());
        var stamp = leading.stamp();
        var programs = new ProgramTurn(machine, context.programRunner(), turn, stamp,
                reserve);
        var taken = order.holdsBack(core.term())
                ? inbox.takeForwardedWhile(programs::accepts)
                : inbox.takeWhile(programs::accepts);
        var writes = programs.finish();
        var refusal = turn.refusal();
        if (refusal == null) {
            writes = leading.admit(writes);
            append(core, stamp, writes);
        } else {
            PendingCall.answerAll(writes, new Outcome.Refused(refusal));
        }
        // No entry will be applied that starts the next turn.
        if (!taken.isEmpty() && (refusal != null || writes.isEmpty())) scheduleTurnIfWaiting();
    }

    private void append(Raft core, Stamp stamp, List<PendingWrite> writes) {
        if (writes.isEmpty()) return;
        lastBatchNanos = loop.nanoTime();
        var payloads = new ArrayList<byte[]>();
        var callers = new ArrayList<List<PendingWrite>>();
        for (int start = 0, end; start < writes.size(); start = end) {
            end = endOfEntry(writes, start);
            var group = writes.subList(start, end);
            var commands = new ArrayList<byte[]>(group.size());
            for (var write : group)
                commands.add(write.command);
            payloads.add(Payload.of(stamp, commands));
            callers.add(group);
        }
        // The callers come first: a sole voter with a fast disk may apply the entries before
        // `handle` returns.
        long index = core.last().index();
        for (var group : callers)
            appended.appended(new Position(core.term(), ++index), group);
        context.handle(new Event.Propose(payloads));
    }

    /// Returns the end of the entry that [AppendTurn] has planned.
    private static int endOfEntry(List<PendingWrite> writes, int start) {
        int end = start + 1;
        while (end < writes.size() && writes.get(end).entry == writes.get(start).entry)
            end++;
        return end;
    }

    private void forward(Raft core, NodeId leader) {
        var accepted = new ArrayList<PendingWrite>();
        for (var write : forwarded.takeFrom(inbox, core.membership().members().size())) {
            // The first release cannot read an upgrade.
            if (write.hops >= limits.forwardHopsMax() || write.change instanceof Command.Upgrade) {
                write.answer(new Outcome.NotLeader(core.membership().find(leader)));
            } else if (machine.isTooNewForLeader(write.version)) {
                write.answer(new Outcome.Refused(
                        Machine.needsNewerRules(write.version, machine.version())));
            } else {
                accepted.add(write);
            }
        }
        if (accepted.isEmpty()) return;
        forwarded.forward(core, accepted, loop.nanoTime());
        scheduleTurnIfWaiting();
    }

    /// Sends the outcomes of this turn to the nodes that forwarded the writes.
    public void sendReplies() {
        forwarded.sendReplies();
    }

    /// A membership is about to be appended as the next entry.
    public void membershipProposed(Raft core, PendingWrite caller) {
        appended.appended(new Position(core.term(), core.last().index() + 1), List.of(caller));
    }

    /// Called after each event that the core has handled.
    public void progressed(Raft core) {
        appended.progressed(core);
    }

    /// An entry of any kind was applied.
    public void applied(Position at) {
        leaderOnly.applied(at);
    }

    /// An entry with commands was applied.
    public void applied(Position at, List<Outcome> outcomes) {
        appended.applied(at, outcomes);
    }

    /// A membership was applied.
    public void applied(Position at, Function<? super PendingWrite, Outcome> outcome) {
        appended.applied(at, outcome);
    }

    /// A snapshot replaced the entries up to this position.
    public void snapshotInstalled(Position at) {
        leaderOnly.snapshotInstalled(at);
    }

    /// The tables turned out to be wrong, and with them the outcomes that they would give.
    public void abandonAppended() {
        appended.abandon("this node's tables are not the majority's");
    }

    /// @param ended the term in which this node led until now; null if it did not lead
    public void leaderChanged(Raft core, Leadership.Change change, @Nullable LeaderTerm ended) {
        if (ended != null) ended.end().forEach(inbox::add);
        inbox.refuseForwarded();
        if (change.handedOver()) {
            appended.handOver();
        } else if (change.lost()) {
            appended.abandon("this node lost leadership before a majority confirmed the write");
        }
        if (core.leads()) {
            appended.abandon("this node leads again, and the write was not confirmed before");
        }
        giveUpFormerLeaders(core);
    }

    public void linkClosed(NodeId peer) {
        forwarded.linkClosed(peer);
        scheduleTurnIfWaiting();
    }

    /// See [PendingCall#postpone].
    public void postpone(long nanos) {
        inbox.postpone(nanos);
        forwarded.postpone(nanos);
    }

    public void onHeartbeat(Raft core, long nowNanos) {
        if (inbox.hasOverdue(nowNanos)) inbox.expire(nowNanos, whyNotAccepted(core));
        appended.expire(nowNanos);
        forwarded.expire(nowNanos);
        giveUpFormerLeaders(core);
        if (core.leader() != null && !moveRequested) correctAddresses(core);
    }

    private Outcome whyNotAccepted(Raft core) {
        if (core.leads() && storage.isCongested()) {
            return storage.isFull()
                    ? TABLES_FULL
                    : new Outcome.Overloaded(Busy.FULL,
                            "the leader's tables are congested; reads still work");
        }
        return appended.work() >= Limits.APPENDED_WORK_BYTES
                ? new Outcome.Overloaded(Busy.FULL,
                        "the leader is still busy with earlier writes, many of large values")
                : new Outcome.Overloaded(Busy.NO_LEADER, "no leader accepted the write in time");
    }

    /// Asks the leader to correct the membership if this node was started with other addresses.
    private void correctAddresses(Raft core) {
        var move = cluster.addressChange(core);
        if (move == null) return;
        moveRequested = true;
        add(move, Ack.QUORUM, deadlines.nanosAfter(MOVE_TIMEOUT),
                _ -> loop.schedule(MOVE_RETRY, () -> moveRequested = false));
    }

    private void giveUpFormerLeaders(Raft core) {
        if (core.leader() == null || !forwarded.isWaiting()) return;
        forwarded.giveUpFormerLeaders(core.term(), cluster::silence,
                electionTimeout, loop.nanoTime());
        scheduleTurnIfWaiting();
    }

    public void close(String why) {
        inbox.answerAll(new Outcome.Overloaded(Busy.NOT_READY, why));
        appended.abandon(why);
        forwarded.abandonAll(why);
    }
}
