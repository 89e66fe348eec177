package org.bellwether.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.CollectionRow;
import org.bellwether.machine.keyspace.RowKeys;
import org.bellwether.machine.tree.Block;
import org.jspecify.annotations.Nullable;

/// The rule for the blocks of collections: once the garbage is removed, each block belongs to exactly one tree, and each tree
/// has all its blocks.
final class BlockRules {
    private static final byte BLOCK_ROW = 'b';

    private BlockRules() {}

    /// Whether deleted collections or flushed databases still have rows.
    static boolean hasGarbage(Map<Bytes, Versioned> rows) {
        var catalog = Catalog.read(Catalog.VERSION, rows::get);
        return catalog.hasGarbage() || catalog.flushedKeys(rows.size()) > 0;
    }

    /// Returns what is wrong, or null.
    static @Nullable String check(Map<Bytes, Versioned> rows, FaultCounts counts) {
        var unused = new TreeMap<Long, Block>();
        var parents = new ArrayDeque<Block>();
        int kindAt = RowKeys.PREFIX.length();
        rows.forEach((key, row) -> {
            if (key.startsWith(RowKeys.PREFIX) && key.array()[kindAt] == BLOCK_ROW) {
                unused.put(ByteBuffer.wrap(key.array()).getLong(kindAt + 1),
                        new Block(row.value().array()));
            } else if (RowKeys.spaceOf(key) != RowKeys.NO_SPACE && CollectionRow.isIn(row)) {
                var root = CollectionRow.decode(row.value()).root();
                if (!root.isLeaf()) counts.count(FaultCounts.Kind.LARGE_COLLECTIONS);
                parents.add(root);
            }
        });
        while (!parents.isEmpty()) {
            var parent = parents.remove();
            for (int i = 0; !parent.isLeaf() && i < parent.count(); i++) {
                var child = unused.remove(parent.childId(i));
                if (child == null) return "block " + parent.childId(i) + " is lost or used twice";
                parents.add(child);
            }
        }
        return unused.isEmpty() ? null : "blocks are left over: " + unused.keySet();
    }
}
