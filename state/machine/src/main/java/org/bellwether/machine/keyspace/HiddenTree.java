package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.tree.Block;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.Work;

/// A tree that belongs to no key. Its root is a row of its own, which is absent while it is empty.
/// Changed trees draw their blocks' IDs from one counter, so each is stored before the next opens.
final class HiddenTree {
    final Tree tree;

    private final Bytes rowKey;
    private final StagedBlocks blocks;

    HiddenTree(Keyspace keyspace, Bytes rowKey) {
        var root = keyspace.row(rowKey);
        this.rowKey = rowKey;
        this.blocks = new StagedBlocks(keyspace, new Work(Long.MAX_VALUE));
        this.tree = blocks.tree(root == null ? Block.EMPTY : new Block(root.value().array()));
    }

    void store(ChangedKeyspace keyspace) {
        if (!tree.isChanged()) return;
        blocks.commit(keyspace);
        keyspace.rows().put(rowKey, tree.size() == 0
                ? null
                : ChangedRows.ownRow(Bytes.wrap(tree.root().shared().array()), Versioned.NEVER));
    }
}
