package org.bellwether.node.leases;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.machine.Machine;
import org.bellwether.machine.keyspace.LeaseRow;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.transport.PeerMessage.LeaseTime;

/// Decides when each lease ends, for one term of a leader (ADR 27).
///
/// The time of a lease starts when this leader first sees it in its tables. It stands still from the
/// arrival of a renewal, and starts again with the answer. So no lease ends within its time to live
/// after an acknowledgement. A handover shortens only the timers that were not renewed here.
///
/// A lease whose time is over waits for the end of the [LeaseClock]'s current grace period. Later
/// stalls give it no further one.
public final class LeaseTimers {
    private static final int LOADED_PER_TICK = 256;
    private static final int ENDING_MAX = 1_024;
    private static final Outcome LEASE_LASTS = new Outcome.Refused(
            new Refusal.Conflict("the time of the lease is not over"));

    private final Machine machine;
    private final LeaseClock clock;
    private final LeaseSafeguards safeguards;
    private final Map<Long, Timer> timers = new HashMap<>();
    /// The timers that run.
    private final NavigableSet<Timer> byDeadline = new TreeSet<>(
            Comparator.<Timer>comparingLong(timer -> timer.deadlineMicros)
                    .thenComparingLong(timer -> timer.id));
    /// The timers whose time is over, each with the end of its grace period, in that order.
    private final SequencedMap<Timer, Long> overdue = new LinkedHashMap<>();
    private final Set<PendingWrite> unansweredRenewals = new HashSet<>();
    private final Deque<InheritedTime> inherited = new ArrayDeque<>();
    /// The slots below this one were not read yet. A removal moves only the last lease, and only down.
    private int unloaded = Integer.MAX_VALUE;
    private int ending;
    private boolean isImporting;
    private boolean hasForgottenRenewals;

    private static final class Timer {
        final long id;
        final long serial;
        final long ttlMicros;
        final String owner;
        long deadlineMicros;
        int waitingRenewals;
        boolean wasRenewed;

        Timer(LeaseRow lease) {
            this.id = lease.id();
            this.serial = lease.serial();
            this.ttlMicros = 1_000 * lease.ttlMillis();
            this.owner = lease.owner();
        }
    }

    private record InheritedTime(long id, long serial, long deadlineMicros) {}

    LeaseTimers(Machine machine, LeaseClock clock, LeaseSafeguards safeguards) {
        this.machine = machine;
        this.clock = clock;
        this.safeguards = safeguards;
    }

    /// Called if the tables were replaced.
    public void restart() {
        timers.clear();
        byDeadline.clear();
        overdue.clear();
        unansweredRenewals.clear();
        inherited.clear();
        unloaded = Integer.MAX_VALUE;
        hasForgottenRenewals = true;
    }

    /// A lease was added to the tables, or removed.
    void changed(long id) {
        track(id, true);
    }

    private void track(long id, boolean isNew) {
        var lease = machine.lease(id);
        var known = timers.get(id);
        if (lease != null && known != null && known.serial == lease.serial()) return;
        if (known != null) stop(known);
        timers.remove(id);
        if (lease == null) return;
        var timer = new Timer(lease);
        timers.put(id, timer);
        long millis = isNew ? lease.ttlMillis() : safeguards.inheritedMillis(lease.ttlMillis());
        runUntil(timer, clock.nowMicros() + 1_000 * millis);
    }

    private void stop(Timer timer) {
        byDeadline.remove(timer);
        overdue.remove(timer);
    }

    private void runUntil(Timer timer, long deadlineMicros) {
        if (!timer.equals(timers.get(timer.id)) || timer.waitingRenewals > 0) return;
        stop(timer);
        timer.deadlineMicros = deadlineMicros;
        byDeadline.add(timer);
    }

    /// Stops the time of a lease until this renewal is answered. Reads no tables.
    void arrived(PendingWrite write, LeaseEdit.Renew renewal) {
        var timer = timers.get(renewal.id());
        if (timer == null || !LeaseRow.mayRenew(renewal.user(), timer.owner)
                || !unansweredRenewals.add(write))
            return;
        stop(timer);
        timer.wasRenewed = true;
        timer.waitingRenewals++;
        write.onEnd(() -> {
            unansweredRenewals.remove(write);
            timer.waitingRenewals--;
            runUntil(timer, clock.nowMicros() + timer.ttlMicros);
        });
    }

