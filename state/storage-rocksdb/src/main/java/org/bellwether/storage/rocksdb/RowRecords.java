package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.FlatRecords;
import org.jspecify.annotations.Nullable;

/// Rows, including deleted ones, in numbered arrays. A place consists of the number of the array and
/// the offset of the record.
///
/// A short row is copied into its record, in the format of a [BatchRecord].
/// A longer one, such as a block of a collection, is *shared*: its record has only the key and a
/// number in [SharedRows]. The state machine, the cache and the buffer for RocksDB then use one object.
final class RowRecords implements FlatRecords {
    static final int CHUNK_BYTES_MAX = 1 << 16;
    /// A shorter value costs less to copy than the garbage collector spends on its objects.
    static final int SHARED_BYTES_MIN = 768;
    /// Records begin at multiples of 8, so places can address 16 GiB.
    private static final int ALIGNMENT_BITS = 3;
    private static final int OFFSET_BITS = 16 - ALIGNMENT_BITS;
    /// Keeps places from becoming negative.
    static final int CHUNKS_MAX = 1 << Integer.SIZE - 1 - OFFSET_BITS;
    /// The tag of a shared row. RocksDB never gets it.
    private static final byte SHARED = -1;
    private static final byte[] NONE = {};

    private final SharedRows shared = new SharedRows();
    private final BitSet usedChunks = new BitSet();
    private byte[][] arrays = new byte[16][];
    /// For each chunk, how many bytes at its start contain records.
    private int[] filled = new int[16];
    /// The array that was removed last. Using it again spares the collector a long-lived object.
    private byte[] spare = NONE;
    private long arrayBytes;

    static int place(int chunk, int at) {
        return chunk << OFFSET_BITS | at >> ALIGNMENT_BITS;
    }

    static int chunkOf(int place) {
        return place >>> OFFSET_BITS;
    }

    @Override
    public int at(int place) {
        return (place & (1 << OFFSET_BITS) - 1) << ALIGNMENT_BITS;
    }

    @Override
    public byte[] bytes(int place) {
        return arrays[chunkOf(place)];
    }

    /// Estimates the heap of the arrays in use, and of the shared rows.
    long heapBytes() {
        return arrayBytes + shared.bytes();
    }

    long sharedBytes() {
        return shared.bytes();
    }

    // Chunks.

    /// @param bytes above [#CHUNK_BYTES_MAX] only for a single record
    /// @return the number of the new chunk
    int addChunk(int bytes) {
        int chunk = usedChunks.nextClearBit(0);
        if (chunk == CHUNKS_MAX) throw new IllegalStateException("over " + chunk + " chunks");
        if (chunk == arrays.length) {
            arrays = Arrays.copyOf(arrays, 2 * chunk);
            filled = Arrays.copyOf(filled, 2 * chunk);
        }
        usedChunks.set(chunk);
        arrays[chunk] = spare.length == bytes ? spare : new byte[bytes];
        spare = NONE;
        arrayBytes += bytes;
        return chunk;
    }

    /// Its records must be [released][#release] or [moved][#move].
    void removeChunk(int chunk) {
        spare = arrays[chunk];
        arrayBytes -= spare.length;
        arrays[chunk] = NONE;
        filled[chunk] = 0;
        usedChunks.clear(chunk);
    }

    int freeBytes(int chunk) {
        return arrays[chunk].length - filled[chunk];
    }

    int filledBytes(int chunk) {
        return filled[chunk];
    }

    // Writing records. A null value stands for a deleted row.

    /// Returns the space that [#append] takes in a chunk.
    static int size(Bytes key, @Nullable Versioned value) {
        int valueBytes = value == null
                ? 0
                : BatchRecord.stringBytes(isLarge(value) ? Integer.BYTES : Rows.valueBytes(value));
        return aligned(1 + BatchRecord.stringBytes(Rows.keyBytes(key)) + valueBytes);
    }

    private static int aligned(int length) {
        return length + (1 << ALIGNMENT_BITS) - 1 >> ALIGNMENT_BITS << ALIGNMENT_BITS;
    }

    private static boolean isLarge(Versioned value) {
        return value.value().length() >= SHARED_BYTES_MIN;
    }

