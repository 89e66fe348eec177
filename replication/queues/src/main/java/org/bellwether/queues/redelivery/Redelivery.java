package org.bellwether.queues.redelivery;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Step;
import org.bellwether.api.StoreCall;
import org.bellwether.contract.KeySelection;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.PopTracker;
import org.bellwether.contract.ReplySocket;
import org.bellwether.fields.PopId;
import org.bellwether.jobs.JobLibraries;
import org.bellwether.jobs.PopForm;
import org.bellwether.jobs.QueueRole;
import org.bellwether.jobs.RedeliveryScope;
import org.bellwether.machine.Machine;
import org.bellwether.machine.call.PopRelease;
import org.bellwether.machine.rows.KeptTotals;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.queues.redelivery.PopDelivery.State;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows the pops of this node's clients from queues with redelivery (ADR 32). Used on the loop only.
///
/// It moves each [PopDelivery] through its states, and writes the confirmations. The
/// [package's description][org.bellwether.queues.redelivery] has the argument.
public final class Redelivery implements PopTracker {
    private static final Logger log = LoggerFactory.getLogger(Redelivery.class);
    static final long CONFIRM_NANOS = Duration.ofSeconds(3).toNanos();
    /// Before the quorum ends, a worker has this long to record its last job.
    private static final long LAST_CONFIRM_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long DOUBT_NANOS = Duration.ofSeconds(30).toNanos();
    /// Heartbeats are rare on a node that lacks CPU time, but its pops fall due on time.
    private static final long OBSERVE_NANOS_MAX = Duration.ofMillis(250).toNanos();
    /// Confirmations collect for this long, because they may need an entry of their own.
    private static final long BATCH_NANOS = Duration.ofMillis(20).toNanos();
    private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int BATCHES_IN_FLIGHT_MAX = 8;
    private static final int CAUSES_MAX = 16_384;

    private final RedeliveryParts parts;
    private final FailureWatch failures;
    private final PlannedStops stops;
    private final OrphanSweep sweep;
    private final ReturnReports reports;
    private final JobRecords records;
    private final LateReturns lateReturns;
    private final RefusedRanges refusals;
    private final Absences absences;
    /// The latest pops that were given up after their replies were sent.
    private final SequencedMap<PopId, ReturnCause> causes = new LinkedHashMap<>();
    /// The pops that must not return: from their start until their confirmation is committed.
    private final Set<PopId> known = new HashSet<>();
    /// These four are in the order of time, and have no pop in common.
    private final SequencedSet<PopDelivery> sent = new LinkedHashSet<>();
    private final SequencedSet<PopDelivery> inDoubt = new LinkedHashSet<>();
    private final SequencedSet<PopDelivery> held = new LinkedHashSet<>();
    private final Deque<PopDelivery> toConfirm = new ArrayDeque<>();
    /// Has each watch that awaits a reply, and others until the next tick.
    private final Set<ReplyWatch> watches = new LinkedHashSet<>();
    private RedeliveryScope queues = RedeliveryScope.NONE;
    private KeptTotals kept = KeptTotals.NONE;
    private long keptBytesMax = NodeLimits.KEPT_BYTES_MAX;
    private int batchesInFlight;
    private long observedNanos;
    private long lastBatchNanos;
    /// Due confirmations leave with the next pop, whose entry they share, or else at the next tick.
    private boolean areConfirmationsDue;
    private long firstNumber;
    private long lastNumber;
    /// The last pop that began while the quorum was not ending. Later ones deliver no job.
    private long lastTimelyNumber;
    /// The last tick at which neither this node nor the quorum was about to end.
    private long lastUnhurriedNanos;
    private long confirmed;
    private long unprotected;
    private long nextWarningNanos;
    private boolean isStopping;

    public Redelivery(RedeliveryParts parts) {
        this.parts = parts;
        this.failures = new FailureWatch(parts.context());
        this.stops = new PlannedStops(parts, failures);
        this.reports = new ReturnReports(parts);
        this.records = new JobRecords(parts, this::onRecorded);
        this.lateReturns = new LateReturns(parts, failures);
        this.refusals = new RefusedRanges(parts, this::onRefusalKnown);
        this.absences = new Absences(parts);
        this.sweep = new OrphanSweep(parts, reports, this::whyOwnPopReturns);
    }

