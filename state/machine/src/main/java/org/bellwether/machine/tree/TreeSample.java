package org.bellwether.machine.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.LongFunction;

/// Measures the size of a [Tree] by reading a bounded number of its blocks. A small tree is read
/// whole.
///
/// A large element has a leaf nearly to itself, which its parent shows. Such leaves are sampled apart
/// from the others, and the largest sample counts once, so that one large job does not stand for a
/// queue of small ones.
public final class TreeSample {
    /// A kind of leaf gets no further sample once it has this many, and these bytes beside its largest.
    private static final int SAMPLES_MIN = 5;
    private static final long READ_BYTES_MAX = 1 << 20;
    private static final int SPARSE_ELEMENTS_MAX = 2;

    private final LongFunction<Block> blocks;
    private final Stratum sparse = new Stratum();
    private final Stratum dense = new Stratum();
    private final long bytes;
    private double innerBytes;

    /// The leaves of one kind.
    private final class Stratum {
        private final List<Long> candidates = new ArrayList<>();
        private double leaves;

        /// @param weight the number of blocks for which the parent of these leaves stands
        void add(List<Long> ids, int samplesMax, double weight) {
            leaves += weight * ids.size();
            int count = Math.min(ids.size(), samplesMax);
            for (int i = 0; i < count; i++)
                candidates.add(ids.get(spread(i, count, ids.size())));
        }

        /// Halves the distance between the samples in each round, so that it can stop at any time.
        double measure() {
            var sizes = new LongSummaryStatistics();
            for (int gap = Integer.highestOneBit(candidates.size()); gap > 0; gap /= 2) {
                for (int i = gap - 1; i < candidates.size() && !suffice(sizes); i += 2 * gap)
                    sizes.accept(blocks.apply(candidates.get(i)).length());
            }
            if (sizes.getCount() < 2) return leaves * sizes.getSum();
            double usual = (double) (sizes.getSum() - sizes.getMax()) / (sizes.getCount() - 1);
            return sizes.getMax() + (leaves - 1) * usual;
        }

        private static boolean suffice(LongSummaryStatistics sizes) {
            return sizes.getCount() >= SAMPLES_MIN
                    && sizes.getSum() - sizes.getMax() >= READ_BYTES_MAX;
        }
    }

    /// @param leavesMax about how many leaves to read
    public TreeSample(Block root, LongFunction<Block> blocks, int leavesMax) {
        this.blocks = blocks;
        visit(root, leavesMax, 1);
        this.bytes = Math.round(innerBytes + sparse.measure() + dense.measure());
    }

    /// Returns the size of all blocks.
    public long bytes() {
        return bytes;
    }

    private void visit(Block block, int leavesMax, double weight) {
        innerBytes += weight * block.length();
        if (block.level() == 1) {
            addLeaves(block, leavesMax, weight);
        } else if (!block.isLeaf()) {
            int count = Math.min(block.count(), leavesMax);
            for (int i = 0; i < count; i++) {
                visit(blocks.apply(block.childId(spread(i, count, block.count()))),
                        leavesMax / count,
                        weight * block.count() / count);
            }
        }
    }

    private void addLeaves(Block parent, int leavesMax, double weight) {
        var sparseIds = new ArrayList<Long>();
        var denseIds = new ArrayList<Long>();
        for (int i = 0; i < parent.count(); i++)
            (parent.childSize(i) <= SPARSE_ELEMENTS_MAX ? sparseIds : denseIds)
                    .add(parent.childId(i));
        sparse.add(sparseIds, leavesMax, weight);
        dense.add(denseIds, leavesMax, weight);
    }

    /// Returns the middle of one of `count` equal parts of `all` items.
    private static int spread(int part, int count, int all) {
        return (2 * part + 1) * all / (2 * count);
    }
}