    /// @return the place of the record
    int append(int chunk, Bytes key, @Nullable Versioned value) {
        int place = place(chunk, filled[chunk]);
        filled[chunk] += size(key, value);
        var to = ByteBuffer.wrap(bytes(place)).position(at(place));
        if (value != null && isLarge(value)) {
            writeKey(to.put(SHARED), key);
            to.put((byte) Integer.BYTES).putInt(shared.add(value));
        } else {
            write(to, key, value);
        }
        return place;
    }

    /// Writes a [BatchRecord].
    private static void write(ByteBuffer to, Bytes key, @Nullable Versioned value) {
        writeKey(to.put(value == null ? BatchRecord.DELETE : BatchRecord.PUT), key);
        if (value != null) writeValue(to, value);
    }

    private static void writeKey(ByteBuffer to, Bytes key) {
        BatchRecord.putLength(Rows.keyBytes(key), to);
        Rows.key(key, to);
    }

    private static void writeValue(ByteBuffer to, Versioned value) {
        BatchRecord.putLength(Rows.valueBytes(value), to);
        Rows.value(value, to);
    }

    /// Replaces the value of a record whose size stays the same. A shared row stays shared, because
    /// a block that has shrunk will grow again.
    ///
    /// @return false if nothing was changed
    boolean overwrite(int place, Versioned value) {
        if (isShared(place)) {
            shared.set(sharedNumber(place), value);
            return true;
        }
        if (isRemoval(place) || isLarge(value)) return false;
        int from = keyEnd(place);
        if (aligned(from + BatchRecord.stringBytes(Rows.valueBytes(value))) != aligned(end(place)))
            return false;
        writeValue(ByteBuffer.wrap(bytes(place)).position(from), value);
        return true;
    }

    /// Moves a record to the end of another chunk, and returns its new place.
    int move(int place, int chunk) {
        int size = size(place);
        int to = place(chunk, filled[chunk]);
        System.arraycopy(bytes(place), at(place), arrays[chunk], filled[chunk], size);
        filled[chunk] += size;
        return to;
    }

    /// Must be called once for a record that is not used any more.
    void release(int place) {
        if (isShared(place)) shared.remove(sharedNumber(place));
    }

    // Reading records.

    /// Returns null if the row was deleted.
    @Nullable
    Versioned value(int place) {
        if (isShared(place)) return shared.get(sharedNumber(place));
        return isRemoval(place) ? null : Rows.value(bytes(place), valueAt(place), end(place));
    }

    /// Like [#value], for a caller that will search in it; see [SharedRows#getWarm].
    @Nullable
    Versioned warmValue(int place) {
        return isShared(place) ? shared.getWarm(sharedNumber(place)) : value(place);
    }

    /// Adds a record that is not shared to a batch.
    void copy(int place, Batch to) {
        to.copy(bytes(place), at(place), end(place) - at(place));
    }

    /// Returns the space of the record in its chunk.
    int size(int place) {
        return aligned(end(place)) - at(place);
    }

    /// Like [#size(int)], with the heap of a shared row.
    int weight(int place) {
        return size(place) + (isShared(place) ? shared.bytes(sharedNumber(place)) : 0);
    }

    boolean isShared(int place) {
        return bytes(place)[at(place)] == SHARED;
    }

    boolean isRemoval(int place) {
        return bytes(place)[at(place)] == BatchRecord.DELETE;
    }

    private int sharedNumber(int place) {
        return ByteBuffer.wrap(bytes(place)).getInt(valueAt(place));
    }

    /// Returns the offset after the prefix that every key has in RocksDB.
    @Override
    public int keyAt(int place) {
        return rowKeyAt(place) + 1;
    }

    @Override
    public int keyEnd(int place) {
        return rowKeyAt(place) + BatchRecord.length(bytes(place), at(place) + 1);
    }

    private int rowKeyAt(int place) {
        return BatchRecord.afterLength(bytes(place), at(place) + 1);
    }

    private int valueAt(int place) {
        return BatchRecord.afterLength(bytes(place), keyEnd(place));
    }

    private int end(int place) {
        int end = keyEnd(place);
        return isRemoval(place)
                ? end
                : valueAt(place) + BatchRecord.length(bytes(place), end);
    }
}