    // For front ends.

    @Override
    public boolean covers(StoreCall call) {
        if (queues.isOff()) return false;
        var role = machine().calls().roleOf(call);
        if (JobLibraries.isPopByMove(role, call.arguments()))
            return queues.covers(call.arguments().getFirst(), true);
        if (role != QueueRole.LIST_POP && role != QueueRole.MEMBER_POP)
            return false;
        var form = PopForm.of(call.signature(), role);
        for (var key : call.keys())
            if (queues.covers(key, form)) return true;
        return false;
    }

    @Override
    public boolean covers(Bytes key) {
        return queues.covers(key);
    }

    @Override
    public boolean coversScripts() {
        return !queues.isOff();
    }

    @Override
    public boolean isFull() {
        return known.size() >= NodeLimits.KEPT_POPS_MAX || kept.bytes() >= keptBytesMax;
    }

    @Override
    public void onOverLimit() {
        unprotected++;
        if (failures.nowNanos() < nextWarningNanos) return;
        nextWarningNanos = failures.nowNanos() + WARNING_NANOS;
        log.warn("a pop has exceeded a limit of redelivery, so a node failure could have lost"
                + " its jobs ({} since the start). It was too large, or too many were unconfirmed;"
                + " `bell queues` shows the queue without protection", unprotected);
    }

    @Override
    public boolean isQuorumEnding() {
        return stops.endsQuorum();
    }

    @Override
    public Recipient newRecipient(ReplySocket socket) {
        return new Recipient(this, socket);
    }

    @Override
    public Step cancellingPushed(List<PopId> pops) {
        return PopRelease.CANCEL_PUSHED.of(pops);
    }

    @Override
    public void onRequestDropped() {
        log.debug("redelivery: dropped a request with which a worker may have recorded its job");
        failures.noteDroppedRequest();
        parts.tellPeers(new PeerMessage.RequestDropped());
    }

    @Override
    public void onJobRecorded(long tag) {
        if (queues.isOff()) return;
        records.add(tag);
        if (isStopping) records.send(false);
    }

    private void onRecorded(PopDelivery pop) {
        pop.isRecorded = true;
        if (pop.state() == State.IN_DOUBT && !pop.isAtRisk() && !pop.awaitsAcknowledgement())
            confirm(pop);
    }

    @Override
    public Figures figures() {
        return new Figures(kept.pops(), kept.bytes(), confirmed, sweep.returned(), unprotected);
    }

    @Nullable
    PopDelivery begin(Recipient recipient, Risk risk) {
        writeDueConfirmations();
        if (known.size() >= NodeLimits.KEPT_POPS_MAX) return null;
        if (lastNumber == 0) {
            firstNumber = parts.platform().firstRequestId();
            lastNumber = firstNumber;
        }
        var id = new PopId(parts.settings().self(), ++lastNumber);
        known.add(id);
        return new PopDelivery(this, recipient, id, risk);
    }

    /// Unlike [FailureWatch#nowNanos], this advances between ticks.
    long loopNanos() {
        return parts.platform().loop().nanoTime();
    }

    /// Returns the gap between the ticks around this moment.
    long lastPauseNanos() {
        var pauses = parts.context().pauses();
        return Math.max(pauses.intervalNanos(),
                pauses.sinceTickNanos(loopNanos()));
    }

    InvariantChecks checks() {
        return parts.context().checks();
    }

    Machine machine() {
        return parts.machine();
    }

    RedeliveryRules rules() {
        return parts.rules();
    }

    Absences absences() {
        return absences;
    }

    void sending(PopDelivery pop) {
        pop.sentNanos = failures.stampNanos(loopNanos());
        pop.recipient.replies.add(pop);
        watches.add(pop.recipient.replies);
    }

    void sent(PopDelivery pop) {
        pop.moveTo(State.SENT);
        pop.sentNanos = failures.stampNanos(loopNanos());
        sent.add(pop);
        pop.recipient.sent.add(pop);
    }

