package org.bellwether.machine.tree;

import java.util.ArrayList;
import java.util.List;

/// Splits and merges the blocks of a [Tree]. The blocks are a part of the state, so a change here is a new version of the
/// state machine's rules.
final class TreeShape {
    /// The block, what it was made of, and its parts.
    private static final int SPLIT_COPIES = 3;

    private final BlockStore store;
    private final Work work;
    private final int bytesMax;

    /// Where an element was added. Queues and logs grow at one end, so a split there leaves the other block full.
    enum Growth {
        AT_START, INSIDE, AT_END
    }

    TreeShape(BlockStore store, Work work, int bytesMax) {
        this.store = store;
        this.work = work;
        this.bytesMax = bytesMax;
    }

    /// Stores a changed child, and returns its changed parent, which may be too large.
    ///
    /// @param before the child before the change; the same object if it is unchanged, or was changed in place
    /// @param size   the number of elements below the child
    @SuppressWarnings("ReferenceEquality")
    Block withChild(Block parent, int index, Block before, Block child, long size, Growth growth) {
        long id = parent.childId(index);
        work.addBytes(child.isLeaf() ? child.length() : 0);
        if (child.count() == 0) {
            store.remove(id);
            return parent.splice(index, index + 1, List.of());
        }
        if (isTooLarge(child)) {
            store.remove(id);
            return parent.splice(index, index + 1, stored(parent.key(index), split(child, growth)));
        }
        // A new value for an element changes only its leaf.
        if (child != before) store.write(id, child);
        var changed = size == parent.childSize(index) ? parent : parent.withChild(index, id, size);
        // Only when the child becomes small. Otherwise each pop of a queue would read the neighbour.
        boolean hasShrunk = child.length() < bytesMax / 4 && before.length() >= bytesMax / 4;
        if (!hasShrunk || changed.count() == 1) return changed;
        return merged(changed, Math.min(index, changed.count() - 2));
    }

    /// Merges a child with the next one if they fit into one block.
    private Block merged(Block parent, int index) {
        var left = store.read(parent.childId(index));
        var right = store.read(parent.childId(index + 1));
        if (!right.isLeaf())
            right = right.splice(0, 1, List.of(new Element(parent.key(index + 1), right.value(0))));
        if (left.length() + right.length() > bytesMax) return parent;
        var both = left.followedBy(right);
        store.write(parent.childId(index), both);
        store.remove(parent.childId(index + 1));
        return parent.splice(index + 1, index + 2, List.of()).withChild(index,
                parent.childId(index), both.size());
    }

    /// Returns the root for a changed block: with a level more if it is too large, and with fewer if it has one child.
    Block asRoot(Block changed, Growth growth) {
        var root = changed;
        work.addBytes(root.length());
        while (isTooLarge(root))
            root = Block.of(root.level() + 1, stored(Element.NONE, split(root, growth)));
        while (!root.isLeaf() && root.count() == 1) {
            long id = root.childId(0);
            root = store.read(id);
            store.remove(id);
        }
        return root.count() == 0 ? Block.EMPTY : root;
    }

    /// Returns the root of a new tree with these elements, in full blocks.
    Block build(List<Element> elements) {
        var blocks = filled(0, elements);
        while (blocks.size() > 1)
            blocks = filled(blocks.getFirst().level() + 1, stored(Element.NONE, blocks));
        return blocks.getFirst();
    }

    private List<Block> filled(int level, List<Element> elements) {
        var blocks = new ArrayList<Block>();
        int from = 0;
        long length = Block.EMPTY.length();
        for (int i = 0; i < elements.size(); i++) {
            int bytes = Block.bytesOf(elements.get(i));
            work.addBytes(bytes);
            if (length + bytes > bytesMax && i - from >= countMin(level)) {
                blocks.add(Block.of(level, elements.subList(from, i)));
                from = i;
                length = Block.EMPTY.length();
            }
            length += bytes;
        }
        blocks.add(Block.of(level, elements.subList(from, elements.size())));
        return blocks;
    }

    /// A large element gets a leaf of its own, so it is not copied when its neighbours change.
    private boolean isTooLarge(Block block) {
        return block.length() > bytesMax && block.count() >= 2 * countMin(block.level());
    }

    private static int countMin(int level) {
        return level == 0 ? 1 : 2;
    }

    private List<Block> split(Block block, Growth growth) {
        if (!isTooLarge(block)) return List.of(block);
        work.addBytes(block.length());
        work.requireNodeMemory((long) SPLIT_COPIES * block.length());
        int countMin = countMin(block.level());
        int at = Math.clamp(switch (growth) {
            case AT_START -> 0;
            case INSIDE -> block.middle();
            case AT_END -> block.count();
        }, countMin, block.count() - countMin);
        var parts = new ArrayList<>(split(block.slice(0, at), Growth.INSIDE));
        parts.addAll(split(block.slice(at, block.count()), Growth.INSIDE));
        return parts;
    }

    /// Stores neighbouring blocks, and returns the elements for their parent.
    private List<Element> stored(byte[] firstKey, List<Block> blocks) {
        var children = new ArrayList<Element>(blocks.size());
        for (int i = 0; i < blocks.size(); i++) {
            var block = blocks.get(i);
            var key = i == 0 ? firstKey : separator(blocks.get(i - 1), block);
            children.add(Block.child(key, store.add(block), block.size()));
        }
        return children;
    }

    /// Returns a short key that is greater than all keys on the left, and not greater than any on the right.
    private static byte[] separator(Block left, Block right) {
        return right.isLeaf() ? right.prefixAfter(left) : right.key(0);
    }
}
