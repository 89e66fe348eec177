package org.bellwether.resp.connection;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.frontend.connections.ClientMemory;

/// Runs the connections of one port at the end of each turn of the event loop, after all sockets
/// are read. So each connection sends its replies with one write.
final class PortTurns {

    private static final int ANSWERED_TOGETHER_MAX = 8;

    private final EventLoop loop;
    private final ClientMemory memory;
    private final TurnLimit limit;
    private List<Turn> requested = new ArrayList<>();
    private long turnNanos;

    PortTurns(EventLoop loop, ClientMemory memory) {
        this.loop = loop;
        this.memory = memory;
        this.limit = new TurnLimit(loop);
        this.turnNanos = loop.ticker().nanoTime();
    }

    /// The turn of one connection.
    final class Turn {
        private final Runnable work;
        private boolean isRequested;

        /// @param work must call [#onDone]
        Turn(Runnable work) {
            this.work = work;
        }

        /// Does nothing until the last requested turn is done.
        void request() {
            if (isRequested) return;
            isRequested = true;
            if (requested.isEmpty()) loop.execute(() -> {
                run();
                limit.end();
            });
            requested.add(this);
        }

        void onDone() {
            isRequested = false;
        }

        /// Returns when the end of this turn began. One look at the clock serves all its replies.
        long nanos() {
            return turnNanos;
        }

        TurnLimit limit() {
            return limit;
        }
    }

    /// Called when all received bytes of a connection are parsed. If many connections are read in
    /// one turn, this answers some of them early, while their data is still in the CPU's caches.
    void onRead() {
        if (requested.size() >= ANSWERED_TOGETHER_MAX) run();
    }

    private void run() {
        turnNanos = loop.ticker().nanoTime();
        limit.begin(turnNanos);
        var due = requested;
        requested = new ArrayList<>();
        for (var turn : due)
            turn.work.run();
        memory.evictIfOverLimit();
    }
}
