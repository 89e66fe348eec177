package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.FlatRecords;
import org.jspecify.annotations.Nullable;

/// Rows, including deleted ones, each in the format of a [BatchRecord] in which RocksDB gets it. A place consists of
/// the number of the array and the offset of the record.
final class RowRecords implements FlatRecords {
    private static final int PLACE_BITS = 16;
    static final int CHUNK_BYTES_MAX = 1 << PLACE_BITS;
    /// Keeps places from becoming negative.
    static final int CHUNKS_MAX = 1 << Integer.SIZE - 1 - PLACE_BITS;

    private final List<ByteBuffer> chunks = new ArrayList<>();
    /// The arrays of the chunks, for faster access.
    private byte[][] arrays = new byte[16][];

    static int place(int number, int at) {
        return number << PLACE_BITS | at;
    }

    static int chunkOf(int place) {
        return place >>> PLACE_BITS;
    }

    @Override
    public int at(int place) {
        return place & (CHUNK_BYTES_MAX - 1);
    }

    @Override
    public byte[] bytes(int place) {
        return arrays[chunkOf(place)];
    }

    int chunks() {
        return chunks.size();
    }

    /// @return the number of the new chunk
    int addChunk(int bytes) {
        int number = chunks.size();
        if (number == CHUNKS_MAX) throw new IllegalStateException("over " + number + " chunks");
        var chunk = ByteBuffer.allocate(bytes);
        chunks.add(chunk);
        if (number == arrays.length) arrays = Arrays.copyOf(arrays, 2 * number);
        arrays[number] = chunk.array();
        return number;
    }

    void removeLastChunk() {
        chunks.removeLast();
        arrays[chunks.size()] = new byte[0];
    }

    int freeBytes(int number) {
        return chunks.get(number).remaining();
    }

    /// Returns how many bytes at the start of the chunk contain records.
    int filledBytes(int number) {
        return chunks.get(number).position();
    }

    void setFilledBytes(int number, int at) {
        chunks.get(number).position(at);
    }

    /// Returns an upper bound for the size of a record.
    static int bytesMax(Bytes key, @Nullable Versioned value) {
        return BatchRecord.bytesMax(Rows.keyBytes(key), value == null ? 0 : Rows.valueBytes(value));
    }

    /// Returns the size of a record.
    static int bytes(Bytes key, @Nullable Versioned value) {
        return 1 + BatchRecord.stringBytes(Rows.keyBytes(key))
                + (value == null ? 0 : BatchRecord.stringBytes(Rows.valueBytes(value)));
    }

    /// Replaces a record by one of the same [size][#bytes].
    void replace(int place, Bytes key, @Nullable Versioned value) {
        write(ByteBuffer.wrap(bytes(place), at(place), length(place)), key, value);
    }

    /// @param value null for a deleted row
    /// @return the place of the record
    int append(int number, Bytes key, @Nullable Versioned value) {
        var chunk = chunks.get(number);
        int at = chunk.position();
        write(chunk, key, value);
        return place(number, at);
    }

    static void write(ByteBuffer to, Bytes key, @Nullable Versioned value) {
        to.put(value == null ? BatchRecord.DELETE : BatchRecord.PUT);
        BatchRecord.putLength(Rows.keyBytes(key), to);
        Rows.key(key, to);
        if (value == null) return;
        BatchRecord.putLength(Rows.valueBytes(value), to);
        Rows.value(value, to);
    }

    /// Overwrites a value of the same length.
    ///
    /// @return false if the lengths differ, and nothing was changed
    boolean overwrite(int place, Versioned value) {
        if (isRemoval(place)) return false;
        int length = Rows.valueBytes(value);
        int from = valueAt(place);
        if (from + length != end(place)) return false;
        Rows.value(value, ByteBuffer.wrap(bytes(place), from, length));
        return true;
    }

    /// @return the new place, which is before the old one
    int move(int place, int to) {
        var bytes = bytes(place);
        System.arraycopy(bytes, at(place), bytes, to, length(place));
        return place - at(place) + to;
    }

    /// Returns null if the row was deleted.
    @Nullable
    Versioned value(int place) {
        return isRemoval(place) ? null : Rows.value(bytes(place), valueAt(place), end(place));
    }

    void copy(int place, Batch to) {
        to.copy(bytes(place), at(place), length(place));
    }

    /// Returns the size of the record.
    int length(int place) {
        return end(place) - at(place);
    }

    private boolean isRemoval(int place) {
        return bytes(place)[at(place)] == BatchRecord.DELETE;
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
