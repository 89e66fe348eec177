package org.bellwether.resp.statistics;

import java.util.concurrent.atomic.LongAdder;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;

/// Totals since the start, or since `CONFIG RESETSTAT`.
public final class Counters {
    public long connections;
    public long refused;
    public long commands;
    /// Connections closed because of the memory that they held.
    public long evicted;
    public long errors;
    public long receivedBytes;
    public long sentBytes;
    /// Sent by the loops of the sockets, in addition to [#sentBytes].
    public final LongAdder batchedBytes = new LongAdder();
    /// Keys that reads have looked up, and found or not.
    public long hits;
    public long misses;

    public void reset() {
        connections = 0;
        refused = 0;
        commands = 0;
        evicted = 0;
        errors = 0;
        receivedBytes = 0;
        sentBytes = 0;
        batchedBytes.reset();
        hits = 0;
        misses = 0;
    }

    public long allSentBytes() {
        return sentBytes + batchedBytes.sum();
    }

    public void countLookups(Result result) {
        if (result instanceof Result.Found || result instanceof Result.Described) {
            hits++;
        } else if (result instanceof Result.Absent) {
            misses++;
        } else if (result instanceof Result.Batch(var results)) {
            for (var each : results)
                countLookups(each);
        } else if (result instanceof Result.Steps(var outcomes)) {
            for (var each : outcomes)
                if (each instanceof Outcome.Applied(var found, var _)) countLookups(found);
        }
    }
}
