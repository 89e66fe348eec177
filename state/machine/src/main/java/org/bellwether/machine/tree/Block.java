package org.bellwether.machine.tree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/// One node of a [Tree], in the format in which it is stored; see `docs/formats.md`. It is searched without decoding.
///
/// A leaf has level 0 and holds elements. An inner block has one element for each child: its key is a lower bound for the
/// child's keys, and its value is the child's ID and the number of elements below it. The first child's key has no meaning.
public final class Block {
    public static final Block EMPTY = new Block(new byte[3]);

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class,
            ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class,
            ByteOrder.BIG_ENDIAN);

    /// The level, and the number of elements.
    private static final int HEADER_BYTES = 3;
    /// For each element, the offset of its end.
    private static final int END_BYTES = 4;
    /// As the length of a key, this says that the real length follows in four bytes.
    private static final int LONG_KEY = 0xff;
    private static final int SHORT_KEY_BYTES_MAX = 48;
    private static final int CHILD_BYTES = 16;
    /// Both storages overwrite a row in place if its length stays the same.
    private static final int PADDING_STEP = 128;

    private final byte[] bytes;
    private final int count;
    private final int dataAt;
    private final int length;
    /// Whether the array was made by this command, so that it can be changed in place.
    private boolean isNew;

    /// A position among the elements below one child.
    ///
    /// @param size the number of those elements
    record Place(int index, long position, long size) {}

    /// @param bytes begin with a block
    public Block(byte[] bytes) {
        this.bytes = bytes;
        this.count = (bytes[1] & 0xff) << 8 | bytes[2] & 0xff;
        this.dataAt = HEADER_BYTES + END_BYTES * count;
        this.length = start(count);
    }

    /// Begins a new block, whose elements the caller writes.
    private Block(byte[] bytes, int level, int count, int length) {
        this.bytes = bytes;
        this.count = count;
        this.dataAt = HEADER_BYTES + END_BYTES * count;
        this.length = length;
        this.isNew = true;
        bytes[0] = (byte) level;
        bytes[1] = (byte) (count >> 8);
        bytes[2] = (byte) count;
    }

    /// Returns the length of a row for this many bytes. Short rows are not padded.
    public static int padded(int length) {
        return length <= 2 * PADDING_STEP
                ? length
                : Math.ceilDiv(length, PADDING_STEP) * PADDING_STEP;
    }

    static Block of(int level, List<Element> elements) {
        int dataBytes = 0;
        for (var element : elements)
            dataBytes += bytesOf(element) - END_BYTES;
        var block = allocate(level, elements.size(), dataBytes);
        for (int i = 0; i < elements.size(); i++)
            block.write(i, elements.get(i));
        return block;
    }

    /// Returns the element that refers to a child.
    static Element child(byte[] key, long id, long size) {
        return new Element(key, ByteBuffer.allocate(CHILD_BYTES).putLong(id).putLong(size).array());
    }

    /// Returns the bytes that an element adds to a block.
    static int bytesOf(Element element) {
        int keyBytes = element.key().length;
        return END_BYTES + (keyBytes < LONG_KEY ? 1 : 5) + keyBytes + element.value().length;
    }

    private static Block allocate(int level, int count, int dataBytes) {
        int length = HEADER_BYTES + END_BYTES * count + dataBytes;
        return new Block(new byte[padded(length)], level, count, length);
    }

    // Reading.

    /// Returns the array, whose first [#length] bytes are the block.
    public byte[] array() {
        return bytes;
    }

    /// Returns this block, which later changes will copy, so that it can have a second owner.
    public Block shared() {
        isNew = false;
        return this;
    }

    /// Returns an array with this block and then these bytes. It is [#array] if that has them already.
    public byte[] arrayEndingWith(byte[] rest) {
        if (Arrays.equals(bytes, length, bytes.length, rest, 0, rest.length)) {
            isNew = false;
            return bytes;
        }
        var all = Arrays.copyOf(bytes, length + rest.length);
        System.arraycopy(rest, 0, all, length, rest.length);
        return all;
    }

    public int length() {
        return length;
    }

    public int level() {
        return bytes[0];
    }

    public boolean isLeaf() {
        return bytes[0] == 0;
    }

    /// Returns the number of elements or children.
    public int count() {
        return count;
    }

    /// Returns the number of elements in all leaves below this block.
    public long size() {
        return sizeBefore(count);
    }

    long sizeBefore(int index) {
        if (isLeaf()) return index;
        long size = 0;
        for (int i = 0; i < index; i++)
            size += childSize(i);
        return size;
    }

    /// Like [#sizeBefore(int)] for an inner block of a known size. It counts from the nearer end.
    long sizeBefore(int index, long size) {
        if (index <= count / 2) return sizeBefore(index);
        long before = size;
        for (int i = index; i < count; i++)
            before -= childSize(i);
        return before;
    }

    /// Finds a position in an inner block of a known size, from the nearer end. The position after
    /// the last element belongs to the last child.
    Place placeOf(long position, long size) {
        int index = 0;
        long before = 0;
        if (position < size / 2) {
            while (position - before >= childSize(index))
                before += childSize(index++);
        } else {
            index = count - 1;
            before = size - childSize(index);
            while (before > position)
                before -= childSize(--index);
        }
        return new Place(index, position - before, childSize(index));
    }

    public long childId(int index) {
        return (long) LONGS.get(bytes, start(index + 1) - CHILD_BYTES);
    }

    long childSize(int index) {
        return (long) LONGS.get(bytes, start(index + 1) - Long.BYTES);
    }

    byte[] key(int index) {
        return Arrays.copyOfRange(bytes, keyAt(index), valueAt(index));
    }

    /// Returns the shortest prefix of the first key that is greater than all keys of the leaf before.
    byte[] prefixAfter(Block left) {
        int last = left.count - 1;
        int common = Arrays.mismatch(left.bytes, left.keyAt(last), left.valueAt(last), bytes,
                keyAt(0), valueAt(0));
        return Arrays.copyOfRange(bytes, keyAt(0), keyAt(0) + common + 1);
    }

    byte[] value(int index) {
        return Arrays.copyOfRange(bytes, valueAt(index), start(index + 1));
    }

    boolean hasValue(int index, byte[] value) {
        int end = start(index + 1);
        // The IDs in a list mostly differ in their last byte, which is the cheapest to find.
        if (value.length > 0 && bytes[end - 1] != value[value.length - 1]) return false;
        return Arrays.equals(bytes, valueAt(index), end, value, 0, value.length);
    }

    /// Returns the index of the key in a leaf, or the complement of the index that it would get.
    int search(byte[] key) {
        return search(0, key);
    }

    /// Returns the index of the child that holds the key, if any does.
    int childFor(byte[] key) {
        int found = search(1, key);
        return found >= 0 ? found : ~found - 1;
    }

    int search(int first, byte[] key) {
        int low = first;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = compareKey(middle, key);
            if (order == 0) return middle;
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    /// Most keys differ within their first bytes, where a plain loop is faster than the JDK's.
    int compareKey(int index, byte[] key) {
        int start = start(index);
        int keyBytes = bytes[start] & 0xff;
        if (keyBytes > SHORT_KEY_BYTES_MAX)
            return Arrays.compareUnsigned(bytes, keyAt(index), valueAt(index), key, 0, key.length);
        int common = Math.min(keyBytes, key.length);
        int i = 0;
        for (; i + Long.BYTES <= common; i += Long.BYTES) {
            long ours = (long) LONGS.get(bytes, start + 1 + i);
            long theirs = (long) LONGS.get(key, i);
            if (ours != theirs) return Long.compareUnsigned(ours, theirs);
        }
        for (; i < common; i++) {
            if (bytes[start + 1 + i] != key[i])
                return Byte.compareUnsigned(bytes[start + 1 + i], key[i]);
        }
        return keyBytes - key.length;
    }

    /// Returns the index of the first element that begins in the second half of the bytes.
    int middle() {
        int half = (dataAt + length()) / 2;
        int index = 0;
        while (start(index) < half)
            index++;
        return index;
    }

    private int start(int index) {
        return index == 0
                ? dataAt
                : dataAt + (int) INTS.get(bytes, HEADER_BYTES + END_BYTES * (index - 1));
    }

    private int keyAt(int index) {
        int start = start(index);
        return start + ((bytes[start] & 0xff) == LONG_KEY ? 5 : 1);
    }

    private int valueAt(int index) {
        int start = start(index);
        int length = bytes[start] & 0xff;
        return length == LONG_KEY
                ? start + 5 + (int) INTS.get(bytes, start + 1)
                : start + 1 + length;
    }

    // Making changed blocks.

    /// Returns a block in which these elements replace those from `from` to `to`, exclusive.
    /// It may take over the array of a new leaf, of which only the [#length] then stays valid.
    Block splice(int from, int to, List<Element> elements) {
        int added = elements.size() - (to - from);
        int growth = start(from) - start(to);
        for (int i = 0; i < elements.size(); i++)
            growth += bytesOf(elements.get(i)) - END_BYTES;
        int newLength = length + END_BYTES * added + growth;
        boolean isInPlace = isNew && isLeaf() && padded(newLength) == bytes.length;
        var block = new Block(isInPlace ? bytes : new byte[padded(newLength)], level(),
                count + added, newLength);
        if (!isInPlace)
            System.arraycopy(bytes, HEADER_BYTES, block.bytes, HEADER_BYTES, END_BYTES * from);
        moveOthers(from, to, block);
        if (isInPlace) Arrays.fill(bytes, newLength, bytes.length, (byte) 0);
        for (int i = 0; i < elements.size(); i++)
            block.write(from + i, elements.get(i));
        return block;
    }

    /// Moves all elements but those from `from` to `to` to the two ends of a block, which may have
    /// the same array. The offsets of the later ones and the data of the earlier ones are adjacent.
    private void moveOthers(int from, int to, Block target) {
        int middleAt = HEADER_BYTES + END_BYTES * to;
        int middleBytes = start(from) - middleAt;
        int middleShift = target.dataAt - dataAt;
        int tailAt = start(to);
        int tailShift = target.length - length;
        var into = target.bytes;
        if (tailShift > 0)
            System.arraycopy(bytes, tailAt, into, tailAt + tailShift, length - tailAt);
        System.arraycopy(bytes, middleAt, into, middleAt + middleShift, middleBytes);
        if (tailShift <= 0)
            System.arraycopy(bytes, tailAt, into, tailAt + tailShift, length - tailAt);
        for (int at = middleAt + middleShift; at < target.dataAt; at += END_BYTES)
            INTS.set(into, at, (int) INTS.get(into, at) + tailShift - middleShift);
    }

    Block slice(int from, int to) {
        var block = allocate(level(), to - from, start(to) - start(from));
        block.copy(0, this, from, to);
        return block;
    }

    Block followedBy(Block next) {
        var block = allocate(level(), count + next.count,
                length() - dataAt + next.length() - next.dataAt);
        block.copy(0, this, 0, count);
        block.copy(count, next, 0, next.count);
        return block;
    }

    /// Returns this block or a copy, with another ID and size for one child.
    Block withChild(int index, long id, long size) {
        var block = isNew ? this : copied();
        int end = block.start(index + 1);
        LONGS.set(block.bytes, end - CHILD_BYTES, id);
        LONGS.set(block.bytes, end - Long.BYTES, size);
        return block;
    }

    /// Returns a block with another value for an element, like [#splice].
    Block withValue(int index, Element element) {
        int at = valueAt(index);
        var value = element.value();
        if (value.length != start(index + 1) - at)
            return splice(index, index + 1, List.of(element));
        var block = isNew ? this : copied();
        System.arraycopy(value, 0, block.bytes, at, value.length);
        return block;
    }

    /// Returns the value of an element without copying it.
    ByteBuffer view(int index) {
        int at = valueAt(index);
        return ByteBuffer.wrap(bytes).slice(at, start(index + 1) - at);
    }

    /// Returns this block or a copy, with other bytes in a part of an element's value.
    Block withBytes(int index, int offset, byte[] part) {
        var block = isNew ? this : copied();
        block.view(index).put(offset, part);
        return block;
    }

    /// Keeps what follows the block in its array: zeros, or the rest of a key's row.
    private Block copied() {
        var block = new Block(bytes.clone());
        block.isNew = true;
        return block;
    }

    private void copy(int index, Block source, int from, int to) {
        int at = start(index);
        int sourceAt = source.start(from);
        System.arraycopy(source.bytes, sourceAt, bytes, at, source.start(to) - sourceAt);
        int shift = at - dataAt - (sourceAt - source.dataAt);
        int ends = HEADER_BYTES + END_BYTES * index;
        int sourceEnds = HEADER_BYTES + END_BYTES * from;
        int endsBytes = END_BYTES * (to - from);
        if (shift == 0) {
            System.arraycopy(source.bytes, sourceEnds, bytes, ends, endsBytes);
            return;
        }
        for (int i = 0; i < endsBytes; i += END_BYTES)
            INTS.set(bytes, ends + i, (int) INTS.get(source.bytes, sourceEnds + i) + shift);
    }

    private void write(int index, Element element) {
        int at = start(index);
        int keyBytes = element.key().length;
        bytes[at++] = (byte) Math.min(keyBytes, LONG_KEY);
        if (keyBytes >= LONG_KEY) {
            INTS.set(bytes, at, keyBytes);
            at += Integer.BYTES;
        }
        System.arraycopy(element.key(), 0, bytes, at, keyBytes);
        System.arraycopy(element.value(), 0, bytes, at + keyBytes, element.value().length);
        setEnd(index, at + keyBytes + element.value().length);
    }

    private void setEnd(int index, int end) {
        INTS.set(bytes, HEADER_BYTES + END_BYTES * index, end - dataAt);
    }
}
