package org.bellwether.archive.importing;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.bellwether.api.Bytes;
import org.bellwether.archive.importing.commands.FunctionLibraries;
import org.bellwether.archive.importing.commands.ImportedCommand;
import org.bellwether.archive.resp.ServerError;
import org.bellwether.redis.dump.ValuePart;

/// The requirements that a cluster must meet to load a snapshot. Any thread may add to them.
public final class SnapshotNeeds {
    /// `maxmemory` counts so much for each row, and a key has one row at least.
    private static final int ROW_BYTES = 48;

    /// A lower bound, because the elements of collections take more than their bytes.
    private final LongAdder storedBytes = new LongAdder();
    private final LongAccumulator elementBytesMax = new LongAccumulator(Math::max, 0);
    private final Queue<ImportedCommand> libraries = new ConcurrentLinkedQueue<>();

    public void addKey(Bytes name) {
        storedBytes.add((long) ROW_BYTES + name.length());
    }

    public void addPart(ValuePart part, long bytes) {
        storedBytes.add(bytes);
        // A long string is written in parts.
        if (!(part instanceof ValuePart.WholeString)) elementBytesMax.accumulate(bytes);
    }

    public void addLibraries(ImportedCommand command) {
        libraries.add(command);
    }

    /// Called just before the cluster's keys are deleted. Only a node can compile libraries of
    /// functions, so this loads them.
    ///
    /// @throws ImportException if the cluster has keys, and would refuse a part of the snapshot
    void requireOf(ClusterConnection cluster) {
        if (cluster.keyCounts().isEmpty()) return;
        requireMemory(cluster);
        requireLongestElement(cluster);
        cluster.require(FunctionLibraries.SUBJECT, node -> {
            try {
                FunctionLibraries.changeAllOrNone(node, libraries);
            } catch (ServerError refused) {
                // The old keys will make room, and the copy brings the libraries again.
                if (!refused.hasCode("OOM")) throw refused;
            }
            return null;
        });
    }

    /// A cluster that evicts takes any amount, and the import warns of that.
    private void requireMemory(ClusterConnection cluster) {
        var memory = cluster.require("INFO", node -> node.info("memory"));
        long limit = Long.parseLong(memory.getOrDefault("maxmemory", "0"));
        boolean evicts = !"noeviction".equals(memory.get("maxmemory_policy"));
        if (limit == 0 || evicts || storedBytes.sum() <= limit) return;
        throw ImportException.refused("the data needs at least %,d bytes, and maxmemory is %,d"
                .formatted(storedBytes.sum(), limit)
                + ". No key was deleted. Raise maxmemory, and run the import again");
    }

    /// The limit depends on the nodes' memory, and a read of that size meets it too.
    private void requireLongestElement(ClusterConnection cluster) {
        int bytes = elementBytesMax.intValue();
        if (bytes <= ImportedCommand.PART_BYTES) return;
        cluster.require("the longest element, for which its nodes need more memory",
                node -> node.call("SISMEMBER", "bellwether:import:absent",
                        new byte[bytes]));
    }
}