    void onAcknowledged(PopDelivery pop) {
        if (pop.state() == State.SENT) {
            if (pop.isSafeOnArrival()) confirm(pop);
        } else if (pop.recipient.isClosed) {
            decideClosed(pop, pop.isAtRisk());
        } else if (!pop.isAtRisk()) {
            confirm(pop);
        }
    }

    void onMissed(PopDelivery pop) {
        returnSent(pop, ReturnCause.REPLY_MISSED);
    }

    void closed(Recipient recipient) {
        for (var pop : List.copyOf(recipient.sent))
            if (pop.state() == State.IN_DOUBT && !pop.awaitsAcknowledgement())
                decideClosed(pop, true);
    }

    void confirm(PopDelivery pop) {
        if (refusals.contains(pop)) {
            pop.moveTo(State.HELD);
            stopTimer(pop);
            held.add(pop);
            return;
        }
        if (pop.state() == State.IN_DOUBT)
            log.debug("redelivery: confirming pop {}, because its client has outlived the failure",
                    pop.id.number());
        pop.moveTo(State.CONFIRMING);
        stopTimer(pop);
        toConfirm.add(pop);
        pop.recipient.hasBatchedFinalPop |= pop.isArrivalFinal();
    }

    /// Writes the waiting confirmations ahead of a client's write, whose entry they can share. A
    /// crash then cannot keep that write and undo the pop before it.
    void confirmBeforeWrite() {
        // A write that fails at once adds its pops again.
        for (int left = toConfirm.size(); left > 0 && !toConfirm.isEmpty();)
            left -= writeConfirmations();
    }

    /// [OrphanSweep] then returns its elements, if it has any.
    void giveUp(PopDelivery pop) {
        pop.moveTo(State.GIVEN_UP);
        stopTimer(pop);
        refusals.remove(pop);
        known.remove(pop.id);
    }

    private void stopTimer(PopDelivery pop) {
        if (!sent.remove(pop) && !inDoubt.remove(pop)) held.remove(pop);
        pop.recipient.sent.remove(pop);
        pop.recipient.replies.remove(pop);
    }

    private void decide(PopDelivery pop) {
        if (pop.recipient.isClosed && !pop.awaitsAcknowledgement()) {
            decideClosed(pop, pop.isAtRisk());
        } else if (pop.awaitsAcknowledgement() || pop.isAtRisk()) {
            pop.moveTo(State.IN_DOUBT);
            sent.remove(pop);
            inDoubt.add(pop);
            log.debug("redelivery: pop {} stays unconfirmed, because {}; its jobs return if its"
                    + " client disconnects", pop.id.number(),
                    pop.awaitsAcknowledgement()
                            ? "its reply is not acknowledged"
                            : "a node failed or stopped around its reply");
        } else {
            confirm(pop);
        }
    }

    private void endDoubt(PopDelivery pop) {
        if (pop.awaitsAcknowledgement())
            pop.recipient.replies.reset();
        else
            confirm(pop);
    }

    private void decideClosed(PopDelivery pop, boolean isAtRisk) {
        if (parts.rules().requeuesAtClose(isAtRisk))
            returnSent(pop, ReturnCause.CLOSED_AFTER_FAILURE);
        else if (pop.mayHaveBeenTooLate() && lateReturns.tryAdd(pop))
            returnSent(pop, ReturnCause.LATE_REPLY);
        else
            confirm(pop);
    }

    private void returnSent(PopDelivery pop, ReturnCause cause) {
        giveUp(pop);
        log.debug("redelivery: the jobs of pop {} will return, because {}", pop.id.number(),
                cause.describe("this node"));
        causes.put(pop.id, cause);
        if (causes.size() > CAUSES_MAX) causes.pollFirstEntry();
    }

    /// Returns null if this process will still decide the pop.
    private @Nullable ReturnCause whyOwnPopReturns(PopId id) {
        if (!parts.rules().requeuesOwn(known.contains(id))) return null;
        if (id.number() <= firstNumber || id.number() > lastNumber) return ReturnCause.RESTART;
        return causes.getOrDefault(id, ReturnCause.REPLY_NOT_SENT);
    }

