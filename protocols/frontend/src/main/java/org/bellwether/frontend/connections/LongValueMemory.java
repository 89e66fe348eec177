package org.bellwether.frontend.connections;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.bellwether.api.Limits;
import org.bellwether.frontend.connections.LongValueQuota.Reservation;
import org.bellwether.memory.MemoryGate;
import org.jspecify.annotations.Nullable;

/// Lets the clients of all ports take turns with large requests, and with values above
/// [Limits#valueBytesMax]. A request reserves its whole size before it is received, or before its
/// value is assembled, so requests that have begun can always finish. The others wait in order.
final class LongValueMemory {
    /// After this time, a client that keeps others waiting is disconnected.
    private static final Duration HELD_MAX = Duration.ofSeconds(60);
    /// The same for a request that has arrived. It may wait for the store, and then behind unread replies.
    private static final Duration IN_STORE_MAX = Duration.ofSeconds(150);
    /// Writes wait this long at most for a client to read a large reply.
    private static final Duration REPLY_WAIT_MAX = Duration.ofSeconds(3);

    private final SequencedSet<Reservation> waiting = new LinkedHashSet<>();
    private final SequencedSet<Reservation> granted = new LinkedHashSet<>();
    private long bytes;
    private @Nullable MemoryGate gate;

    void waitAt(MemoryGate ofNode) {
        gate = ofNode;
    }

    /// Returns the granted memory that no connection counts: it is not used yet, or its connection
    /// has closed.
    long promisedBytes() {
        return granted.isEmpty() ? 0 : granted.stream().mapToLong(Reservation::unusedBytes).sum();
    }

    /// Returns the memory of a client's requests that stays in use if its connection closes.
    long bytesInStore(ClientMemory.Client client) {
        return granted.stream().filter(each -> each.isInStore && each.belongsTo(client))
                .mapToLong(each -> each.bytes).sum();
    }

    /// @return whether the reservation is granted at once
    boolean request(Reservation reservation) {
        if (waiting.isEmpty() && gate != null) gate.onQueueEmpty();
        if (!waiting.isEmpty() || !fits(reservation)) {
            waiting.add(reservation);
            return false;
        }
        grant(reservation);
        return true;
    }

    /// A single reservation may exceed the limit for all.
    private boolean fits(Reservation reservation) {
        if (!granted.isEmpty() && bytes + reservation.bytes > reservation.totalBytesMax())
            return false;
        return gate == null || gate.admits(reservation.bytes, granted.isEmpty(), System.nanoTime());
    }

    private void grant(Reservation reservation) {
        granted.add(reservation);
        bytes += reservation.bytes;
        reservation.grantedNanos = System.nanoTime();
    }

    boolean isGranted(Reservation reservation) {
        return granted.contains(reservation);
    }

    void release(Reservation reservation) {
        if (granted.remove(reservation)) bytes -= reservation.bytes;
        waiting.remove(reservation);
        reservation.isForReply = false;
        grantWaiting();
    }

    void shrink(Reservation reservation, long keptBytes) {
        if (granted.contains(reservation)) bytes -= reservation.bytes - keptBytes;
        reservation.bytes = keptBytes;
        grantWaiting();
    }

    void takeForReply(Reservation reservation, long replyBytes) {
        if (granted.remove(reservation)) bytes -= reservation.bytes;
        waiting.remove(reservation);
        reservation.bytes = Math.max(reservation.bytes, replyBytes);
        reservation.isForReply = true;
        grant(reservation);
    }

    /// Returns the size of the large replies to writes that clients are reading. A reply that has
    /// waited for some seconds does not count.
    long recentReplyBytes() {
        if (granted.isEmpty()) return 0;
        long now = System.nanoTime();
        long replyBytes = 0;
        for (var each : granted) {
            if (each.isForReply && now - each.grantedNanos < REPLY_WAIT_MAX.toNanos())
                replyBytes += each.bytes;
        }
        return replyBytes;
    }

    void grantWaiting() {
        while (!waiting.isEmpty() && fits(waiting.getFirst())) {
            var next = waiting.removeFirst();
            grant(next);
            next.resume();
            next.closeIfReset();
        }
    }

    /// Called from time to time while a reservation waits.
    void evictOverdue(long nowNanos) {
        for (var each : List.copyOf(granted)) {
            if (nowNanos - each.grantedNanos > (each.isInStore ? IN_STORE_MAX : HELD_MAX).toNanos())
                each.evict();
            else if (!each.isInStore) each.closeIfReset();
        }
    }
}
