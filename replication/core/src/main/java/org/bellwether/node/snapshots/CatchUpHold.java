package org.bellwether.node.snapshots;

import java.util.ArrayDeque;
import java.util.Deque;

/// The part of the log that the receiver of a snapshot needs, until it has caught up.
///
/// If those entries are compacted, the receiver needs another snapshot, which takes as long as the
/// first, so it may never catch up. The limit for its lag therefore grows with the snapshot: up to
/// that size, the entries are the cheaper way.
final class CatchUpHold {
    /// The lag is known to this fraction of its limit.
    private static final int MARKS_PER_LIMIT = 16;
    /// A nearly full disk keeps only a small hold, whose size must be known.
    private static final long MARK_BYTES_MAX = 1 << 20;

    private final long lagBytesMax;
    /// The marks that the receiver has yet to reach.
    private final Deque<LogMark> ahead = new ArrayDeque<>();
    private LogMark reached;
    private LogMark latest;
    private long snapshotBytes;

    /// @param bytes size of the entries that this process has applied up to the index
    record LogMark(long index, long bytes) {}

    /// @param lagBytesMax in addition to the size of the snapshot
    CatchUpHold(LogMark snapshot, long lagBytesMax) {
        this.reached = snapshot;
        this.latest = snapshot;
        this.lagBytesMax = lagBytesMax;
    }

    void sent(int sliceBytes) {
        snapshotBytes += sliceBytes;
    }

    /// Called at each heartbeat.
    ///
    /// @param matchIndex the end of the receiver's log
    /// @return false if the receiver has caught up, or is too far behind
    boolean advance(LogMark applied, long matchIndex) {
        if (matchIndex >= latest.index) return false;
        latest = applied;
        while (!ahead.isEmpty() && ahead.getFirst().index <= matchIndex)
            reached = ahead.removeFirst();
        long limit = lagBytesMax + snapshotBytes;
        var last = ahead.isEmpty() ? reached : ahead.getLast();
        if (applied.bytes - last.bytes > Math.min(limit / MARKS_PER_LIMIT, MARK_BYTES_MAX))
            ahead.addLast(applied);
        return applied.bytes - reached.bytes <= limit;
    }

    long heldBytes() {
        return latest.bytes - reached.bytes;
    }

    long neededAfter() {
        return reached.index;
    }
}
