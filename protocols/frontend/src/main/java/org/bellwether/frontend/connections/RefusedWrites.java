package org.bellwether.frontend.connections;

import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs the writes of some clients that a limit has refused. Many libraries drop such an
/// error, and their users see only that a job never runs. Used only on the event loop.
public final class RefusedWrites {
    private static final Logger log = LoggerFactory.getLogger(RefusedWrites.class);

    private final String clients;
    private final RateLimitedLogger lines = new RateLimitedLogger(log);
    private long count;
    private long withoutSpace;

    /// @param clients for messages, such as `HTTP clients`
    public RefusedWrites(String clients) {
        this.clients = clients;
    }

    /// @param excess names the limit; it must not contain text of the client
    public void add(String excess) {
        count++;
        lines.warn("refused a write from {} that exceeds a limit ({} since the start): {}."
                + " Send less in one request; docs/guarantees.md lists the limits",
                clients, count,
                excess);
    }

    /// Counts the outcome of a write if it is such a refusal.
    public void addIfRefused(Outcome outcome) {
        if (outcome instanceof Outcome.Refused(Refusal.OverLimit over)) add(over.toString());
        if (outcome instanceof Outcome.Refused(Refusal.StorageFull _)) addWithoutSpace();
    }

    /// Counts a [Refusal.StorageFull], apart from the writes that are too large.
    public void addWithoutSpace() {
        withoutSpace++;
    }

    public long countWithoutSpace() {
        return withoutSpace;
    }

    /// Returns the number of refused writes since the start.
    public long count() {
        return count;
    }
}
