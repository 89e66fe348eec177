package org.bellwether.resp.statistics;

/// The duration of one call.
///
/// @param executionMicros the time that nodes have worked on it
/// @param latencyMicros   the time from its start to its reply, with the wait for disks and nodes
public record CommandTime(long executionMicros, long latencyMicros) {
    /// For the commands of a transaction, whose time counts for its `EXEC`.
    public static final CommandTime SHORTEST = new CommandTime(1, 1);

    public static CommandTime ofNanos(long execution, long latency) {
        return new CommandTime(Math.max(1, execution / 1_000), Math.max(1, latency / 1_000));
    }
}
