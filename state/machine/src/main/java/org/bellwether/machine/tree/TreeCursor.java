package org.bellwether.machine.tree;

import java.util.Objects;

/// Walks over the elements of a [Tree] in either direction.
public final class TreeCursor {
    private final Tree tree;
    private long position;
    private Block leaf = Block.EMPTY;
    /// The position of the leaf's first element.
    private long leafAt;

    TreeCursor(Tree tree, long position) {
        this.tree = tree;
        this.position = position;
    }

    /// Whether there is an element at this position. The methods that read it need that.
    public boolean isValid() {
        return position >= 0 && position < tree.size();
    }

    public long position() {
        return position;
    }

    public void next() {
        position++;
    }

    public void previous() {
        position--;
    }

    public byte[] key() {
        int index = index();
        return tree.counted(leaf.key(index));
    }

    public byte[] value() {
        int index = index();
        return tree.counted(leaf.value(index));
    }

    /// Compares the value without copying it.
    public boolean hasValue(byte[] value) {
        int index = index();
        tree.work().add(1);
        return leaf.hasValue(index, value);
    }

    /// Returns the index in the leaf, which it finds first if necessary.
    private int index() {
        if (position < leafAt || position >= leafAt + leaf.count()) {
            long inBlock = Objects.checkIndex(position, tree.size());
            var block = tree.root();
            for (long below = tree.size(); !block.isLeaf();) {
                var place = block.placeOf(inBlock, below);
                inBlock = place.position();
                below = place.size();
                // A change often follows in the first leaf.
                block = leaf.count() == 0
                        ? tree.child(block, place.index())
                        : tree.passedChild(block, place.index());
            }
            leaf = block;
            leafAt = position - inBlock;
        }
        return (int) (position - leafAt);
    }
}
