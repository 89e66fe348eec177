package org.bellwether.machine.tree;

import java.util.function.LongFunction;

/// The size of the elements of a [Tree] with several blocks. Its key's row holds it, so deleting or
/// renaming the key needs no other row to keep a quota right. It is a part of the state: a change
/// here or in [TreeSample] is a new version of the rules.
///
/// The size is exact, unless the tree is from an earlier version or has lost many blocks unread.
/// Then it is sampled, and sampled again whenever the tree has halved, so that the error shrinks
/// with it.
///
/// @param sampledSize the number of elements at the last sample; 0 if there was none
public record TreeBytes(long bytes, long sampledSize) {
    private static final int SAMPLED_LEAVES = 64;

    /// Returns the size of a tree that is one leaf.
    public static TreeBytes ofLeaf(Block root) {
        return new TreeBytes(root.length(), 0);
    }

    /// The same tree always gives the same result.
    public static TreeBytes sample(Block root, LongFunction<Block> blocks) {
        return new TreeBytes(new TreeSample(root, blocks, SAMPLED_LEAVES).bytes(), root.size());
    }

    /// Returns the size after the changes of a tree that had this size.
    ///
    /// @param blocks must still have the discarded ones
    public TreeBytes after(Tree changed, LongFunction<Block> blocks) {
        var discarded = changed.discardedLeaves();
        if (discarded == null || changed.size() < sampledSize / 2)
            return sample(changed.root(), blocks);
        long now = bytes + changed.addedBytes();
        for (long id : discarded)
            now -= blocks.apply(id).length() - Block.EMPTY.length();
        return now < changed.size()
                ? sample(changed.root(), blocks)
                : new TreeBytes(now, sampledSize);
    }
}
