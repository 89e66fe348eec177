package org.bellwether.machine.scope;

import java.util.Arrays;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.CollectionRow;
import org.bellwether.machine.keyspace.StagedBlocks;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.tree.Block;
import org.bellwether.machine.tree.Tree;

/// The collection of one key, as one command sees and changes it: a tree, whose elements the type defines, and a few numbers.
public final class StoredCollection {
    private static final long[] NO_NUMBERS = {};

    private final ValueType type;
    private final Tree tree;
    private final int lengthBits;
    private boolean isLarge;
    private long timer;
    private long[] numbers;
    private boolean isChanged;

    StoredCollection(CollectionRow row, StagedBlocks blocks) {
        this.type = row.type();
        this.tree = blocks.tree(row.root());
        this.lengthBits = row.lengthBits();
        this.isLarge = row.isLarge();
        this.timer = row.timer();
        this.numbers = row.numbers();
    }

    static StoredCollection empty(ValueType type, StagedBlocks blocks) {
        return new StoredCollection(
                new CollectionRow(type, Block.EMPTY, false, Versioned.NEVER, 0, NO_NUMBERS),
                blocks);
    }

    public ValueType type() {
        return type;
    }

    public Tree tree() {
        return tree;
    }

    /// See [CollectionRow#isLarge].
    public boolean isLarge() {
        return isLarge;
    }

    public void setLarge(boolean large) {
        isChanged |= large != isLarge;
        isLarge = large;
    }

    /// Returns one of up to 127 numbers, which begin as 0.
    public long number(int index) {
        return index < numbers.length ? numbers[index] : 0;
    }

    public void setNumber(int index, long value) {
        if (value == number(index)) return;
        numbers = Arrays.copyOf(numbers, Math.max(numbers.length, index + 1));
        numbers[index] = value;
        isChanged = true;
    }

    /// Makes the command count as a change, also if it has set the values that were there.
    public void markChanged() {
        isChanged = true;
    }

    /// Sets when the type's timer runs. It must then set a later deadline or none, unless it has more work to do.
    ///
    /// @param deadline see [org.bellwether.storage.Stamp]; [Versioned#NEVER] for none
    public void setTimer(long deadline) {
        isChanged |= deadline != timer;
        timer = deadline;
    }

    /// Whether the key is deleted. As in Redis, a stream can be empty. A long string of zeros has no pieces.
    boolean isGone() {
        return tree.size() == 0 && type != ValueType.STREAM && type != ValueType.STRING;
    }

    boolean isChanged() {
        return isChanged || tree.isChanged();
    }

    CollectionRow toRow(Block root) {
        int addedBits = Integer.SIZE - Integer.numberOfLeadingZeros(tree.longestAdded());
        return new CollectionRow(type, root, isLarge, timer, Math.max(lengthBits, addedBits),
                numbers);
    }
}
