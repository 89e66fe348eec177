package org.bellwether.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/// Limits the appends that a leader sends to one follower ahead of its acknowledgements.
///
/// Only a few appends may be *in flight*, which means not known to be in the follower's log. So a
/// follower that postpones appends slows the leader down. Appends that merely wait for the
/// follower's disk are limited in bytes, to as much as a window of full appends holds.
final class SendWindow {
    /// The objects that a follower keeps for each append until it is synced.
    private static final int APPEND_OVERHEAD_BYTES = 256;

    private final int appendsMax;
    private final long bytesMax;
    private final Deque<SentAppend> inFlight = new ArrayDeque<>();
    private final Deque<SentAppend> unsynced = new ArrayDeque<>();
    private long bytes;
    private int sentSinceHeartbeat;

    record SentAppend(long lastIndex, long entryBytes) {}

    SendWindow(RaftConfig config) {
        this.appendsMax = config.appendsInFlightMax();
        this.bytesMax = (long) appendsMax * config.appendBytesMax();
    }

    boolean hasRoom() {
        long appends = (long) inFlight.size() + unsynced.size();
        return appends < appendsMax || inFlight.size() < appendsMax
                && bytes + appends * APPEND_OVERHEAD_BYTES < bytesMax;
    }

    void add(SentAppend append) {
        inFlight.addLast(append);
        bytes += append.entryBytes;
        sentSinceHeartbeat++;
    }

    /// Whether to send an extra heartbeat, so that its reply makes room before the window is full.
    boolean needsHeartbeat() {
        return Math.min(sentSinceHeartbeat, inFlight.size()) > appendsMax / 2;
    }

    void heartbeatSent() {
        sentSinceHeartbeat = 0;
    }

    void receivedThrough(long index) {
        while (!inFlight.isEmpty() && inFlight.peekFirst().lastIndex <= index)
            unsynced.addLast(inFlight.removeFirst());
    }

    void acknowledgedThrough(long index) {
        receivedThrough(index);
        while (!unsynced.isEmpty() && unsynced.peekFirst().lastIndex <= index)
            bytes -= unsynced.removeFirst().entryBytes;
    }

    /// Forgets the appends that will be sent again. Those before them count as received.
    void rewindTo(long next) {
        receivedThrough(Long.MAX_VALUE);
        while (!unsynced.isEmpty() && unsynced.peekLast().lastIndex >= next)
            bytes -= unsynced.removeLast().entryBytes;
    }
}
