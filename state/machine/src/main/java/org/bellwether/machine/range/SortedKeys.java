package org.bellwether.machine.range;

import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// An immutable, sorted set of keys with their deadlines, which counts a range in logarithmic time.
///
/// It is a weight-balanced tree (Hirai and Yamamoto 2011, with the parameters 3 and 2). A change
/// copies one path, so another thread can read an older state.
public final class SortedKeys {
    public static final SortedKeys EMPTY = new SortedKeys(null);
    /// The objects of a key.
    private static final int KEY_BYTES = 96;

    private final @Nullable Subtree root;

    /// @param bytes the memory of the subtree
    private record Subtree(@Nullable Subtree left, Bytes key, long deadline,
            @Nullable Subtree right,
            int size, long bytes, boolean hasDeadlines) {
        static Subtree of(@Nullable Subtree left, Bytes key, long deadline,
                @Nullable Subtree right) {
            return new Subtree(left, key, deadline, right, sizeOf(left) + 1 + sizeOf(right),
                    bytesOf(left) + KEY_BYTES + key.length() + bytesOf(right),
                    deadline != Versioned.NEVER || left != null && left.hasDeadlines
                            || right != null && right.hasDeadlines);
        }

        Subtree over(@Nullable Subtree low, @Nullable Subtree high) {
            return of(low, key, deadline, high);
        }

        /// Like [#over], for children of which one has gained or lost a key.
        Subtree balanced(@Nullable Subtree low, @Nullable Subtree high) {
            if (high != null && high.size + 1 > 3 * (sizeOf(low) + 1)) {
                var inner = high.left;
                return inner == null || inner.size + 1 < 2 * (sizeOf(high.right) + 1)
                        ? high.over(over(low, inner), high.right)
                        : inner.over(over(low, inner.left), high.over(inner.right, high.right));
            }
            if (low != null && low.size + 1 > 3 * (sizeOf(high) + 1)) {
                var inner = low.right;
                return inner == null || inner.size + 1 < 2 * (sizeOf(low.left) + 1)
                        ? low.over(low.left, over(inner, high))
                        : inner.over(low.over(low.left, inner.left), over(inner.right, high));
            }
            return over(low, high);
        }
    }

    private SortedKeys(@Nullable Subtree root) {
        this.root = root;
    }

    private static int sizeOf(@Nullable Subtree tree) {
        return tree == null ? 0 : tree.size;
    }

    private static long bytesOf(@Nullable Subtree tree) {
        return tree == null ? 0 : tree.bytes;
    }

    /// Estimates the memory of the set.
    public long bytes() {
        return bytesOf(root);
    }

    private @Nullable Subtree find(Bytes key) {
        var tree = root;
        while (tree != null) {
            int order = key.compareTo(tree.key);
            if (order == 0) break;
            tree = order < 0 ? tree.left : tree.right;
        }
        return tree;
    }

    boolean contains(Bytes key) {
        return find(key) != null;
    }

    public SortedKeys with(Bytes key, long deadline) {
        var present = find(key);
        return present != null && present.deadline == deadline
                ? this
                : new SortedKeys(insert(root, key, deadline));
    }

    private static Subtree insert(@Nullable Subtree tree, Bytes key, long deadline) {
        if (tree == null) return Subtree.of(null, key, deadline, null);
        int order = key.compareTo(tree.key);
        if (order == 0) return Subtree.of(tree.left, key, deadline, tree.right);
        return order < 0
                ? tree.balanced(insert(tree.left, key, deadline), tree.right)
                : tree.balanced(tree.left, insert(tree.right, key, deadline));
    }

    SortedKeys without(Bytes key) {
        return contains(key) ? new SortedKeys(remove(root, key)) : this;
    }

    private static @Nullable Subtree remove(@Nullable Subtree tree, Bytes key) {
        if (tree == null) return null;
        int order = key.compareTo(tree.key);
        if (order < 0) return tree.balanced(remove(tree.left, key), tree.right);
        if (order > 0) return tree.balanced(tree.left, remove(tree.right, key));
        var next = tree.right;
        if (next == null) return tree.left;
        while (next.left != null)
            next = next.left;
        return next.balanced(tree.left, remove(tree.right, next.key));
    }

    int count(KeyRange range) {
        var to = range.to();
        return Math.max(0,
                (to == null ? sizeOf(root) : countBefore(to)) - countBefore(range.from()));
    }

    private int countBefore(Bytes key) {
        int count = 0;
        for (var tree = root; tree != null;) {
            boolean isBefore = tree.key.compareTo(key) < 0;
            if (isBefore) count += sizeOf(tree.left) + 1;
            tree = isBefore ? tree.right : tree.left;
        }
        return count;
    }

    /// Passes on the keys of a range in order, until the visitor returns false.
    void scan(KeyRange range, boolean isReverse, Predicate<Bytes> visitor) {
        new Traversal(range, isReverse, false, tree -> visitor.test(tree.key)).enter(root);
    }

    /// Passes on the keys of a range that have a deadline, with that deadline.
    void scanExpiring(KeyRange range, ObjLongConsumer<Bytes> visitor) {
        new Traversal(range, false, true, tree -> {
            if (tree.deadline != Versioned.NEVER) visitor.accept(tree.key, tree.deadline);
            return true;
        }).enter(root);
    }

    private record Traversal(KeyRange range, boolean isReverse, boolean needsDeadlines,
            Predicate<Subtree> visitor) {
        /// @return whether to go on
        boolean enter(@Nullable Subtree tree) {
            if (tree == null || needsDeadlines && !tree.hasDeadlines) return true;
            if (!range.contains(tree.key))
                return enter(tree.key.compareTo(range.from()) < 0 ? tree.right : tree.left);
            return enter(isReverse ? tree.right : tree.left) && visitor.test(tree)
                    && enter(isReverse ? tree.left : tree.right);
        }
    }
}
