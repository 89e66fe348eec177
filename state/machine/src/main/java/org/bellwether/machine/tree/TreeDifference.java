package org.bellwether.machine.tree;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.bellwether.machine.tree.TreeReader.Leaf;
import org.jspecify.annotations.Nullable;

/// The difference between two states of a tree. It skips the leaves that both have and that no entry
/// has written in between, so a small change of a large collection is found without reading it.
public final class TreeDifference {
    private final TreeReader before;
    private final TreeReader after;
    private final List<Leaf> leavesBefore;
    private final List<Leaf> leavesAfter;
    /// The position among the earlier leaves of each one that is unchanged.
    private final Map<Long, Integer> shared = new HashMap<>();

    /// Receives an element in both states. One of them is null if the element was added or removed.
    @FunctionalInterface
    public interface Change {
        void accept(@Nullable Element before, @Nullable Element after);
    }

    /// Neighbouring elements that both states have, with the position of the first in each.
    public record CommonRun(long startBefore, long startAfter, long size) {}

    /// @param wasWritten tells by the ID of a block whether it may differ between the states
    public TreeDifference(TreeReader before, TreeReader after, LongPredicate wasWritten) {
        this.before = before;
        this.after = after;
        this.leavesBefore = before.leaves();
        this.leavesAfter = after.leaves();
        for (int i = 0; i < leavesBefore.size(); i++) {
            long id = leavesBefore.get(i).id();
            if (id != TreeReader.ROOT && !wasWritten.test(id)) shared.put(id, i);
        }
        var kept = new HashSet<Long>();
        for (var leaf : leavesAfter)
            if (shared.containsKey(leaf.id())) kept.add(leaf.id());
        shared.keySet().retainAll(kept);
    }

    public TreeReader after() {
        return after;
    }

    /// Visits the changed elements whose keys begin with this byte, in the order of the keys.
    public void forEach(byte kind, Change action) {
        var old = new Walk(before, leavesBefore, kind);
        var now = new Walk(after, leavesAfter, kind);
        var one = old.next();
        var other = now.next();
        while (one != null || other != null) {
            int order = one == null ? 1 : other == null ? -1 : Element.BY_KEY.compare(one, other);
            if (one == null || other == null || order != 0
                    || !Arrays.equals(one.value(), other.value()))
                action.accept(order <= 0 ? one : null, order >= 0 ? other : null);
            if (order <= 0) one = old.next();
            if (order >= 0) other = now.next();
        }
    }

    /// The elements of one kind in the leaves that are not shared.
    private final class Walk {
        private final TreeReader tree;
        private final Iterator<Leaf> leaves;
        private final long from;
        private final long to;
        private Block block = Block.EMPTY;
        private int index;
        /// The position of the next element.
        private long position;

        Walk(TreeReader tree, List<Leaf> leaves, byte kind) {
            this.tree = tree;
            this.leaves = leaves.iterator();
            this.from = tree.rank(new byte[]{kind});
            this.to = from + tree.count(new byte[]{kind});
        }

        @Nullable
        Element next() {
            while (position < to) {
                if (index < block.count()) {
                    int at = index++;
                    if (position++ >= from) return new Element(block.key(at), block.value(at));
                    continue;
                }
                var leaf = leaves.next();
                if (shared.containsKey(leaf.id()) || position + leaf.size() <= from) {
                    position += leaf.size();
                } else {
                    block = tree.blockOf(leaf);
                    index = 0;
                }
            }
            return null;
        }
    }

    /// Returns the longest run of shared leaves, for a tree whose elements have no keys. It may be empty.
    public CommonRun longestRun() {
        var startsBefore = new long[leavesBefore.size()];
        for (int i = 1; i < startsBefore.length; i++)
            startsBefore[i] = startsBefore[i - 1] + leavesBefore.get(i - 1).size();
        var longest = new CommonRun(0, 0, 0);
        var run = longest;
        long position = 0;
        for (var leaf : leavesAfter) {
            var index = shared.get(leaf.id());
            if (index != null) {
                boolean continues = run.startAfter + run.size == position
                        && run.startBefore + run.size == startsBefore[index];
                run = continues
                        ? new CommonRun(run.startBefore, run.startAfter, run.size + leaf.size())
                        : new CommonRun(startsBefore[index], position, leaf.size());
                if (run.size > longest.size) longest = run;
            }
            position += leaf.size();
        }
        return longest;
    }
}
