package org.bellwether.machine.scope;

import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.StagedBlocks;
import org.bellwether.machine.mutation.Journal;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.Block;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TreeBytes;
import org.bellwether.machine.tree.TreeListener;
import org.jspecify.annotations.Nullable;

/// The collection of one key, as one command sees and changes it: a tree, whose elements the type defines, and a few numbers.
public final class StoredCollection {
    private final ValueType type;
    private final Tree tree;
    private final CollectionRow before;
    private boolean isLarge;
    private long timer;
    private long[] numbers;
    private boolean isChanged;
    /// The key that holds this collection; null after the key has given it up.
    @Nullable
    Location owner;

    StoredCollection(CollectionRow row, StagedBlocks blocks) {
        this.type = row.type();
        this.tree = blocks.tree(row.root());
        this.before = row;
        this.isLarge = row.isLarge();
        this.timer = row.timer();
        this.numbers = row.numbers();
    }

    static StoredCollection empty(ValueType type, StagedBlocks blocks) {
        return new StoredCollection(CollectionRow.empty(type), blocks);
    }

    /// Adds all later changes of the tree to a journal.
    void recordIn(Journal journal, @Nullable TakeListener takes) {
        tree.setListener(new Recorder(journal, takes));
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

    /// Whether the key is deleted. As in Redis, a stream can be empty. A large string of zeros has
    /// no pieces.
    boolean isGone() {
        return tree.size() == 0 && type != ValueType.STREAM && type != ValueType.STRING;
    }

    boolean isChanged() {
        return isChanged || tree.isChanged();
    }

    /// @param to has the changed blocks
    CollectionRow toRow(ChangedKeyspace to) {
        return toRow(tree.root(), to.bytesAfter(before, tree));
    }

    /// Returns the row of a copy with blocks of its own.
    CollectionRow copy() {
        return toRow(tree.copy(), tree.isChanged() ? null : before.treeBytes());
    }

    private CollectionRow toRow(Block root, @Nullable TreeBytes bytes) {
        return new CollectionRow(type, root, isLarge, timer,
                CollectionRow.lengthBits(before.lengthBits(), tree), numbers, bytes);
    }

    /// Returns the mutation that [#restore] takes.
    Mutation toMutation(Location key, long deadline) {
        return new Mutation.StoreCollection(key, type, isLarge, timer, numbers, deadline);
    }

    void restore(Mutation.StoreCollection stored) {
        isLarge = stored.isLarge();
        timer = stored.timer();
        numbers = stored.numbers();
        isChanged = true;
    }

    private final class Recorder implements TreeListener {
        private final Journal journal;
        private final @Nullable TakeListener takes;

        Recorder(Journal journal, @Nullable TakeListener takes) {
            this.journal = journal;
            this.takes = takes;
        }

        private Location key() {
            if (owner == null) throw new IllegalStateException("a deleted collection is changed");
            return owner;
        }

        @Override
        public void put(Element element) {
            journal.add(new Mutation.PutElement(key(), type, element));
        }

        @Override
        public void remove(byte[] element) {
            journal.add(new Mutation.RemoveElement(key(), type, Bytes.wrap(element)));
        }

        @Override
        public void insert(long position, byte[] value) {
            journal.add(new Mutation.InsertAt(key(), type, position, Bytes.wrap(value)));
        }

        @Override
        public void set(long position, byte[] value) {
            journal.add(new Mutation.SetAt(key(), type, position, Bytes.wrap(value)));
        }

        @Override
        public void removeRange(long from, long to) {
            if (takes != null) takes.beforeRemoval(key(), StoredCollection.this, from, to);
            journal.add(new Mutation.RemoveRange(key(), type, from, to));
        }

        @Override
        public void load(List<Element> elements) {
            journal.add(new Mutation.Load(key(), type, elements));
        }
    }
}
