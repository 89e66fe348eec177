package org.bellwether.machine.tree;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bellwether.machine.tree.TreeShape.Growth;
import org.jspecify.annotations.Nullable;

/// A sequence of elements, which are found by key or by position in logarithmic time. Each inner block knows how many
/// elements its children have (Tatham, "Counted B-Trees"). The root is a part of the key's row, so a small tree is one row.
///
/// A tree is used either with unique keys in the order of unsigned bytes ([#put], [#remove]), or with empty keys as a list
/// ([#insert]). Positions begin at 0. All methods count their [Work], and may throw [WorkLimitException].
public final class Tree {
    /// With its header and its key, a row then stays within the 2 KiB that tables in memory keep in place.
    public static final int BLOCK_BYTES_MAX = 1920;

    private static final int SEARCH_STEPS = 5;
    private static final int DISCARDED_LEAVES_MAX = 16;

    private final BlockStore store;
    private final Work work;
    private final TreeShape shape;
    private Block root;
    private long size;
    private boolean isChanged;
    private int longestAdded;
    private long addedBytes;
    private @Nullable List<Long> discardedLeaves = List.of();
    private @Nullable TreeListener listener;

    // The state of the running change.
    private Growth growth = Growth.INSIDE;
    private byte @Nullable [] previous;

    /// @param blockBytesMax [#BLOCK_BYTES_MAX], except in tests and benchmarks
    public Tree(Block root, BlockStore store, Work work, int blockBytesMax) {
        this.root = root;
        this.size = root.size();
        this.store = store;
        this.work = work;
        this.shape = new TreeShape(store, work, blockBytesMax);
    }

    public void setListener(TreeListener listener) {
        this.listener = listener;
    }

    public Block root() {
        return root;
    }

    public long size() {
        return size;
    }

    public boolean isChanged() {
        return isChanged;
    }

    /// Returns the length of the longest element that was written through this object.
    public int longestAdded() {
        return longestAdded;
    }

    /// Returns the growth of all elements through this object, apart from the [#discardedLeaves].
    public long addedBytes() {
        return addedBytes;
    }

    /// Returns the IDs of the leaves that were removed unread; null if they are more than a few.
    public @Nullable List<Long> discardedLeaves() {
        return discardedLeaves;
    }

    // Reading.

    /// Returns the value of a key, or null.
    public byte @Nullable [] get(byte[] key) {
        var block = root;
        while (!block.isLeaf())
            block = child(block, block.childFor(key));
        work.add(SEARCH_STEPS);
        int index = block.search(key);
        return index < 0 ? null : counted(block.value(index));
    }

    /// Like [#get], and counts the same work, but copies nothing. The result must not be changed,
    /// and is valid until the tree changes.
    public @Nullable ByteBuffer view(byte[] key) {
        var block = root;
        while (!block.isLeaf())
            block = child(block, block.childFor(key));
        work.add(SEARCH_STEPS);
        int index = block.search(key);
        if (index < 0) return null;
        var value = block.view(index);
        work.addBytes(value.limit());
        return value;
    }

    /// Returns the number of smaller keys, which is the position that the key has or would get.
    public long rank(byte[] key) {
        long rank = 0;
        long below = size;
        var block = root;
        while (!block.isLeaf()) {
            int index = block.childFor(key);
            rank += block.sizeBefore(index, below);
            below = block.childSize(index);
            block = child(block, index);
        }
        work.add(SEARCH_STEPS);
        int index = block.search(key);
        return rank + (index < 0 ? ~index : index);
    }

    /// Returns a cursor, which is invalid if there is no such position. It must not be used after a change of the tree.
    public TreeCursor at(long position) {
        return new TreeCursor(this, position);
    }

    Block child(Block parent, int index) {
        work.add(SEARCH_STEPS);
        return store.read(parent.childId(index));
    }

