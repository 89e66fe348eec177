package org.bellwether.node.membership;

import java.time.Duration;
import org.bellwether.api.CatchUp;
import org.bellwether.node.snapshots.SnapshotSource;
import org.jspecify.annotations.Nullable;

/// Estimates the progress of one node that catches up, in bytes of a snapshot, if it needs one, and of the log. Writes
/// that arrive meanwhile count as missing, too.
final class CatchUpProgress {
    private static final long SECOND = 1_000_000_000L;
    /// Below this share, the time left is unknown.
    private static final double SHARE_MIN = 0.01;

    private @Nullable Long snapshotStartedNanos;
    private long logBytesAtStart;
    private long snapshotBytes;
    private long ratedNanos;
    private long ratedBytes;
    private long bytesPerSecond;
    /// The balance when the current kind of transfer began, and when that was.
    private @Nullable Long balanceAtStart;
    private long startedNanos;
    private boolean bySnapshot;
    private CatchUp latest = new CatchUp(0, 0, null);

    /// @param logBytes payload bytes of all entries sent to the node in this term
    CatchUpProgress(long logBytes, long nowNanos) {
        this.logBytesAtStart = logBytes;
        this.ratedNanos = nowNanos;
    }

    CatchUp latest() {
        return latest;
    }

    /// @param snapshot        null if none is being sent
    /// @param logBytes        payload bytes of all entries sent to the node in this term
    /// @param logBytesMissing size of the entries that the node has neither applied nor received in a snapshot
    void update(SnapshotSource.@Nullable Progress snapshot, long logBytes, long logBytesMissing,
            long nowNanos) {
        long missing = logBytesMissing;
        double shareMin = latest.share();
        if (snapshot != null) {
            if (snapshotStartedNanos == null || snapshotStartedNanos != snapshot.startedNanos()) {
                // Another snapshot replaces everything that the node had received.
                snapshotStartedNanos = snapshot.startedNanos();
                logBytesAtStart = logBytes;
                shareMin = 0;
                ratedBytes = 0;
                balanceAtStart = null;
            }
            snapshotBytes = snapshot.bytes();
            missing += bytesLeft(snapshot);
        }
        long received = snapshotBytes + logBytes - logBytesAtStart;
        rate(received, nowNanos);
        double share = received == 0 ? 0 : (double) received / (received + missing);
        long balance = snapshotBytes - logBytesMissing;
        latest = new CatchUp(Math.max(shareMin, share), bytesPerSecond,
                share < SHARE_MIN ? null : timeLeft(snapshot != null, balance, missing, nowNanos));
    }

    /// All keys count as equally large.
    private static long bytesLeft(SnapshotSource.Progress snapshot) {
        long keys = Math.max(1, snapshot.keys());
        return (long) ((double) snapshot.bytes() / keys
                * Math.max(0, snapshot.keysTotal() - keys));
    }

    private void rate(long received, long nowNanos) {
        long elapsed = nowNanos - ratedNanos;
        if (elapsed < SECOND) return;
        bytesPerSecond = (long) ((received - ratedBytes) * (double) SECOND / elapsed);
        ratedNanos = nowNanos;
        ratedBytes = received;
    }

    /// Returns null if clients write as fast as the node catches up.
    ///
    /// @param balance received bytes of the snapshot, less the missing bytes of the log. It gives the speed, because
    ///     `missing` contains an estimate that grows when large keys follow small ones.
    private @Nullable Duration timeLeft(boolean nowBySnapshot, long balance, long missing,
            long nowNanos) {
        if (balanceAtStart == null || bySnapshot != nowBySnapshot) {
            bySnapshot = nowBySnapshot;
            balanceAtStart = balance;
            startedNanos = nowNanos;
            return null;
        }
        long gained = balance - balanceAtStart;
        return gained <= 0
                ? null
                : Duration.ofNanos((long) ((double) missing / gained * (nowNanos - startedNanos)));
    }
}
