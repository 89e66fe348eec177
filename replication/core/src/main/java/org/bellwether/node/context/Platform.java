package org.bellwether.node.context;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.bellwether.api.NodeId;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.RandomSource;

/// The threads, the wall clock and the randomness of a node. The simulation replaces them all, so
/// that a seed repeats a run.
///
/// @param disk       runs calls of the log one after the other, outside the loop
/// @param lanes      threads for the log's [flights][org.bellwether.log.Runway], or none
/// @param background runs slow tasks one after the other, outside the loop: reading and writing
///                   whole tables
/// @param urgent     the same for the tasks that writes wait for
/// @param scripts    the same for slow read-only scripts, with the [stack][NodeLimits#PROGRAM_STACK_BYTES]
///                   that they need
/// @param wallMillis the wall clock in milliseconds since 1970
/// @param ids        creates IDs for joining nodes: unique, and sortable by time
public record Platform(Loop loop, Executor disk, List<Executor> lanes, Executor background,
        Executor urgent,
        Executor scripts,
        RandomSource random,
        LongSupplier wallMillis, Supplier<NodeId> ids) {
    /// Creates a platform without lanes, and with one executor for all slow tasks.
    public Platform(Loop loop, Executor disk, Executor background, RandomSource random,
            LongSupplier wallMillis, Supplier<NodeId> ids) {
        this(loop, disk, List.of(), background, background, background, random, wallMillis, ids);
    }

    public Platform withLoop(Loop other) {
        return new Platform(other, disk, lanes, background, urgent, scripts, random, wallMillis,
                ids);
    }

    /// Returns a random start for a series of request IDs, so that a late reply to a request from
    /// before a restart matches no new request.
    public long firstRequestId() {
        return (long) random.nextInt(Integer.MAX_VALUE) << 31;
    }
}
