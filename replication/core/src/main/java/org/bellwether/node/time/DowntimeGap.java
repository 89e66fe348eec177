package org.bellwether.node.time;

import java.util.concurrent.TimeUnit;
import org.bellwether.node.time.ClusterClock.Elapsed;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// The time since an entry whose leader this node has not heard tell its time, as after a start.
/// Only wall clocks can measure it. It ends when the majority confirms the date. Pure.
///
/// If the last entry is of 12:00, and the voters start at 13:00, the elapsed time jumps by that
/// hour of *downtime*, and a key with a TTL of 30 minutes is gone. Too little downtime only lets
/// keys live longer, but too much deletes them early. So each rule counts less:
///
/// 1. **A majority must show it.** If two of three voters answer, with 13:00 and 1970, nothing
///    counts. The hour counts when the third one answers with 13:00.
/// 2. **A recorded set-back is subtracted**, because the clocks may have been corrected since. With
///    a set-back of 1 hour, a gap of 3 hours counts as 2, and one of 30 minutes as nothing.
/// 3. **A gap of up to a thousandth of the set-back counts in full.** If the date was set back by
///    50 years, a gap of one hour cannot be its correction.
/// 4. **A node that was running counts no more than it has measured.** If its own clock had reached
///    12:01, and the wall clocks jump to 13:00, one minute counts.
/// 5. **Nothing counts while a key lives whose TTL was set during the gap.** In the first example,
///    a client may run `SET k v EX 60` before the third voter answers. The hour would delete `k`.
/// 6. **Nothing counts while an entry is under way**, because it may set such a TTL. The date waits
///    up to 2 s for a pause between entries, and then moves without the downtime. A downtime of up
///    to 1 s is dropped at once.
final class DowntimeGap {
    private static final long CORRECTION_RATIO = 1_000;
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final @Nullable Elapsed ownEstimate;
    private long latestDeadline;
    private @Nullable Long waitsSinceNanos;

    /// @param ownEstimate this node's elapsed time before the gap; null after a start
    DowntimeGap(@Nullable Elapsed ownEstimate) {
        this.ownEstimate = ownEstimate;
    }

    @Nullable
    Elapsed ownEstimate() {
        return ownEstimate;
    }

    void deadlineSet(long deadline) {
        latestDeadline = Math.max(latestDeadline, deadline);
    }

    /// Returns the downtime that rules 1 to 5 allow, beyond what `now` has already; 0 for none.
    long downtimeMillis(Stamp now, ClockRange majority, long nowNanos) {
        if (latestDeadline > now.elapsedMillis()) return 0;
        long millis = majority.earliest() - now.dateMillis();
        long setBack = now.doubt().setBackMillis();
        boolean mayBeCorrection = millis > setBack / CORRECTION_RATIO;
        if (mayBeCorrection) millis -= setBack;
        if (ownEstimate != null)
            millis = Math.min(millis, ownEstimate.at(nowNanos) - now.elapsedMillis());
        return Math.max(0, millis);
    }

    /// Whether the date must stay, so that this downtime can count after the entry under way. The
    /// first such call starts the wait of rule 6.
    boolean waitsForEntry(long downtimeMillis, long nowNanos) {
        if (downtimeMillis <= ClusterClock.AGREEMENT_MILLIS) return false;
        if (waitsSinceNanos == null) waitsSinceNanos = nowNanos;
        return nowNanos - waitsSinceNanos <= WAIT_NANOS_MAX;
    }
}
