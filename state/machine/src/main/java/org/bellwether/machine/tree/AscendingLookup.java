package org.bellwether.machine.tree;

/// Looks up keys in ascending order in a [Tree] that does not change meanwhile. It descends from
/// the root only for a key beyond its leaf, so trees of similar size are compared as in a merge.
public final class AscendingLookup {
    private final Tree tree;
    private Block leaf = Block.EMPTY;
    /// The keys of the leaf before this index are smaller than the next one to look up.
    private int next;

    public AscendingLookup(Tree tree) {
        this.tree = tree;
    }

    /// @param key greater than that of the previous call
    public boolean contains(byte[] key) {
        tree.work().addBytes(key.length);
        int found = next < leaf.count() && leaf.compareKey(next, key) == 0
                ? next
                : leaf.search(next, key);
        if (found == ~leaf.count()) {
            leaf = tree.root();
            while (!leaf.isLeaf())
                leaf = tree.passedChild(leaf, leaf.childFor(key));
            found = leaf.search(key);
        }
        next = found < 0 ? ~found : found + 1;
        return found >= 0;
    }
}
