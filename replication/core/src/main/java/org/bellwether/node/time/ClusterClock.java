package org.bellwether.node.time;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.bellwether.storage.DateDoubt;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// This node's estimate of the cluster's two clocks: the last logged [Stamp], plus the time since
/// then by the monotonic clock. Pure.
///
/// **Wall clocks count only as a majority** ([ClockRange#ofMajority]). The date moves into the
/// majority's range, and otherwise runs on. So it stays right if one of two answering voters is wrong.
///
/// **The elapsed time follows the date only across a gap**: the time from an entry until now, if
/// this node has not heard that entry's leader tell its time, as after a start. The gap ends when the
/// majority confirms the date. It does not count where that could expire a key early:
/// * for as far as the logged date may have been behind ([DateDoubt]);
/// * beyond this node's own estimate, if it was running;
/// * while a key lives whose TTL this leader has set during the gap, or its unapplied entries
///   might set one.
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
    private static final long WAIT_MILLIS_MAX = 2_000;
    /// A gap below this fraction of a set-back is no correction of it.
    private static final long CORRECTION_RATIO = 1_000;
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
    private @Nullable Gap gap;

    /// The elapsed time at a moment of the monotonic clock. In nanoseconds it could overflow.
    private record Elapsed(long millis, long atNanos) {
        long at(long nowNanos) {
            return millis + Math.max(0, nowNanos - atNanos) / NANOS;
        }

    }

    private static final class Gap {
        /// This node's estimate before the gap; null after a start.
        final @Nullable Elapsed limit;
        long latestDeadline;
        @Nullable
        Long waitsSinceNanos;

        Gap(@Nullable Elapsed limit) {
            this.limit = limit;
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
        var limit = gap != null ? gap.limit : isRunning ? elapsed : null;
        gap = stamp.hasDate() && !stamp.doubt().isUnconfirmed() ? new Gap(limit) : null;
        isConfirmed = !stamp.hasDate();
        logged = stamp;
        set(stamp.elapsedMillis(), nowNanos);
    }

    /// Receives the leader's elapsed time. A new leader's may be behind the log until it has applied
    /// the last entry.
    void heard(long elapsedMillis, long nowNanos) {
        long next = Math.max(elapsedMillis, logged.elapsedMillis());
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
        if (gap != null) gap.latestDeadline = Math.max(gap.latestDeadline, deadline);
    }

    /// Returns the time now as the log has it: with the date that follows from the last entry.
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
            if (!countDowntime(gap, now, majority, nowNanos)) return withDoubt(now, true);
            now = now(nowNanos, wallMillis);
        }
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

    /// Returns false if the downtime must wait for a moment without an entry under way.
    private boolean countDowntime(Gap open, Stamp now, ClockRange majority, long nowNanos) {
        long millis = majority.earliest() - now.dateMillis();
        long setBack = logged.doubt().setBackMillis();
        if (millis > setBack / CORRECTION_RATIO) millis -= setBack;
        if (open.limit != null)
            millis = Math.min(millis, open.limit.at(nowNanos) - now.elapsedMillis());
        if (millis <= 0 || open.latestDeadline > now.elapsedMillis()) return true;
        if (hasEntryUnderWay.getAsBoolean()) {
            if (millis <= AGREEMENT_MILLIS) return true;
            if (open.waitsSinceNanos == null) open.waitsSinceNanos = nowNanos;
            return nowNanos - open.waitsSinceNanos > WAIT_MILLIS_MAX * NANOS;
        }
        elapsed = new Elapsed(now.elapsedMillis() + millis, nowNanos);
        return true;
    }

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