    // For the node.

    public ReturnReports reports() {
        return reports;
    }

    public JobRecords records() {
        return records;
    }

    public LateReturns lateReturns() {
        return lateReturns;
    }

    public FailureWatch failures() {
        return failures;
    }

    public PlannedStops stops() {
        return stops;
    }

    /// Tells all nodes that this leader refuses a write with which a worker may secure its job.
    public void announceRefusal(KeySelection full) {
        if (parts.machine().catalog().kept().pops() == 0) return;
        parts.tellPeers(new PeerMessage.WorkerRefused(full));
        onWorkerRefused(full);
    }

    /// Any client that needs such writes may drop its job, and then pop the next one. So the jobs of
    /// the queues in this range return.
    public void onWorkerRefused(KeySelection full) {
        Stream.of(held, inDoubt, sent).flatMap(Set::stream).toList()
                .forEach(pop -> refusals.add(pop, full));
    }

    private void onRefusalKnown(PopDelivery pop, boolean isRefused) {
        if (isRefused)
            returnSent(pop, ReturnCause.NO_SPACE);
        else if (pop.state() == State.HELD) confirm(pop);
    }

    public void start() {
        parts.machine().followSettings(settings -> {
            queues = RedeliveryScope.of(settings);
            keptBytesMax = KeptTotals.bytesMax(settings);
        });
    }

    /// @param isLeaving whether the node is about to be removed, and cannot wait for its timers
    public void onTick(Raft raft, boolean isLeaving) {
        failures.onTick();
        failures.probeRemoved(this::answersPings);
        kept = parts.machine().catalog().kept();
        long now = failures.nowNanos();
        if (now - observedNanos >= OBSERVE_NANOS_MAX) observeMembers();
        if (!stops.endsQuorum()) lastTimelyNumber = lastNumber;
        stops.onTick(raft, this::hasTimelyUnconfirmed);
        boolean isDeparting = isStopping || isLeaving;
        if (!isDeparting && !stops.endsQuorum()) lastUnhurriedNanos = now;
        refusals.onTick();
        absences.check();
        watches.removeIf(ReplyWatch::isIdle);
        List.copyOf(watches).forEach(watch -> watch.onTick(now));
        while (!sent.isEmpty() && isDue(sent.getFirst(), isDeparting))
            decide(sent.getFirst());
        while (!inDoubt.isEmpty() && now - inDoubt.getFirst().sentNanos >= DOUBT_NANOS)
            endDoubt(inDoubt.getFirst());
        writeDueConfirmations();
        areConfirmationsDue = now - lastBatchNanos >= BATCH_NANOS;
        sweep.onTick(raft);
    }

    private boolean answersPings(NodeId node) {
        return !node.equals(parts.settings().self());
    }

    /// A pop is decided early only if no unnoticed failure can have made its worker drop it.
    private boolean isDue(PopDelivery pop, boolean isDeparting) {
        long age = failures.nowNanos() - pop.sentNanos;
        if (age >= CONFIRM_NANOS) return true;
        if (age < ReplyWatch.OVERDUE_NANOS && pop.awaitsAcknowledgement()) return false;
        boolean isUrgent = isDeparting || (stops.endsQuorum() && age >= LAST_CONFIRM_NANOS);
        return isUrgent && failures.knowsFailuresUntil(Math.max(pop.sentNanos, lastUnhurriedNanos));
    }

    /// Returns whether pops wait for a timer, or the cluster is about to stop.
    public boolean needsTicks() {
        return !sent.isEmpty() || !watches.isEmpty() || !toConfirm.isEmpty() || kept.pops() > 0
                || !refusals.isEmpty() || stops.endsQuorum();
    }

    public void onHeartbeat() {
        reports.publishIfDue();
        lateReturns.forgetOldest();
        records.send(failures.hasStopAround(failures.nowNanos()));
        observeMembers();
    }

    private void observeMembers() {
        observedNanos = failures.nowNanos();
        if (queues.isOff() && known.isEmpty()) {
            failures.forgetMembers();
        } else {
            failures.observe(parts.node().get(), parts.cluster().get());
        }
    }

