package org.bellwether.frontend.connections;

import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of [LongValueMemory] that one connection uses or waits for.
public final class LongValueQuota {
    /// A reservation counts at least as this part of the memory. That limits the reads that wait for the background thread.
    private static final int SMALLEST_PART = 32;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final ClientMemory memory;
    private final ClientConnection connection;
    private final List<Reservation> open = new ArrayList<>(0);
    private final List<Reservation> answered = new ArrayList<>(0);
    private boolean closed;

    public LongValueQuota(ClientMemory memory, ClientConnection connection) {
        this.memory = memory;
        this.connection = connection;
    }

    /// Returns a reservation of no bytes, for one request.
    public Reservation newReservation() {
        return new Reservation();
    }

    /// Keeps the memory until [#onRepliesWritten] is called and the reply has left.
    public void releaseAfterReply(Reservation reservation) {
        reservation.isInStore = false;
        reservation.grantedNanos = System.nanoTime();
        if (closed)
            reservation.release();
        else
            answered.add(reservation);
    }

    /// Called after the replies to all answered requests were written to the channel.
    public void onRepliesWritten() {
        if (answered.isEmpty()) return;
        var sent = List.copyOf(answered);
        answered.clear();
        var channel = connection.channel();
        ClientSocket.of(channel).whenDone(channel.writeAndFlush(Unpooled.EMPTY_BUFFER),
                () -> sent.forEach(Reservation::release));
    }

    /// Releases the reservations, except those of requests that the store still holds: these end with
    /// [#releaseAfterReply]. Requests that wait continue, so that they are answered.
    public void close() {
        closed = true;
        for (var each : List.copyOf(open)) {
            if (each.isInStore && memory.longValues().isGranted(each)) continue;
            each.release();
            each.resume();
        }
    }

    /// The memory for the long values of one request.
    public final class Reservation {
        long bytes;
        long grantedNanos;
        /// Whether it holds the reply to a write.
        boolean isForReply;
        /// Whether its request waits for the store, which has timeouts of its own.
        boolean isInStore;
        private @Nullable Runnable reserved;

        private Reservation() {}

        /// Asks for memory, unless this reservation has as much or waits for it.
        ///
        /// @param onReserved run later in place of an earlier one, if this method returns false
        /// @return whether the memory is reserved
        public boolean reserve(long wanted, Runnable onReserved) {
            if (closed) return true;
            if (wanted <= bytes) {
                if (memory.longValues().isGranted(this)) return true;
                reserved = onReserved;
                return false;
            }
            release();
            bytes = Math.max(wanted, totalBytesMax() / SMALLEST_PART);
            open.add(this);
            if (memory.longValues().request(this)) return true;
            reserved = onReserved;
            checkLater();
            return false;
        }

        /// Like [#reserve], for a request that has arrived.
        public boolean reserveForStore(long wanted, Runnable onReserved) {
            isInStore = true;
            return reserve(wanted, onReserved);
        }

        /// Releases the memory that a complete request does not use.
        public void shrinkTo(long usedBytes) {
            isInStore = true;
            long kept = Math.max(usedBytes, totalBytesMax() / SMALLEST_PART);
            if (kept < bytes) memory.longValues().shrink(this, kept);
        }

        /// Takes memory for the reply to a write, even beyond the limit, because that reply exists
        /// and must not be lost.
        public void takeForReply(long replyBytes) {
            if (closed) return;
            open.remove(this);
            open.add(this);
            isInStore = false;
            reserved = null;
            memory.longValues().takeForReply(this, replyBytes);
        }

        private void checkLater() {
            ClientSocket.of(connection.channel()).schedule(CHECK_INTERVAL, () -> {
                if (reserved == null || bytes == 0) return;
                memory.longValues().evictOverdue(System.nanoTime());
                checkLater();
            });
        }

        /// Releases the memory, or stops waiting for it.
        public void release() {
            if (!open.remove(this)) return;
            memory.longValues().release(this);
            bytes = 0;
        }

        long unusedBytes() {
            return Math.max(0, bytes - connection.recount());
        }

        boolean belongsTo(ClientMemory.Client client) {
            return connection.equals(client);
        }

        long totalBytesMax() {
            return memory.longValueBytesMax();
        }

        void resume() {
            var waiting = reserved;
            reserved = null;
            if (waiting != null) waiting.run();
        }

        void closeIfReset() {
            ClientSocket.of(connection.channel()).closeIfReset();
        }

        void evict() {
            if (closed)
                release();
            else
                connection.evict(bytes);
        }
    }
}
