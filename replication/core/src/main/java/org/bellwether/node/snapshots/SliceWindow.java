package org.bellwether.node.snapshots;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// The slices of a snapshot that the receiver has requested and not got yet. With several on their way,
/// the round trip does not limit the rate. They share a link with heartbeats, so their number falls
/// when they wait behind each other for long.
final class SliceWindow {
    static final int SLICES_MAX = 16;
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(500).toNanos();

    private final Deque<Long> requestedNanos = new ArrayDeque<>();
    private int size = 1;
    /// The head is part 0.
    private int lastReceived;

    int lastReceived() {
        return lastReceived;
    }

    int lastRequested() {
        return lastReceived + requestedNanos.size();
    }

    boolean isEmpty() {
        return requestedNanos.isEmpty();
    }

    /// @param unstored slices that have arrived, and still take memory
    boolean hasRoom(int unstored) {
        return requestedNanos.size() < size && requestedNanos.size() + unstored <= size;
    }

    /// Returns the number of the next slice to request.
    int request(long nowNanos) {
        requestedNanos.addLast(nowNanos);
        return lastRequested();
    }

    /// @return false if this is not the slice that comes next
    boolean receive(int part, long nowNanos) {
        if (isEmpty() || part != lastReceived + 1) return false;
        lastReceived = part;
        boolean isLate = nowNanos - requestedNanos.removeFirst() > DELAY_NANOS_MAX;
        size = Math.clamp(isLate ? size - 1 : size + 1, 1, SLICES_MAX);
        return true;
    }

    /// Forgets the requests for slices that do not exist.
    void end() {
        requestedNanos.clear();
    }
}