    /// Called for each executed write. Returns the outcome that its caller gets.
    public Outcome executed(PendingWrite write, Outcome outcome) {
        var command = write.command.ifSmall();
        if (command instanceof LeaseEdit.Renew renewal) {
            // The renewal may have arrived before this term, or before its lease had a timer.
            if (!timers.containsKey(renewal.id())) track(renewal.id(), false);
            arrived(write, renewal);
        }
        return command instanceof LeaseEdit.Describe ? withTimeLeft(outcome) : outcome;
    }

    /// Refuses a write that would end a lease early, and returns whether it has done so.
    public boolean refuseIfEarly(PendingWrite write) {
        if (!(write.command.ifSmall() instanceof LeaseEdit.End end) || allows(end)) return false;
        write.answer(LEASE_LASTS);
        return true;
    }

    /// Whether the time of a lease is over. A renewal may have overtaken its end, or another leader
    /// may have sent it.
    private boolean allows(LeaseEdit.End end) {
        var timer = timers.get(end.id());
        return timer != null && timer.serial == end.serial()
                && leftMicros(timer, clock.nowMicros()) == 0;
    }

    private static long leftMicros(Timer timer, long nowMicros) {
        return timer.waitingRenewals > 0
                ? timer.ttlMicros
                : Math.max(0, timer.deadlineMicros - nowMicros);
    }

    /// Adds the time that is left to the outcome of a [LeaseEdit.Describe].
    private Outcome withTimeLeft(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(Result.Leased lease, var at))) return outcome;
        var timer = timers.get(lease.id());
        if (timer == null) return outcome;
        return new Outcome.Applied(new Result.Leased(lease.id(), lease.ttlMillis(),
                leftMicros(timer, clock.nowMicros()) / 1_000, lease.keys()), at);
    }

    /// Returns the times for the next leader, with the grace that is left.
    List<LeaseTime> timesLeft() {
        if (isImporting) return List.of();
        long now = clock.nowMicros();
        var times = new ArrayList<LeaseTime>(timers.size());
        for (var timer : timers.values()) {
            long grace = overdue.getOrDefault(timer, clock.graceEndMicros())
                    - clock.runningMicros();
            times.add(new LeaseTime(timer.id, timer.serial,
                    Math.ceilDiv(Math.max(leftMicros(timer, now), grace), 1_000)));
        }
        return times;
    }

    /// Takes the times that the leader of the term before has left. The tables must have its entries.
    void inherit(List<LeaseTime> times) {
        if (hasForgottenRenewals) return;
        long now = clock.nowMicros();
        for (var time : times)
            inherited.add(
                    new InheritedTime(time.id(), time.serial(), now + 1_000 * time.leftMillis()));
    }

    boolean isEmpty() {
        return byDeadline.isEmpty() && overdue.isEmpty();
    }

    /// @param submit adds a write, and runs the task after its outcome
    void onTick(BiConsumer<LeaseEdit.End, Runnable> submit) {
        long now = clock.nowMicros();
        load();
        boolean wasImporting = isImporting;
        isImporting = machine.catalog().settings().isImporting();
        // The holders of imported leases could not renew them so far.
        if (wasImporting && !isImporting) restart();
        if (isImporting) return;
        for (int i = 0; i < ENDING_MAX && !byDeadline.isEmpty()
                && byDeadline.getFirst().deadlineMicros < now; i++)
            overdue.put(byDeadline.removeFirst(), clock.graceEndMicros());
        for (int room = ENDING_MAX - ending; room > 0 && !overdue.isEmpty()
                && overdue.firstEntry().getValue() < clock.runningMicros(); room--) {
            var timer = overdue.pollFirstEntry().getKey();
            ending++;
            submit.accept(new LeaseEdit.End(timer.id, timer.serial), () -> {
                ending--;
                runUntil(timer, timer.deadlineMicros);
            });
        }
    }

    private void load() {
        unloaded = Math.min(unloaded, machine.catalog().coordination().leases());
        for (int i = 0; i < LOADED_PER_TICK && unloaded > 0; i++)
            track(machine.leaseIdAt(--unloaded), false);
        for (int i = 0; i < LOADED_PER_TICK && !inherited.isEmpty(); i++) {
            var time = inherited.remove();
            if (!timers.containsKey(time.id)) track(time.id, false);
            var timer = timers.get(time.id);
            if (timer != null && timer.serial == time.serial && !timer.wasRenewed)
                runUntil(timer, time.deadlineMicros);
        }
    }
}
