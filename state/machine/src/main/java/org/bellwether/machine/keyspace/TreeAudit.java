package org.bellwether.machine.keyspace;

import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.machine.tree.Block;

/// Finds out whether a tree in salvaged tables has all its blocks, and only current ones. Blocks
/// of different ages could break the rules of a type, such as the two elements of a sorted set's
/// member.
record TreeAudit(ScratchRows rows, KeyDoubts doubts) {
    /// Claims the blocks of a whole tree, so that they stay.
    ///
    /// @param root the row that begins with its root block
    /// @return false if it is not whole
    boolean claim(Bytes rowKey, Versioned root) {
        try {
            var block = new Block(root.value().array());
            if (block.isLeaf()) return true;
            if (doubts.isDoubtful(rowKey) || !isWhole(block)) return false;
            claimBelow(block);
            return true;
        } catch (IndexOutOfBoundsException malformed) {
            return false;
        }
    }

    private boolean isWhole(Block block) {
        if (block.isLeaf()) return true;
        long size = 0;
        for (long id : Garbage.childrenOf(block)) {
            var rowKey = RowKeys.ofBlock(id);
            var row = rows.get(rowKey);
            if (row == null || doubts.isDoubtful(rowKey) || doubts.isClaimed(rowKey)) return false;
            var child = new Block(row.value().array());
            if (child.level() != block.level() - 1 || !isWhole(child)) return false;
            size += child.size();
        }
        return size == block.size();
    }

    private void claimBelow(Block block) {
        for (long id : Garbage.childrenOf(block)) {
            var rowKey = RowKeys.ofBlock(id);
            doubts.claimBlock(rowKey);
            if (block.level() > 1)
                claimBelow(new Block(Objects.requireNonNull(rows.get(rowKey)).value().array()));
        }
    }
}
