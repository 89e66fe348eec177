package org.bellwether.etcd.keys;

import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Txn;
import org.bellwether.etcd.rpc.RpcError;

/// The keys that some operations may put and delete. etcd refuses a transaction that could put a key
/// twice, or put and delete it, so each key has at most one event in a revision.
final class WrittenKeys {
    private final NavigableSet<Bytes> puts = new TreeSet<>();
    /// Ranges that do not overlap, by their first key.
    private final NavigableMap<Bytes, KeyRange> deletes = new TreeMap<>();

    /// @throws RpcError if operations of one branch collide
    static void requireDistinct(Txn txn) {
        var _ = of(txn);
    }

    /// Only one branch is performed, so the two may write the same keys.
    private static WrittenKeys of(Txn txn) {
        var both = of(txn.then());
        both.addAll(of(txn.otherwise()));
        return both;
    }

    private static WrittenKeys of(List<Txn.Op> branch) {
        var all = new WrittenKeys();
        for (var op : branch) {
            var own = op instanceof Txn.Nested(var inner) ? of(inner) : new WrittenKeys();
            if (op instanceof Txn.Put || op instanceof Txn.Update)
                own.puts.add(Txn.keysOf(op).from());
            // etcd overlooks a range without an end, and clients may rely on that.
            if (op instanceof Txn.Delete delete && delete.range().to() != null)
                own.addDelete(delete.range());
            if (own.puts.stream().anyMatch(all::writes)
                    || own.deletes.values().stream().anyMatch(all::putsInto))
                throw RpcError.Known.DUPLICATE_KEY.error();
            all.addAll(own);
        }
        return all;
    }

    private boolean writes(Bytes key) {
        var before = deletes.floorEntry(key);
        return puts.contains(key) || before != null && before.getValue().contains(key);
    }

    private boolean putsInto(KeyRange range) {
        var first = puts.ceiling(range.from());
        return first != null && range.contains(first);
    }

    private void addAll(WrittenKeys other) {
        puts.addAll(other.puts);
        other.deletes.values().forEach(this::addDelete);
    }

    private void addDelete(KeyRange range) {
        if (range.isEmpty()) return;
        var before = deletes.floorEntry(range.from());
        var merged = before != null && before.getValue().contains(range.from())
                ? joined(before.getValue(), range)
                : range;
        for (var next = deletes.ceilingKey(merged.from()); next != null
                && merged.contains(next); next = deletes.ceilingKey(merged.from()))
            merged = joined(merged, Objects.requireNonNull(deletes.remove(next)));
        deletes.put(merged.from(), merged);
    }

    /// @param later begins within the first
    private static KeyRange joined(KeyRange first, KeyRange later) {
        var end = first.to();
        return end != null && later.contains(end) ? new KeyRange(first.from(), later.to()) : first;
    }
}
