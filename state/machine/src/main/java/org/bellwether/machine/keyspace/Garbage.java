package org.bellwether.machine.keyspace;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.bellwether.machine.tree.Block;
import org.bellwether.machine.tree.Tree;

/// The blocks of deleted collections. Deleting a collection only notes the children of its root here; the following entries
/// remove the blocks, a few at a time and alike on all nodes.
///
/// It is a stack of rows. Each holds the ID of the next row, and the IDs of blocks to remove with all blocks below them.
final class Garbage {
    private Garbage() {}

    static void add(ChangedRows rows, Collection<Long> ids) {
        if (ids.isEmpty()) return;
        var catalog = rows.editCatalog();
        var row = ByteBuffer.allocate(Long.BYTES * (1 + ids.size())).putLong(catalog.garbage);
        for (long id : ids)
            row.putLong(id);
        catalog.garbage = catalog.nextBlock++;
        rows.addBlock(catalog.garbage, row.array());
    }

    /// Returns the IDs of a block's children.
    static List<Long> childrenOf(Block block) {
        if (block.isLeaf()) return List.of();
        var ids = new ArrayList<Long>(block.count());
        for (int i = 0; i < block.count(); i++)
            ids.add(block.childId(i));
        return ids;
    }

    /// @param blocksMax a large block counts several times
    static void remove(Keyspace keyspace, ChangedRows rows, long blocksMax) {
        var ids = new ArrayDeque<Long>();
        long removed = 0;
        while (removed < blocksMax && (!ids.isEmpty() || rows.catalog().hasGarbage())) {
            boolean isList = ids.isEmpty();
            long id = isList ? rows.catalog().garbage : ids.removeLast();
            var bytes = keyspace.block(id);
            rows.putBlock(id, null);
            removed += Math.ceilDiv(bytes.length, Tree.BLOCK_BYTES_MAX);
            if (isList) {
                var list = ByteBuffer.wrap(bytes);
                rows.editCatalog().garbage = list.getLong();
                while (list.hasRemaining())
                    ids.add(list.getLong());
                // A long list must not use up the whole turn.
                removed = Math.min(removed, blocksMax - 1);
            } else {
                ids.addAll(childrenOf(new Block(bytes)));
            }
        }
        add(rows, ids);
    }
}
