package org.bellwether.resp.connection;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the writes of a client that has left ahead of later writes to the same keys, on all Redis
/// ports of one node (ADR 4).
///
/// A client that times out closes its connection, and writes again on a new one. Its old writes
/// must still run, because TCP cannot tell a close from a half-close. But they may wait in their
/// connection, or lose their place on the leader. So when its input ends, a connection leaves a
/// [WriteBacklog] here, and a write that arrives after that starts only once those to its keys have
/// their outcomes.
///
/// A write waits only for connections that ended before it arrived, so there is no deadlock.
/// Clients that time out together do not wait for each other.
public final class AbandonedWrites {

    /// A write that would need more lookups waits for all writes of each backlog.
    private static final int LOOKUPS_MAX = 100_000;
    /// The blocking commands that store something, which an abandoned write could replace.
    private static final Set<String> BLOCKING_MOVES = Set.of("blmove", "brpoplpush");

    /// Each with the number of the last request that arrived before it.
    private final SequencedMap<WriteBacklog, Long> backlogs = new LinkedHashMap<>();
    private long lastNumber;

    /// Numbers the requests of all connections in the order of their arrival.
    long nextNumber() {
        return ++lastNumber;
    }

    public boolean isEmpty() {
        return backlogs.isEmpty();
    }

    /// The part of one connection.
    final class OfConnection {
        private final ConnectionStore store;
        private final PendingRequests pending;
        private boolean hasLeft;
        private @Nullable WriteBacklog own;
        private boolean wasStuck;
        private boolean isWaiting;
        /// The last request that had to wait.
        private long heldNumber;

        OfConnection(ConnectionStore store, PendingRequests pending) {
            this.store = store;
            this.pending = pending;
        }

        /// Whether the next request must wait. If so, the connection gets a turn when that may end.
        /// A blocking pop waits in the store, where its timeout and the close of its client end it.
        boolean holds(ReceivedRequest next) {
            if (next.mayBlock() && !BLOCKING_MOVES.contains(next.name())) return false;
            if (isWaiting || backlogs.isEmpty() || next.joinsTransaction()) return isWaiting;
            var keys = WriteBacklog.keysOf(
                    next.isExec() ? next.session().multi().queued() : List.of(next),
                    LOOKUPS_MAX / backlogs.size());
            if (keys.length == 0) return false;
            for (var each : backlogs.reversed().entrySet()) {
                isWaiting = each.getValue() < next.number()
                        && each.getKey().await(keys, this::resume);
                if (isWaiting) break;
            }
            if (isWaiting) heldNumber = next.number();
            return isWaiting;
        }

        boolean isWaiting() {
            return isWaiting;
        }

        /// Whether the next request waits here, or has had no turn since.
        boolean hasHeldNext() {
            var next = pending.firstWaiting();
            return next != null && next.number() == heldNumber;
        }

        /// Also called when the waiting request fails.
        void resume() {
            isWaiting = false;
            store.parts().turn().request();
        }

        /// Called when the client can send nothing more, and all its requests are parsed.
        void onLeft() {
            if (hasLeft) return;
            hasLeft = true;
            own = WriteBacklog.of(pending.started(), pending.waiting(),
                    store.parts().session().multi());
            if (own != null) backlogs.put(own, lastNumber);
            onProgress();
        }

        /// Lets the writes of other connections follow those that have their outcomes.
        void onProgress() {
            if (own == null) return;
            var first = pending.first();
            var next = pending.oldest();
            // Clients that send one write and leave must not take a commit each.
            boolean isPlaced = first != null && own.isLastWrite(first.parsed().number())
                    && store.keepsItsPlace(first);
            if (next == null || isPlaced || !own.advanceTo(next.number())) withdraw();
        }

        /// Called every second. A client that leaves its replies unread must not block keys, and a
        /// held write may have the memory that this connection waits for.
        void withdrawIfStuck() {
            var parts = store.parts();
            boolean isStuck = own != null && parts.life().hasSocket()
                    && (parts.output().isClogged() || parts.quota().awaitsReservation());
            if (isStuck && wasStuck) withdraw();
            wasStuck = isStuck;
        }

        /// Holds no other write any more.
        void withdraw() {
            hasLeft = true;
            if (own == null) return;
            backlogs.remove(own);
            own.advanceTo(Long.MAX_VALUE);
            own = null;
        }

        long heldBytes() {
            return own == null ? 0 : own.heldBytes();
        }
    }
}
