package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.machine.Machine;
import org.bellwether.machine.keyspace.LeaseRow;
import org.bellwether.node.loop.Loop;

/// Counts the time of all leases, for one term of a leader (ADR 27).
///
/// The time of a lease starts when this leader first sees it in its tables, and again when a renewal
/// arrives. Both are later than the moment at which the client sent any request that was
/// acknowledged, so no lease ends early. A renewal is answered only if the lease is still there and this
/// node still leads.
final class LeaseClock {
    private static final int LOADED_PER_TICK = 256;
    private static final int ENDING_MAX = 1_024;
    /// Of a longer turn of the loop, only so much counts: renewals wait in its sockets meanwhile.
    private static final long STEP_NANOS_MAX = Duration.ofMillis(500).toNanos();
    /// Of a longer time in which the loop computed nothing, only so much counts. A pause of this process looks
    /// the same as a jump of its clock, in which no time has passed for the holders.
    private static final long IDLE_NANOS_MAX = Duration.ofMillis(20).toNanos();

    private final Machine machine;
    private final Loop loop;
    private final WriteSafeguards safeguards;
    private final Map<Long, Timer> timers = new HashMap<>();
    /// Lacks the timers whose [LeaseEdit.End] is on its way.
    private final NavigableSet<Timer> byDeadline = new TreeSet<>(
            Comparator.comparingLong(Timer::deadlineMicros).thenComparingLong(Timer::id));
    /// The slots below this one were not read yet. A removal moves only the last lease, and only down.
    private int unloaded;
    private int ending;
    private boolean isImporting;
    private long elapsedNanos;
    private long readNanos;
    private long readProcessorNanos;

    private record Timer(long id, long serial, long ttlMillis, String owner, long deadlineMicros) {}

    LeaseClock(Machine machine, Loop loop, WriteSafeguards safeguards) {
        this.machine = machine;
        this.loop = loop;
        this.safeguards = safeguards;
        this.readNanos = loop.nanoTime();
        this.readProcessorNanos = loop.processorNanos();
        restart();
    }

    /// Called if the tables were replaced.
    void restart() {
        timers.clear();
        byDeadline.clear();
        unloaded = Integer.MAX_VALUE;
    }

    private long nowMicros() {
        long now = loop.nanoTime();
        long processorNanos = loop.processorNanos();
        long credible = processorNanos - readProcessorNanos + IDLE_NANOS_MAX;
        elapsedNanos += Math.min(now - readNanos, Math.min(credible, STEP_NANOS_MAX));
        readNanos = now;
        readProcessorNanos = processorNanos;
        return elapsedNanos / 1_000;
    }

    /// A lease was added to the tables, or removed.
    void changed(long id) {
        track(id, true);
    }

    private void track(long id, boolean isNew) {
        var lease = machine.lease(id);
        var known = timers.get(id);
        if (lease != null && known != null && known.serial == lease.serial()) return;
        if (known != null) byDeadline.remove(timers.remove(id));
        if (lease == null) return;
        start(new Timer(id, lease.serial(), lease.ttlMillis(), lease.owner(), 0),
                isNew ? lease.ttlMillis() : safeguards.inheritedMillis(lease.ttlMillis()));
    }

    private void start(Timer timer, long millis) {
        var started = new Timer(timer.id, timer.serial, timer.ttlMillis, timer.owner,
                nowMicros() + 1_000 * millis);
        byDeadline.remove(timer);
        byDeadline.add(started);
        timers.put(timer.id, started);
    }

    void arrived(LeaseEdit.Renew renewal) {
        var timer = timers.get(renewal.id());
        if (timer != null && LeaseRow.mayRenew(renewal.user(), timer.owner))
            start(timer, timer.ttlMillis);
    }

    /// Whether the time of a lease is over. A renewal may have overtaken its end, or another leader
    /// may have sent it.
    boolean allows(LeaseEdit.End end) {
        var timer = timers.get(end.id());
        return timer != null && timer.serial == end.serial() && timer.deadlineMicros < nowMicros();
    }

    /// Adds the time that is left to the outcome of a [LeaseEdit.Describe].
    Outcome withTimeLeft(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(Result.Leased lease, var at))) return outcome;
        var timer = timers.get(lease.id());
        if (timer == null) return outcome;
        return new Outcome.Applied(new Result.Leased(lease.id(), lease.ttlMillis(),
                Math.max(0, timer.deadlineMicros - nowMicros()) / 1_000, lease.keys()), at);
    }

    /// @param submit adds a write, and runs the task after its outcome
    void onTick(BiConsumer<LeaseEdit.End, Runnable> submit) {
        long now = nowMicros();
        unloaded = Math.min(unloaded, machine.catalog().side().leases());
        for (int i = 0; i < LOADED_PER_TICK && unloaded > 0; i++)
            track(machine.leaseIdAt(--unloaded), false);
        boolean wasImporting = isImporting;
        isImporting = machine.catalog().settings().isImporting();
        // The holders of imported leases could not renew them so far.
        if (wasImporting && !isImporting) restart();
        if (isImporting) return;
        var due = new ArrayList<Timer>(0);
        while (ending + due.size() < ENDING_MAX && !byDeadline.isEmpty()
                && byDeadline.getFirst().deadlineMicros < now)
            due.add(byDeadline.removeFirst());
        ending += due.size();
        for (var timer : due) {
            submit.accept(new LeaseEdit.End(timer.id, timer.serial), () -> {
                ending--;
                if (timer.equals(timers.get(timer.id))) byDeadline.add(timer);
            });
        }
    }
}
