package org.bellwether.machine.tree;

import java.util.function.LongPredicate;

/// One search for a value among the elements of a [Tree]. It visits each block once and keeps none,
/// so a long list needs no memory, and a fraction of the work of a [TreeCursor].
public final class ValueSearch {
    private static final int COMPARISONS_PER_STEP = 8;

    private final Tree tree;
    private final byte[] value;
    private final boolean isReverse;
    private final long comparisonsMax;
    private long comparisons;

    /// @param isReverse whether to begin with the last element
    public ValueSearch(Tree tree, byte[] value, boolean isReverse, long comparisonsMax) {
        this.tree = tree;
        this.value = value;
        this.isReverse = isReverse;
        this.comparisonsMax = comparisonsMax;
    }

    /// @param onMatch gets a position, and returns whether to continue. It must not change the tree
    public void run(LongPredicate onMatch) {
        visit(tree.root(), onMatch);
    }

    /// Returns -1 if no element has the value.
    public static long lastPositionOf(byte[] value, Tree tree) {
        long[] found = {-1};
        new ValueSearch(tree, value, true, Long.MAX_VALUE).run(position -> {
            found[0] = position;
            return false;
        });
        return found[0];
    }

    /// Like [#run], with the counted work that version 4 of the rules prescribes.
    public void runWithCursor(LongPredicate onMatch) {
        var cursor = tree.at(positionAfter(0));
        for (; cursor.isValid() && comparisons < comparisonsMax; comparisons++) {
            if (cursor.hasValue(value) && !report(comparisons, onMatch)) return;
            if (isReverse)
                cursor.previous();
            else
                cursor.next();
        }
    }

    /// Returns whether the search continues after this block.
    private boolean visit(Block block, LongPredicate onMatch) {
        if (block.isLeaf()) return visitLeaf(block, onMatch);
        for (int i = 0; i < block.count(); i++)
            if (!visit(tree.peekChild(block, indexAfter(i, block)), onMatch)) return false;
        return true;
    }

    private boolean visitLeaf(Block leaf, LongPredicate onMatch) {
        int count = (int) Math.min(leaf.count(), comparisonsMax - comparisons);
        tree.work().add(1 + count / COMPARISONS_PER_STEP);
        for (int i = 0; i < count; i++) {
            if (leaf.hasValue(indexAfter(i, leaf), value) && !report(comparisons + i, onMatch))
                return false;
        }
        comparisons += count;
        return comparisons < comparisonsMax;
    }

    private boolean report(long passed, LongPredicate onMatch) {
        tree.work().add(1);
        return onMatch.test(positionAfter(passed));
    }

    private int indexAfter(int passed, Block block) {
        return isReverse ? block.count() - 1 - passed : passed;
    }

    private long positionAfter(long passed) {
        return isReverse ? tree.size() - 1 - passed : passed;
    }
}
