package org.bellwether.legacy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.machine.Machine;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.call.Growth;
import org.bellwether.machine.keyspace.LargeStrings;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.tree.Tree;
import org.bellwether.node.context.LocalState;
import org.bellwether.storage.RowStorage;

/// Estimates the work of a write on each node that applies it, in the unit of [Limits#ENTRY_WORK_BYTES]. A small change
/// of a large value writes the whole value, so the length of the current value counts. A usual `SET` needs no lookup.
final class WorkEstimator {
    /// If an entry changes a value several times, the tables get only its last state.
    private static final int REPEATED_SHARE = 4;
    /// A deleted value is only read.
    private static final int DELETED_SHARE = 8;
    /// Assumed if the value must be read from a slow disk.
    private static final int UNKNOWN_VALUE_BYTES = 64 * 1024;
    /// Finding or changing one element of a collection.
    private static final int ARGUMENT_WORK = 512;
    /// The smallest work of a command includes the blocks for so many.
    private static final int FEW_ARGUMENTS = 8;
    /// Going through a collection takes longer than copying its bytes.
    private static final int SCAN_FACTOR = 16;
    /// A collection may grow by writes that are not applied yet.
    private static final int SCAN_WORK_MIN = 64 * 1024;

    /// A stored result has blocks that are partly empty, and may have a second tree.
    private static final int RESULT_FACTOR = 4;
    /// At least; as in `SETBIT key offset bit`.
    private static final int ARGUMENTS_PER_OFFSET = 3;
    /// The results of one write, which may be a transaction.
    private static final long STORED_BYTES_MAX = 2L * Limits.CHANGED_BLOCK_BYTES_MAX;
    /// Stands for all keys in `grown`. No write has an empty key.
    private static final Bytes ANY_KEY = Bytes.EMPTY;

    private final Machine machine;
    private final RowStorage storage;
    private final int valueBytesMax;
    /// Lengths of values as the taken writes leave them. The tables may not have these writes yet.
    private Map<Location, Long> lengths = new HashMap<>();
    /// The same for older writes, of which the last one is in this entry.
    private Map<Location, Long> olderLengths = new HashMap<>();
    /// By how much the taken writes may make keys larger, in any database; and the same for older writes.
    private Map<Bytes, Long> grown = new HashMap<>();
    private Map<Bytes, Long> olderGrown = new HashMap<>();
    private long olderThrough;

    WorkEstimator(LocalState state, Limits limits) {
        this.machine = state.machine();
        this.storage = state.storage();
        this.valueBytesMax = limits.valueBytesMax();
    }

    CallTable calls() {
        return machine.calls();
    }

    /// Forgets the writes that are in the tables.
    ///
    /// @param lastIndex of the log
    void forgetApplied(long lastIndex) {
        if (lengths.isEmpty() && olderLengths.isEmpty() && grown.isEmpty() && olderGrown.isEmpty())
            return;
        long applied = storage.appliedIndex();
        if (applied < olderThrough) return;
        olderLengths = applied >= lastIndex ? new HashMap<>() : lengths;
        lengths = new HashMap<>();
        olderGrown = applied >= lastIndex ? new HashMap<>() : grown;
        grown = new HashMap<>();
        olderThrough = lastIndex;
    }

    /// Returns the length of all stored values that this write changes. The next estimates assume that it is applied.
    ///
    /// @param changedKeys keys that the same entry changes before; the method adds those of this write
    long changedBytes(List<ValueUse> uses, Set<Location> changedKeys) {
        long bytes = 0;
        for (var use : uses) {
            long changed = changedBytes(use);
            bytes += changedKeys.add(use.key()) ? changed : changed / REPEATED_SHARE;
        }
        return bytes;
    }

    /// Returns the work of the write's commands on collections. The state machine limits that of each.
    long callWork(List<CallUse> calls) {
        long work = 0;
        for (var call : calls) {
            long ofCall = call.cost().isBounded() ? 0 : SCAN_WORK_MIN;
            // An entry keeps all its replies in memory.
            if (call.cost().multiplies()) ofCall = Limits.ANSWER_BYTES_MAX;
            for (var key : call.keys()) {
                ofCall += work(call, new Location(call.database(), key));
                if (ofCall >= Limits.ENTRY_WORK_BYTES) break;
            }
            work += Math.min(ofCall, Limits.ENTRY_WORK_BYTES)
                    + (long) ARGUMENT_WORK * call.arguments();
        }
        return work;
    }

    /// Returns an upper bound for the bytes that the write stores beyond its arguments. The next estimates assume that it
    /// is applied.
    long storedBytes(List<CallUse> calls) {
        long bytes = 0;
        for (var call : calls)
            bytes += Math.min(storedBytes(call), Limits.CHANGED_BLOCK_BYTES_MAX);
        return Math.min(bytes, STORED_BYTES_MAX);
    }