    /// Like [#child], for a walk that comes back to the inner blocks, but not to a leaf.
    Block passedChild(Block parent, int index) {
        if (parent.level() > 1) return child(parent, index);
        work.add(SEARCH_STEPS);
        return peekChild(parent, index);
    }

    Block peekChild(Block parent, int index) {
        return store.peek(parent.childId(index));
    }

    byte[] counted(byte[] copied) {
        work.addBytes(copied.length);
        return copied;
    }

    Work work() {
        return work;
    }

    // Changing by key.

    /// Sets the value of a key, and returns the previous one, or null.
    public byte @Nullable [] put(byte[] key, byte[] value) {
        longestAdded = Math.max(longestAdded, key.length + value.length);
        var element = new Element(key, value);
        if (listener != null) listener.put(element);
        setRoot(put(root, element, true, true));
        if (previous == null) size++;
        return previous;
    }

    private Block put(Block block, Element element, boolean isFirst, boolean isLast) {
        if (block.isLeaf()) {
            int found = block.search(element.key());
            previous = found < 0 ? null : block.value(found);
            int index = found < 0 ? ~found : found;
            setGrowth(isFirst && index == 0, isLast && index == block.count());
            return replacing(block, found < 0
                    ? block.splice(index, index, List.of(element))
                    : block.withValue(index, element));
        }
        int index = block.childFor(element.key());
        var child = child(block, index);
        var changed = put(child, element, isFirst && index == 0,
                isLast && index == block.count() - 1);
        return withChild(block, index, child, changed, previous == null ? 1 : 0);
    }

    /// Overwrites a part of a value. The listener is not told: the caller records the change.
    ///
    /// @param lengthMin an absent or shorter value is first filled with zeros to this length
    public void overwrite(byte[] key, int lengthMin, int offset, byte[] part) {
        var leaf = root;
        long id = 0;
        while (!leaf.isLeaf()) {
            int index = leaf.childFor(key);
            id = leaf.childId(index);
            leaf = child(leaf, index);
        }
        int index = leaf.search(key);
        if (index < 0 || leaf.view(index).limit() < lengthMin) {
            var value = ByteBuffer.allocate(lengthMin);
            if (index >= 0) value.put(leaf.view(index));
            longestAdded = Math.max(longestAdded, key.length + lengthMin);
            setRoot(put(root, new Element(key, value.put(offset, part).array()), true, true));
            if (previous == null) size++;
        } else if (root.isLeaf()) {
            root = leaf.withBytes(index, offset, part);
        } else {
            store.write(id, leaf.withBytes(index, offset, part));
        }
        isChanged = true;
    }

    /// Removes a key, and returns its value, or null.
    public byte @Nullable [] remove(byte[] key) {
        growth = Growth.INSIDE;
        var changed = remove(root, key);
        if (previous != null) {
            if (listener != null) listener.remove(key);
            setRoot(changed);
            size--;
        }
        return previous;
    }

    private Block remove(Block block, byte[] key) {
        if (block.isLeaf()) {
            work.add(SEARCH_STEPS);
            int index = block.search(key);
            previous = index < 0 ? null : counted(block.value(index));
            return index < 0 ? block : replacing(block, block.splice(index, index + 1, List.of()));
        }
        int index = block.childFor(key);
        var child = child(block, index);
        var changed = remove(child, key);
        return previous == null ? block : withChild(block, index, child, changed, -1);
    }

    // Changing by position.

    /// Adds an element with an empty key.
    ///
    /// @param position from 0 to [#size]
    public void insert(long position, byte[] value) {
        Objects.checkIndex(position, size + 1);
        if (listener != null) listener.insert(position, value);
        setGrowth(position == 0, position == size);
        setRoot(write(root, position, size, value, 1));
        size++;
    }

    /// Replaces the value of an element.
    public void set(long position, byte[] value) {
        Objects.checkIndex(position, size);
        if (listener != null) listener.set(position, value);
        growth = Growth.INSIDE;
        setRoot(write(root, position, size, value, 0));
    }

