package org.bellwether.archive.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import org.bellwether.api.Bytes;
import org.bellwether.api.Settings;
import org.bellwether.archive.importing.commands.FunctionLibraries;
import org.bellwether.archive.importing.commands.ImportedCommand;
import org.bellwether.archive.resp.RespSocket;
import org.bellwether.archive.resp.ServerError;
import org.bellwether.redis.dump.ValuePart;
import org.bellwether.store.KeySelection;
import org.bellwether.store.Quota;

/// The requirements that a cluster must meet to load a snapshot. Any thread may add to them.
public final class SnapshotNeeds {
    /// `maxmemory` counts so much for each row, and a key has one row at least.
    private static final int ROW_BYTES = 48;

    private static final int ELEMENT_BYTES = 5;

    /// A lower bound: sorted sets and streams take more.
    private final LongAdder storedBytes = new LongAdder();
    private final LongAccumulator elementBytesMax = new LongAccumulator(Math::max, 0);
    private final Queue<ImportedCommand> libraries = new ConcurrentLinkedQueue<>();

    public void addKey(Bytes name) {
        storedBytes.add((long) ROW_BYTES + name.length());
    }

    public void addPart(ValuePart part, long bytes) {
        storedBytes.add(bytes + overheadOf(part));
        // A long string is written in parts.
        if (!(part instanceof ValuePart.WholeString)) elementBytesMax.accumulate(bytes);
    }

    private static int overheadOf(ValuePart part) {
        return switch (part) {
            case ValuePart.ListItem _, ValuePart.SetItem _, ValuePart.HashItem _ -> ELEMENT_BYTES;
            case ValuePart.SortedItem _, ValuePart.StreamItem _ -> ELEMENT_BYTES + Long.BYTES;
            default -> 0;
        };
    }

    public void addLibraries(ImportedCommand command) {
        libraries.add(command);
    }

    /// Called just before the cluster's keys are deleted. Only a node can compile libraries of
    /// functions, so this loads them.
    ///
    /// @throws ImportException if the cluster has keys, and would refuse a part of the snapshot
    void requireOf(ClusterConnection cluster, KeySelection target) {
        if (cluster.keyCounts().isEmpty()) return;
        requireMemory(cluster, target);
        requireQuotas(cluster, target);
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
    private void requireMemory(ClusterConnection cluster, KeySelection target) {
        var memory = cluster.require("INFO", node -> node.info("memory"));
        long limit = Long.parseLong(memory.getOrDefault("maxmemory", "0"));
        boolean evicts = !"noeviction".equals(memory.get("maxmemory_policy"));
        long usedBytes = Long.parseLong(memory.getOrDefault("used_memory", "0"));
        if (limit == 0 || evicts || storedBytes.sum() + usedBytes <= limit) return;
        // That figure includes history, and keys that were just flushed.
        long otherBytes = target.isAll() ? 0 : bytesOutside(cluster, target);
        if (storedBytes.sum() + otherBytes <= limit) return;
        throw ImportException.refused("the data needs at least %,d bytes, and maxmemory is %,d"
                .formatted(storedBytes.sum() + otherBytes, limit)
                + ". No key was deleted. Raise maxmemory, and run the import again");
    }

    private static long bytesOutside(ClusterConnection cluster, KeySelection range) {
        var total = new LongAdder();
        KeyPages.ofCluster(cluster, KeySelection.ALL,
                (database, keys) -> total.add(cluster.require("MEMORY USAGE", node -> {
                    node.select(database);
                    for (var key : keys)
                        node.add("MEMORY", "USAGE", key);
                    node.flush();
                    long bytes = 0;
                    for (var key : keys)
                        if (node.read() instanceof Long size && !range.contains(database, key))
                            bytes += size;
                    return bytes;
                })));
        return total.sum();
    }

    private void requireQuotas(ClusterConnection cluster, KeySelection target) {
        var values = new TreeMap<String, String>();
        cluster.require("CONFIG GET", node -> {
            var words = RespSocket.list(node.call("CONFIG", "GET", "quota-*"), 0);
            for (int i = 0; i + 1 < words.size(); i += 2)
                values.put(RespSocket.text(words.get(i)),
                        new String(RespSocket.bytes(words.get(i + 1)), UTF_8));
            return null;
        });
        for (var quota : Quota.allIn(new Settings(values))) {
            if (quota.bytesMax() == 0 || storedBytes.sum() <= quota.bytesMax()
                    || !quota.keys().contains(target.database(), target.prefix()))
                continue;
            throw ImportException
                    .refused("the data needs at least %,d bytes, and the quota of %s is %,d"
                            .formatted(storedBytes.sum(), quota.keys(), quota.bytesMax())
                            + ". No key was deleted. Raise the quota, and run the import again");
        }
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