    private long storedBytes(CallUse call) {
        return switch (call.cost().growth()) {
            case Growth.Adds(var keys, long bytes) -> {
                for (var key : keys)
                    grown.merge(key, bytes, Long::sum);
                yield 0;
            }
            case Growth.Stores(var sources, var target) -> {
                long bytes = 0;
                for (var source : sources)
                    bytes += size(new Location(call.database(), source));
                yield RESULT_FACTOR * growTo(target, bytes);
            }
            case Growth.Creates(var target, long bytes) -> growTo(target, bytes);
            case Growth.Extends(var target, long length) ->
                extend(call, new Location(call.database(), target), length);
            case Growth.Renames(var source, var target) -> {
                growTo(target, size(new Location(call.database(), source)));
                yield 0;
            }
            case Growth.Unknown _ -> {
                growTo(ANY_KEY, Limits.CHANGED_BLOCK_BYTES_MAX);
                yield 0;
            }
        };
    }

    /// Notes the size of a result, and returns it as far as one command can store it.
    private long growTo(Bytes key, long bytes) {
        long limited = Math.min(bytes, Limits.CHANGED_BLOCK_BYTES_MAX);
        grown.merge(key, limited, Math::max);
        return limited;
    }

    /// Returns the zeros that a string gets. A large string stores only the pieces in which the
    /// call sets bits.
    private long extend(CallUse call, Location key, long length) {
        if (length > valueBytesMax) {
            growTo(key.key(), length);
            return (long) StringPieces.PIECE_BYTES * call.arguments() / ARGUMENTS_PER_OFFSET;
        }
        if (length < Limits.COMMAND_WORK_BYTES_MIN) return 0;
        long before = length(key);
        if (length <= before || !isOnSlowDisk(key)
                && CollectionRow.isIn(machine.stored(key.database(), key.key())))
            return 0;
        lengths.put(key, length);
        return length - before;
    }

    /// Estimates the size of a value of any type, as the taken writes leave it.
    private long size(Location key) {
        long taken = grownBy(key.key()) + grownBy(ANY_KEY)
                + Math.max(lengths.getOrDefault(key, 0L), olderLengths.getOrDefault(key, 0L));
        if (isOnSlowDisk(key)) return taken + Limits.ENTRY_WORK_BYTES;
        var row = machine.stored(key.database(), key.key());
        if (row == null) return taken;
        if (!CollectionRow.isIn(row)) return taken + row.value().length();
        return taken + Math.max(LargeStrings.length(row),
                CollectionRow.decode(row.value()).estimatedBytes());
    }

    private long grownBy(Bytes key) {
        return grown.getOrDefault(key, 0L) + olderGrown.getOrDefault(key, 0L);
    }

    private long work(CallUse call, Location key) {
        if (call.longestArgument() > Tree.BLOCK_BYTES_MAX)
            lengths.merge(key, (long) call.longestArgument(), Math::max);
        long longest = Math.max(lengths.getOrDefault(key, 0L), olderLengths.getOrDefault(key, 0L));
        if (!call.cost().isBounded()) longest += grownBy(key.key()) + grownBy(ANY_KEY);
        if (isOnSlowDisk(key))
            return call.cost().isBounded() ? UNKNOWN_VALUE_BYTES : Limits.ENTRY_WORK_BYTES;
        var row = machine.stored(key.database(), key.key());
        if (row == null) return longest;
        if (!CollectionRow.isIn(row))
            return (call.cost().isBounded() ? 1L : SCAN_FACTOR) * row.value().length();
        var collection = CollectionRow.decode(row.value());
        if (!call.cost().isBounded()) return longest + SCAN_FACTOR * collection.estimatedBytes();
        // In a large collection, each element may lie in another block.
        boolean isSmall = call.arguments() <= FEW_ARGUMENTS || collection.root().isLeaf();
        long block = isSmall ? 0 : Tree.BLOCK_BYTES_MAX / 2;
        return (block + Math.max(longest, 1L << collection.lengthBits())) * call.arguments();
    }

    private long changedBytes(ValueUse use) {
        long before = use.source() == null ? 0 : length(use.source());
        if (use.delete()) {
            lengths.put(use.key(), 0L);
            return before / DELETED_SHARE;
        }
        // A change of a large string touches only some of its pieces.
        long after = Math.min(Math.max(before + use.added(), use.reached()), valueBytesMax);
        lengths.put(use.key(), after);
        return use.source() == null ? 0 : after;
    }

    private long length(Location key) {
        var known = lengths.get(key);
        if (known == null) known = olderLengths.get(key);
        return known == null ? storedLength(key) : known;
    }

    private boolean isOnSlowDisk(Location key) {
        return storage.isSlow()
                && !storage.isInMemory(machine.catalog().rowKey(key.database(), key.key()));
    }

    private long storedLength(Location key) {
        if (isOnSlowDisk(key)) return UNKNOWN_VALUE_BYTES;
        var row = machine.stored(key.database(), key.key());
        if (row == null) return 0;
        return LargeStrings.length(row) == LargeStrings.NONE
                ? row.value().length()
                : 2L * StringPieces.PIECE_BYTES;
    }
}