    /// @param below the size of the block
    /// @param added 1 to insert an element, 0 to replace a value
    private Block write(Block block, long position, long below, byte[] value, int added) {
        if (block.isLeaf()) {
            longestAdded = Math.max(longestAdded, value.length);
            int index = (int) position;
            var key = added == 0 ? block.key(index) : Element.NONE;
            return replacing(block,
                    block.splice(index, index + 1 - added, List.of(new Element(key, value))));
        }
        var place = block.placeOf(position, below);
        var child = child(block, place.index());
        var changed = write(child, place.position(), place.size(), value, added);
        return withChild(block, place.index(), child, changed, added);
    }

    /// Removes the elements from `from` to `to`, exclusive. It takes logarithmic time, however many they are.
    public void removeRange(long from, long to) {
        Objects.checkFromToIndex(from, to, size);
        if (from == to) return;
        if (listener != null) listener.removeRange(from, to);
        growth = Growth.INSIDE;
        long left = to - from;
        while (left > 0) {
            long before = size;
            setRoot(removeFirst(root, from, size, left));
            left -= before - size;
        }
    }

    /// Removes at least one and at most `count` elements from a position on, all from one block, and reduces [#size].
    private Block removeFirst(Block block, long position, long below, long count) {
        if (block.isLeaf()) {
            int end = (int) Math.min(block.count(), position + count);
            size -= end - position;
            return replacing(block, block.splice((int) position, end, List.of()));
        }
        var place = block.placeOf(position, below);
        int index = place.index();
        long before = size;
        if (place.position() > 0 || count <= place.size()) {
            var child = child(block, index);
            var changed = removeFirst(child, place.position(), place.size(), count);
            return withChild(block, index, child, changed, size - before);
        }
        int end = index;
        for (; end < block.count() && before - size + block.childSize(end) <= count; end++) {
            size -= block.childSize(end);
            discard(block, end);
        }
        return block.splice(index, end, List.of());
    }

    private void discard(Block parent, int index) {
        store.discard(parent.childId(index));
        if (discardedLeaves == null) return;
        if (parent.level() > 1 || discardedLeaves.size() == DISCARDED_LEAVES_MAX) {
            discardedLeaves = null;
        } else {
            if (discardedLeaves.isEmpty()) discardedLeaves = new ArrayList<>();
            discardedLeaves.add(parent.childId(index));
        }
    }

    private Block replacing(Block leaf, Block changed) {
        addedBytes += changed.length() - leaf.length();
        return changed;
    }

    /// Fills an empty tree. This is many times faster than to add each element.
    ///
    /// @param elements in the order of their unique keys, or all with empty keys
    public void load(List<Element> elements) {
        if (size > 0) throw new IllegalStateException("the tree is not empty");
        if (elements.isEmpty()) return;
        if (listener != null) listener.load(elements);
        for (var element : elements) {
            longestAdded = Math.max(longestAdded, Block.bytesOf(element));
            addedBytes += Block.bytesOf(element);
        }
        root = shape.build(elements);
        size = elements.size();
        isChanged = true;
    }

    /// Returns a root with a copy of all blocks below it.
    public Block copy() {
        return copy(root);
    }

    private Block copy(Block block) {
        if (block.isLeaf()) return block.shared();
        var copy = block.slice(0, block.count());
        for (int i = 0; i < block.count(); i++)
            copy = copy.withChild(i, store.add(copy(child(block, i))), block.childSize(i));
        return copy;
    }

    private void setGrowth(boolean isAtStart, boolean isAtEnd) {
        growth = isAtEnd ? Growth.AT_END : isAtStart ? Growth.AT_START : Growth.INSIDE;
    }

    private Block withChild(Block parent, int index, Block before, Block after, long added) {
        return shape.withChild(parent, index, before, after,
                parent.childSize(index) + added, growth);
    }

    private void setRoot(Block changed) {
        work.add(SEARCH_STEPS);
        root = shape.asRoot(changed, growth);
        isChanged = true;
    }
}
