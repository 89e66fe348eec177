package org.bellwether.node.reads;

import java.time.Duration;

/// Decides whether a read waits for the entry that expires a key or a hash field whose time has passed. If it took the key for absent by its
/// own clock, a later read on another node could find the key again.
///
/// All times are [org.bellwether.storage.Stamp#elapsedMillis].
final class ExpiryWait {
    static final Duration RETRY = Duration.ofMillis(2);

    /// After this time the leader is gone or busy, and reads must not stall.
    private static final int MILLIS_MAX = 250;
    /// On a replica that lags, each attempt can find a newer value that has expired too.
    private static final int ATTEMPTS_MAX = 250;

    /// When a read found the log behind. All reads share one wait until the log has reached that time.
    private long behindSince;
    /// When the key of that read expired.
    private long awaitedEnd;
    private long beganRunning;

    /// Returns the `end` for a read that knows only that something has expired since the last applied
    /// entry. It lies so far back that the read gets no wait of its own.
    static long unknownEnd(long began, long applied) {
        return Math.max(applied + 1, began - MILLIS_MAX);
    }

    /// @param end     when the key expires
    /// @param applied the time of the last applied entry
    /// @param earlier the number of earlier attempts of this read
    /// @param running milliseconds without pauses, in which this node could not apply the entry
    boolean continues(long end, long now, long applied, int earlier, long running) {
        if (now < end || earlier >= ATTEMPTS_MAX) return false;
        // An idle log stays at the entry that the earlier reads have waited for.
        if (applied >= behindSince || applied >= awaitedEnd && end > behindSince) {
            behindSince = now;
            awaitedEnd = end;
            beganRunning = running;
        }
        return now - end < MILLIS_MAX || running - beganRunning < MILLIS_MAX;
    }
}
