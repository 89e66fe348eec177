package org.bellwether.node.time;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.bellwether.storage.DateDoubt;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// This node's estimate of the cluster's two clocks: the last logged [Stamp], plus the time since
/// then by the monotonic clock. Pure.
///
/// The *elapsed time* ends TTLs such as `EXPIRE k 60`, and the *date* ends those of `EXPIREAT`. The
/// elapsed time ignores wall clocks, except to count downtime: see [DowntimeGap]. These are the
/// rules for the date, with three voters:
///
/// 1. **Only a majority of the wall clocks moves the date**, into [their range][ClockRange#ofMajority].
///    If they show 12:00, 12:00 and 1970, the date becomes 12:00. If only two answer, with 12:00
///    and 13:00, a date of 11:00 moves to 12:00, and one of 12:30 runs on.
/// 2. **Small differences are ignored.** If the majority is 50 ms ahead, the date stays. If it is
///    an hour ahead, the date jumps, and a key with a TTL of 60 s still lives for 60 s.
/// 3. **Entries record how far the date was set back** ([DateDoubt]), because a later correction
///    would look like downtime. After a step from 12:00 to 11:00, they record 60 minutes. After
///    another step to 11:40, they record 20.
/// 4. **After a start, the date is unconfirmed** until the majority's range ends at most 1 s after
///    it. With a date of 12:00 and answers of 12:00 and 13:00, the true date may be an hour later.
///    Entries record that, and a start from such an entry counts no downtime.
/// 5. **A range of up to 60 s is recorded like a set-back instead.** With answers of 12:00:00 and
///    12:00:03, entries record 3 s, and the next downtime counts 3 s less.
///
/// Before cluster version 4 there is one clock for both. It moves towards the wall clock by one part
/// in [#SLEW].
final class ClusterClock {

    static final int SLEW = 16;
    /// The date follows larger differences. Smaller ones come from reading the clocks.
    static final long STEP_MILLIS_MIN = 100;
    /// Clocks that differ by at most this much agree.
    static final long AGREEMENT_MILLIS = 1_000;
    /// Up to this difference between the voters, the log records it in place of an unconfirmed date.
    private static final long SKEW_MILLIS_MAX = 60_000;
    private static final long NANOS = 1_000_000;

    /// Whether this leader has given an entry its stamp, and has not applied it yet.
    private final BooleanSupplier hasEntryUnderWay;
    private Stamp logged = Stamp.NONE;
    /// Null before the first reading.
    private @Nullable Elapsed elapsed;
    private long readNanos;
    /// Whether [#elapsed] has come from a leader since the start.
    private boolean isRunning;
    /// A new cluster has had no downtime that its date could lack.
    private boolean isConfirmed = true;
    /// Null if no downtime is left to count.
    private @Nullable DowntimeGap gap;

    /// The elapsed time at a moment of the monotonic clock. In nanoseconds it could overflow.
    record Elapsed(long millis, long atNanos) {
        long at(long nowNanos) {
            return millis + Math.max(0, nowNanos - atNanos) / NANOS;
        }
    }

    ClusterClock(BooleanSupplier hasEntryUnderWay) {
        this.hasEntryUnderWay = hasEntryUnderWay;
    }

    /// An entry of this leader was applied, or of one whose time this node has [#heard].
    void applied(Stamp stamp, long nowNanos) {
        logged = stamp;
        isRunning = true;
        // An earlier leader's clock may have been ahead. No key would expire while this one waited
        // for that time.
        if (elapsed == null || elapsed.at(nowNanos) < stamp.elapsedMillis())
            set(stamp.elapsedMillis(), nowNanos);
    }

    /// An entry of another leader was applied, or tables were opened. This clock may have run ahead of
    /// that leader's in a partition, so it continues from the entry.
    void continueFrom(Stamp stamp, long nowNanos) {
        if (stamp.equals(Stamp.NONE)) return;
        var ownEstimate = gap != null ? gap.ownEstimate() : isRunning ? elapsed : null;
        boolean hasConfirmedDate = stamp.hasDate() && !stamp.doubt().isUnconfirmed();
        gap = hasConfirmedDate ? new DowntimeGap(ownEstimate) : null;
        isConfirmed = !stamp.hasDate();
        logged = stamp;
        set(stamp.elapsedMillis(), nowNanos);
    }

