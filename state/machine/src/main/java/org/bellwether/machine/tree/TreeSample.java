package org.bellwether.machine.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// Measures the size of a [Tree] by reading a bounded number of its blocks. A small tree is read
/// whole.
///
/// A large element has a leaf nearly to itself, which its parent shows. Such leaves are sampled apart
/// from the others, so that one large job does not stand for a queue of small ones.
public final class TreeSample {
    /// After so many bytes, a kind of leaf that has a sample gets no further one.
    private static final long READ_BYTES_MAX = 1 << 20;
    private static final int SPARSE_ELEMENTS_MAX = 2;

    private final LongFunction<Block> blocks;
    private final Stratum sparse = new Stratum();
    private final Stratum dense = new Stratum();
    private double innerBytes;
    private long readBytes;

    /// The leaves of one kind.
    private final class Stratum {
        private double leaves;
        private long samples;
        private long sampledBytes;

        /// @param weight the number of blocks for which the parent of these leaves stands
        void add(List<Long> ids, int samplesMax, double weight) {
            leaves += weight * ids.size();
            int count = Math.min(ids.size(), samplesMax);
            for (int i = 0; i < count && (samples == 0 || readBytes < READ_BYTES_MAX); i++) {
                sampledBytes += read(ids.get(spread(i, count, ids.size()))).length();
                samples++;
            }
        }

        double bytes() {
            return samples == 0 ? 0 : leaves * sampledBytes / samples;
        }
    }

    /// @param leavesMax about how many leaves to read
    public TreeSample(Block root, LongFunction<Block> blocks, int leavesMax) {
        this.blocks = blocks;
        visit(root, leavesMax, 1);
    }

    /// Returns the size of all blocks.
    public long bytes() {
        return Math.round(innerBytes + sparse.bytes() + dense.bytes());
    }

    /// Returns the size of the blocks that were read.
    public long readBytes() {
        return readBytes;
    }

    private void visit(Block block, int leavesMax, double weight) {
        innerBytes += weight * block.length();
        if (block.level() == 1) {
            addLeaves(block, leavesMax, weight);
        } else if (!block.isLeaf()) {
            int count = Math.min(block.count(), leavesMax);
            for (int i = 0; i < count; i++) {
                visit(read(block.childId(spread(i, count, block.count()))), leavesMax / count,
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

    private Block read(long id) {
        var block = blocks.apply(id);
        readBytes += block.length();
        return block;
    }
}
