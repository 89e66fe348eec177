package org.bellwether.machine.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Reads a [Tree] of any size from a state that does not change. It keeps no blocks, and counts no work.
public final class TreeReader {
    public static final TreeReader EMPTY = new TreeReader(Block.EMPTY, _ -> Block.EMPTY);
    /// The ID of a leaf that is the root, and so is a part of its key's row.
    static final long ROOT = 0;

    private final Block root;
    private final LongFunction<Block> blocks;

    record Leaf(long id, long size) {}

    public TreeReader(Block root, LongFunction<Block> blocks) {
        this.root = root;
        this.blocks = blocks;
    }

    public long size() {
        return root.size();
    }

    /// Returns the number of elements with a smaller key.
    public long rank(byte[] key) {
        long rank = 0;
        var block = root;
        while (!block.isLeaf()) {
            int child = block.childFor(key);
            rank += block.sizeBefore(child);
            block = blocks.apply(block.childId(child));
        }
        int found = block.search(key);
        return rank + (found < 0 ? ~found : found);
    }

    /// Returns the value of an element, or null.
    public byte @Nullable [] get(byte[] key) {
        var block = root;
        while (!block.isLeaf())
            block = blocks.apply(block.childId(block.childFor(key)));
        int found = block.search(key);
        return found < 0 ? null : block.value(found);
    }

    /// Visits the elements at the positions from `from` to `to`, exclusive.
    public void forEach(long from, long to, Consumer<Element> action) {
        visit(root, from, to, action);
    }

    private void visit(Block block, long from, long to, Consumer<Element> action) {
        long start = 0;
        for (int i = 0; i < block.count() && start < to; i++) {
            long size = block.isLeaf() ? 1 : block.childSize(i);
            if (start + size > from && block.isLeaf())
                action.accept(new Element(block.key(i), block.value(i)));
            else if (start + size > from)
                visit(blocks.apply(block.childId(i)), from - start, to - start, action);
            start += size;
        }
    }

    /// Visits the elements whose keys start with a prefix.
    public void forEach(byte[] prefix, Consumer<Element> action) {
        forEach(rank(prefix), rankAfter(prefix), action);
    }

    /// Counts the elements whose keys start with a prefix.
    public long count(byte[] prefix) {
        return rankAfter(prefix) - rank(prefix);
    }

    private long rankAfter(byte[] prefix) {
        var after = prefix.clone();
        for (int at = after.length - 1; at >= 0; at--)
            if (++after[at] != 0) return rank(Arrays.copyOf(after, at + 1));
        return size();
    }

    /// Lists the leaves in their order. That reads only the inner blocks.
    List<Leaf> leaves() {
        var leaves = new ArrayList<Leaf>();
        if (root.isLeaf())
            leaves.add(new Leaf(ROOT, root.count()));
        else
            addLeaves(root, leaves);
        return leaves;
    }

    private void addLeaves(Block inner, List<Leaf> leaves) {
        for (int i = 0; i < inner.count(); i++) {
            if (inner.level() == 1)
                leaves.add(new Leaf(inner.childId(i), inner.childSize(i)));
            else
                addLeaves(blocks.apply(inner.childId(i)), leaves);
        }
    }

    Block blockOf(Leaf leaf) {
        return leaf.id == ROOT ? root : blocks.apply(leaf.id);
    }
}