    /// Receives the leader's elapsed time. A new leader's may be behind the log until it has applied
    /// the last entry.
    void heard(long elapsedMillis, long nowNanos) {
        long next = Math.max(elapsedMillis, logged.elapsedMillis());
        // This node may have counted an hour of downtime that the leader has not. The leader's date
        // is then an hour behind.
        boolean lacksDowntime = elapsed != null && elapsed.at(nowNanos) - next > AGREEMENT_MILLIS;
        if (lacksDowntime || logged.doubt().isUnconfirmed()) isConfirmed = false;
        isRunning = true;
        gap = null;
        set(next, nowNanos);
    }

    private void set(long elapsedMillis, long nowNanos) {
        elapsed = new Elapsed(elapsedMillis, nowNanos);
        readNanos = nowNanos;
    }

    /// Whether downtime may still be counted, so that [#deadlineSet] matters.
    boolean hasGap() {
        return gap != null;
    }

    /// This leader has written a row with a deadline.
    void deadlineSet(long deadline) {
        if (gap != null) gap.deadlineSet(deadline);
    }

    /// Returns the time now as the log has it: with the date that follows from the last entry.
    /// The first call starts a clock that has no time yet, and each call slews one without a date.
    Stamp now(long nowNanos, long wallMillis) {
        var present = elapsed == null ? new Elapsed(wallMillis, nowNanos) : elapsed;
        elapsed = logged.hasDate() ? present : slewed(present, nowNanos, wallMillis);
        readNanos = nowNanos;
        long millis = Math.max(elapsed.at(nowNanos), logged.elapsedMillis());
        if (!logged.hasDate()) return new Stamp(millis, 0);
        return new Stamp(millis, valid(logged.dateMillis() + millis - logged.elapsedMillis()),
                logged.doubt());
    }

    private Elapsed slewed(Elapsed present, long nowNanos, long wallMillis) {
        long nanosMax = elapsed == null ? 0 : Math.max(0, nowNanos - readNanos) / SLEW;
        long behindNanos = TimeUnit.MILLISECONDS.toNanos(wallMillis - present.at(nowNanos));
        return new Elapsed(present.millis,
                present.atNanos - Math.clamp(behindNanos, -nanosMax, nanosMax));
    }

    /// Returns the time for the next entry, after the majority's corrections.
    ///
    /// @param majority null if too few voters have answered
    Stamp decide(long nowNanos, long wallMillis, @Nullable ClockRange majority) {
        var now = now(nowNanos, wallMillis);
        if (!now.hasDate()) return now;
        if (majority == null) return withDoubt(now, !isConfirmed);
        if (gap != null) {
            long downtime = gap.downtimeMillis(now, majority, nowNanos);
            if (downtime > 0 && !hasEntryUnderWay.getAsBoolean()) {
                elapsed = new Elapsed(now.elapsedMillis() + downtime, nowNanos);
                now = now(nowNanos, wallMillis);
            } else if (gap.waitsForEntry(downtime, nowNanos)) {
                return withDoubt(now, true);
            }
        }
        return followMajority(now, majority);
    }

    /// Moves the date by the five rules, and ends the gap once the date is confirmed.
    private Stamp followMajority(Stamp now, ClockRange majority) {
        long step = majority.distanceFrom(now.dateMillis());
        if (Math.abs(step) <= STEP_MILLIS_MIN) step = 0;
        long date = valid(now.dateMillis() + step);
        long lagMax = majority.latest() - date;
        if (lagMax <= AGREEMENT_MILLIS) {
            isConfirmed = true;
            gap = null;
        }
        // Clocks that are seconds apart must not keep all later downtime from counting.
        boolean isBounded = !isConfirmed
                && majority.latest() - majority.earliest() <= SKEW_MILLIS_MAX;
        return new Stamp(now.elapsedMillis(), date, new DateDoubt(!isConfirmed && !isBounded,
                Math.max(setBackAfter(step), isBounded ? lagMax : 0)));
    }

    private static Stamp withDoubt(Stamp now, boolean isUnconfirmed) {
        return new Stamp(now.elapsedMillis(), now.dateMillis(),
                new DateDoubt(isUnconfirmed, now.doubt().setBackMillis()));
    }

    /// Returns the set-back that is left after a step of the date. A step forward that misses it
    /// only by its rounding clears it.
    private long setBackAfter(long step) {
        long before = logged.doubt().setBackMillis();
        if (Math.abs(step) <= AGREEMENT_MILLIS) return before;
        long rounding = before / DateDoubt.PRECISION + AGREEMENT_MILLIS;
        return before - step <= rounding ? 0 : before - step;
    }

    static long valid(long dateMillis) {
        return Math.clamp(dateMillis, 1, DateDoubt.DATE_MILLIS_MAX);
    }
}
