package org.bellwether.node.time;

import java.util.function.LongSupplier;
import org.bellwether.storage.Stamp;

/// This node's estimate of the cluster's two clocks: what the log says, plus the time since then by a monotonic clock.
///
/// The time that has passed never depends on wall clocks while a node runs. A node that starts adds the time since the last
/// entry, as its wall clock shows it, until it hears the leader's time. The date is that of the leader's wall clock.
///
/// Before version 4 of the state machine's rules there is one clock for both. It continues where the last leader's stopped,
/// and moves towards the wall clock by one part in [#SLEW], so that no key expires much too early after a wall clock was set.
final class ClusterClock {
    static final int SLEW = 16;
    /// The date follows larger jumps of the leader's wall clock. Smaller ones come from reading two
    /// clocks one after the other.
    static final long JUMP_MILLIS = 100;

    private static final long NANOS = 1_000_000;
    /// Larger values do not fit into nanoseconds since 1970.
    private static final long MILLIS_MAX = Long.MAX_VALUE / NANOS / 2;

    private final LongSupplier wallMillis;
    /// The time that has passed, in nanoseconds; 0 before the first reading.
    private long elapsedNanos;
    /// The monotonic time of that reading.
    private long readAtNanos;
    private Stamp logged = Stamp.NONE;
    /// Whether a leader's time has arrived since the start, or this node has led.
    private boolean isSet;

    ClusterClock(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /// An entry with a time was applied, or tables were opened. Entries that repeat an earlier time count too, since they may
    /// come from a leader whose clock is behind; entries without a time must not be passed.
    ///
    /// @param own whether this node appended the entry as leader: its clock is then ahead of the entry, and stays
    void applied(Stamp stamp, boolean own, long nowNanos) {
        logged = stamp;
        isSet |= own;
        long saidNanos = nanosOf(stamp.elapsedMillis());
        if (isSet && stamp.hasDate()) {
            // An earlier leader's clock may have been ahead. No key would expire while this one waited for that time.
            if (elapsedNanos + passed(nowNanos) < saidNanos) set(saidNanos, nowNanos);
            return;
        }
        if (own && elapsedNanos >= saidNanos) return;
        long since = stamp.hasDate()
                ? Math.max(0, wall() - stamp.dateMillis())
                : 0;
        set(saidNanos + since * NANOS, nowNanos);
    }

    /// Called after [#applied] if the entry's leader has not told this node its time. This clock may
    /// have run ahead in a partition, and would expire that leader's keys early after an election.
    /// The wall clock can only set it back, and never behind the entry.
    void limitByLastEntry(long nowNanos) {
        if (!logged.hasDate()) return;
        long limit = nanosOf(logged.elapsedMillis() + Math.max(0, wall() - logged.dateMillis()));
        if (elapsedNanos + passed(nowNanos) > limit) set(limit, nowNanos);
    }

    /// Receives the leader's [Stamp#elapsedMillis]. A new leader's may be behind the log until it has applied the last entry.
    void heard(long elapsedMillis, long nowNanos) {
        isSet = true;
        set(nanosOf(Math.max(elapsedMillis, logged.elapsedMillis())), nowNanos);
    }

    private static long nanosOf(long millis) {
        return Math.min(millis, MILLIS_MAX) * NANOS;
    }

    /// Returns the nanoseconds since the last reading.
    private long passed(long nowNanos) {
        return elapsedNanos == 0 ? 0 : Math.max(0, nowNanos - readAtNanos);
    }

    private void set(long elapsed, long nowNanos) {
        elapsedNanos = elapsed;
        readAtNanos = nowNanos;
    }

    /// Returns the time now, never less than in the log. The date is the one that the log gives for it.
    Stamp now(long nowNanos) {
        long passed = passed(nowNanos);
        long next = elapsedNanos == 0 ? wall() * NANOS : elapsedNanos + passed;
        if (!logged.hasDate()) {
            long slewed = passed / SLEW;
            next += Math.clamp(wall() * NANOS - next, -slewed, slewed);
        }
        set(next, nowNanos);
        long elapsed = Math.max(next / NANOS, logged.elapsedMillis());
        return new Stamp(elapsed, logged.hasDate()
                ? Math.max(1, logged.dateMillis() + elapsed - logged.elapsedMillis())
                : 0);
    }

    /// Returns the time for the next entry, with the date of this node's wall clock. Only for the leader.
    Stamp stamp(long nowNanos) {
        var now = now(nowNanos);
        return now.hasDate() && hasJumped(now) ? new Stamp(now.elapsedMillis(), wall()) : now;
    }

    /// Whether the date in the log is not that of this node's wall clock any more.
    private boolean hasJumped(Stamp now) {
        return Math.abs(wall() - now.dateMillis()) > JUMP_MILLIS;
    }

    /// Returns the time for the first entry with a date.
    Stamp firstDate(long nowNanos) {
        return new Stamp(now(nowNanos).elapsedMillis(), wall());
    }

    private long wall() {
        return Math.clamp(wallMillis.getAsLong(), 1, MILLIS_MAX);
    }
}
