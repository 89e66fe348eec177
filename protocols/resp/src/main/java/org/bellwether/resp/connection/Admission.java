package org.bellwether.resp.connection;

import java.time.Duration;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides how much work the Redis clients of one port have in the store (ADR 4).
///
/// The store serves requests in their order, so a client waits for all that was admitted before.
/// The connections that have running requests therefore divide a short window of expected execution
/// time equally. A request takes a *permit* from its connection's [AdmissionShare] when it starts,
/// and returns it with its outcome, whether or not the client reads the reply. One request of each
/// connection can always run, so none waits for a permit that another client holds.
final class Admission {
    private static final Logger log = LoggerFactory.getLogger(Admission.class);
    static final long WINDOW_NANOS = Duration.ofMillis(50).toNanos();
    /// The cost of a request beside its execution. It limits the number of quick ones.
    static final long REQUEST_NANOS = 5_000;
    /// The cost of replicating and storing a byte of a request.
    static final long BYTE_NANOS = 20;
    /// Smaller batches would cost throughput.
    private static final long SHARE_NANOS_MIN = 32 * REQUEST_NANOS;

    /// The times of all clients, for a command that is new to a connection.
    final CostEstimates estimates = new CostEstimates(512);
    private final RateLimitedLogger lines = new RateLimitedLogger(log);
    private int busyConnections;

    boolean fitsIntoShare(long nanos) {
        if (nanos <= SHARE_NANOS_MIN || nanos * busyConnections <= WINDOW_NANOS) return true;
        if (lines.isDebugDue()) {
            log.debug(
                    "a Redis pipeline waits for its earlier commands: it needs about {} ms, and {}"
                            + " busy connections share {} ms",
                    Math.round(nanos / 1e5) / 10.0, busyConnections,
                    WINDOW_NANOS / 1_000_000);
        }
        return false;
    }

    void onBusy() {
        busyConnections++;
    }

    void onIdle() {
        busyConnections--;
    }

    int busyConnections() {
        return busyConnections;
    }
}