    /// Checks that each open pop waits in the place for its state, and is safe from the sweep.
    public void checkInvariants() {
        checkPops(sent, State.SENT);
        checkPops(inDoubt, State.IN_DOUBT);
        checkPops(held, State.HELD);
        checkPops(toConfirm, State.CONFIRMING);
        checks().expect(known.size() <= NodeLimits.KEPT_POPS_MAX,
                "the open pops exceed their limit");
        checks().expect(batchesInFlight >= 0 && batchesInFlight <= known.size(),
                "the count of running confirmations is out of range");
        checks().expect(kept.pops() > 0 ? kept.bytes() >= 0 : kept.equals(KeptTotals.NONE),
                "the bytes of the kept pops do not match their number");
    }

    private void checkPops(Iterable<PopDelivery> pops, State state) {
        var checks = checks();
        boolean haveTimers = state == State.SENT || state == State.IN_DOUBT;
        long lastNanos = Long.MIN_VALUE;
        for (var pop : pops) {
            checks.expect(pop.state() == state, "a pop waits in the place for another state");
            checks.expect(known.contains(pop.id), "an open pop could return to its queue");
            checks.expect(pop.recipient.sent.contains(pop) == haveTimers,
                    "a connection and its node disagree about an open pop");
            checks.expect(!haveTimers || pop.sentNanos >= lastNanos,
                    "the timers of pops are out of order");
            lastNanos = pop.sentNanos;
        }
    }

    private void writeDueConfirmations() {
        if (!areConfirmationsDue || toConfirm.isEmpty()) return;
        areConfirmationsDue = false;
        lastBatchNanos = failures.nowNanos();
        for (int i = batchesInFlight; i < BATCHES_IN_FLIGHT_MAX && !toConfirm.isEmpty(); i++)
            writeConfirmations();
    }

    /// Returns the number of pops in the write.
    private int writeConfirmations() {
        var batch = new ArrayList<PopDelivery>();
        var ids = new ArrayList<PopId>();
        long bytes = 0;
        while (!toConfirm.isEmpty() && ids.size() < parts.batchPopsMax()
                && bytes < RedeliveryParts.BATCH_BYTES_MAX) {
            var pop = toConfirm.removeFirst();
            pop.recipient.hasBatchedFinalPop = false;
            lateReturns.onDelivered(pop);
            batch.add(pop);
            ids.add(pop.id);
            bytes += pop.batchBytes();
        }
        batchesInFlight++;
        parts.writes().accept(PopRelease.CONFIRM_POPS.of(ids), outcome -> {
            batchesInFlight--;
            if (outcome instanceof Outcome.Applied) {
                ids.forEach(known::remove);
                batch.forEach(pop -> pop.moveTo(State.CONFIRMED));
                confirmed += ids.size();
            } else {
                log.debug("redelivery: the confirmation of {} pops failed ({}), and is retried",
                        ids.size(), outcome.getClass().getSimpleName());
                toConfirm.addAll(batch);
            }
        });
        return batch.size();
    }

    /// Runs `done` when this node may close its connections ([PlannedStops]), or after the timeout.
    public void prepareToStop(Duration timeout, Runnable done) {
        if (queues.isOff() && kept.pops() == 0) {
            done.run();
        } else {
            stops.ask(timeout, done);
        }
    }

    /// Confirms sent pops early from now on, and tells the other nodes that the end of this
    /// process is no failure.
    public void stop() {
        isStopping = true;
        log.debug("redelivery: this node is stopping with {} unconfirmed pops", known.size());
        reports.publish();
        records.send(false);
        parts.tellPeers(new PeerMessage.Stopping());
    }

    /// Whether the end of this process would repeat pops that are not in doubt.
    public boolean hasUnconfirmed() {
        return known.size() > inDoubt.size();
    }

    private boolean hasTimelyUnconfirmed() {
        return known.stream().filter(id -> id.number() <= lastTimelyNumber).skip(inDoubt.size())
                .findAny().isPresent();
    }
}
