package org.bellwether.node;

/// How much work waits in a node, by its reason to wait.
///
/// @param writes           writes that wait for the end of the loop's turn, or for a leader
/// @param appendedEntries  log entries with writes of this leader that are not applied yet
/// @param forwardedWrites  writes that were sent to the leader, which has not answered
/// @param reads            reads that wait for a confirmation, for a write, for the disk or for their turn
/// @param logGroups        groups of log entries that wait until an earlier sync has finished
/// @param committedEntries committed entries that wait because the tables are congested
public record QueueLengths(int writes, int appendedEntries, int forwardedWrites, int reads,
        int logGroups, int committedEntries) {}
