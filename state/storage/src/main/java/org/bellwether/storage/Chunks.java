package org.bellwether.storage;

import java.util.Arrays;

/// Numbered byte arrays with copy-on-write snapshots: after [#freeze], an array is copied before its first change. So
/// freezing copies only references.
///
/// *Threads.* One thread at a time. A frozen copy is immutable and can be read by any thread.
final class Chunks {
    /// Size of a normal chunk. A longer record gets a chunk of its own.
    static final int BYTES = 1 << 14;
    /// So many removed chunks keep their arrays for reuse. No estimate of the memory counts them.
    private static final int SPARE_MAX = 16;
    private static final byte[] NONE = {};

    private final int countMax;
    private byte[][] chunks;
    /// For each chunk, the number of frozen copies that existed when the chunk was created.
    private int[] madeAfter;
    private int[] free = new int[16];
    private int freeCount;
    private int count;
    private int copies;
    private boolean isFrozen;
    private long copiedBytes;

    Chunks(int countMax) {
        this.countMax = countMax;
        this.chunks = new byte[16][];
        this.madeAfter = new int[16];
    }

    private Chunks(Chunks from) {
        this.countMax = from.count;
        this.count = from.count;
        this.chunks = Arrays.copyOf(from.chunks, count);
        this.madeAfter = new int[0];
    }

    /// Returns the highest number plus one.
    int count() {
        return count;
    }

    /// Returns the array with this number for reading; it is empty if the number is free.
    byte[] bytes(int number) {
        return chunks[number];
    }

    /// Returns how many chunks can still be added.
    int freeChunks() {
        return countMax - count + freeCount;
    }

    boolean isFrozen() {
        return isFrozen;
    }

    /// Returns the size of the arrays that only frozen copies refer to.
    long copiedBytes() {
        return copiedBytes;
    }

    byte[] writable(int number) {
        if (isShared(number)) {
            copiedBytes += chunks[number].length;
            chunks[number] = chunks[number].clone();
            madeAfter[number] = copies;
        }
        return chunks[number];
    }

    private boolean isShared(int number) {
        return isFrozen && madeAfter[number] != copies;
    }

    /// @return the number of a chunk that contains only zeros
    int add(int bytes) {
        int number = freeCount > 0 ? free[--freeCount] : next();
        if (chunks[number].length != bytes) {
            chunks[number] = new byte[bytes];
            madeAfter[number] = copies;
        }
        return number;
    }

    private int next() {
        if (count == countMax) {
            throw new StorageException("--storage memory holds at most "
                    + ((long) countMax * BYTES >> 30) + " GiB of keys and short values");
        }
        if (count == chunks.length) {
            chunks = Arrays.copyOf(chunks, 2 * count);
            madeAfter = Arrays.copyOf(madeAfter, 2 * count);
        }
        chunks[count] = NONE;
        return count++;
    }

    void remove(int number) {
        var bytes = chunks[number];
        if (isShared(number)) copiedBytes += bytes.length;
        if (bytes.length == BYTES && !isShared(number) && freeCount < SPARE_MAX)
            Arrays.fill(bytes, (byte) 0);
        else
            chunks[number] = NONE;
        if (freeCount == free.length) free = Arrays.copyOf(free, 2 * freeCount);
        free[freeCount++] = number;
    }

    /// Returns an immutable copy of the current content.
    Chunks freeze() {
        copies++;
        isFrozen = true;
        return new Chunks(this);
    }

    /// Must be called when no frozen copy is read any more; later changes then need no copies.
    void thaw() {
        isFrozen = false;
        copiedBytes = 0;
    }
}
