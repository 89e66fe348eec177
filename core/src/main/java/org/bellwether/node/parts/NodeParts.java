package org.bellwether.node.parts;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.log.Identity;
import org.bellwether.log.LogStore;
import org.bellwether.machine.Machine;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.RandomSource;
import org.bellwether.storage.Storage;
import org.bellwether.transport.Transport;

/// Everything that a node is built from. The server uses Netty's loop, a disk thread, a segmented
/// log in a folder, and sockets. The simulation uses the same log on a faulty disk, virtual time
/// and a faulty network.
///
/// @param joinRecord  identity of this node until its log lists it
/// @param ids         creates IDs for joining nodes: unique, and sortable by time
/// @param disk        runs calls of the log one after the other, outside the loop
/// @param background  runs long tasks one after the other, outside the loop: reading and writing
///                    whole tables
/// @param machine     the state machine; its tables are in `storage`
/// @param wallMillis  the wall clock in milliseconds since 1970, for events and for the cluster's clocks
/// @param onHalt      called once, on the loop, when the node had to stop: a failed or hanging
///                    disk, damaged data, or a broken invariant. The node sends nothing more, and
///                    the process should end
/// @param wrongTables keeps tables that turned out to be wrong
/// @param replaceable parts that tests replace
public record NodeParts(Identity identity, JoinRecord joinRecord, Supplier<NodeId> ids,
        ClusterConfig config,
        MaintenanceConfig maintenance, Limits limits, Loop loop, Executor disk, LogStore log,
        Executor background, Storage storage, Machine machine, Transport transport,
        RandomSource random,
        LongSupplier wallMillis, Consumer<? super Throwable> onHalt, WrongTablesArchive wrongTables,
        ReplaceableParts replaceable) {

    public NodeParts withLoop(Loop other) {
        return new NodeParts(identity, joinRecord, ids, config, maintenance, limits, other, disk,
                log,
                background, storage, machine, transport, random, wallMillis, onHalt, wrongTables,
                replaceable);
    }

    /// Returns the deadline for this timeout on the loop's clock.
    public long deadlineNanos(Duration timeout) {
        long millisMax = limits.timeoutMillisMax();
        // The longest timeouts do not fit into milliseconds.
        long millis = timeout.toSeconds() > millisMax / 1_000
                ? millisMax
                : timeout.isNegative() ? 0 : Math.min(timeout.toMillis(), millisMax);
        return loop.nanoTime() + millis * 1_000_000;
    }
}
