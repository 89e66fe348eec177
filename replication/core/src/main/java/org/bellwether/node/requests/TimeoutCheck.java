package org.bellwether.node.requests;

/// A time at which the node looks for overdue calls.
///
/// @param nanos        by the loop's clock
/// @param stalledNanos for how long the node has seen no progress of a quorum
public record TimeoutCheck(long nanos, long stalledNanos) {
    /// Returns a check in which only the deadlines count, also those of patient callers.
    public static TimeoutCheck ofDeadlines(long nanos) {
        return new TimeoutCheck(nanos, Long.MAX_VALUE);
    }
}
