package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.rocksdb.WriteBatch;

/// Builds a [WriteBatch] directly in its binary format, because a native call for every row takes as long as the
/// write itself. The format is a sequence number of 8 bytes, a count of 4 bytes, and the [BatchRecord]s.
final class BatchWriter implements Batch.InMemory {
    private static final int COUNT_AT = 8;
    private static final int HEADER_BYTES = COUNT_AT + 4;
    private static final int FIRST_BYTES = 64 * 1024;
    /// A larger buffer is not reused. To grow one for each batch would cost more than a [NativeBatch].
    static final int KEPT_BYTES_MAX = 8 << 20;

    private ByteBuffer bytes = ByteBuffer.allocate(FIRST_BYTES).position(HEADER_BYTES);
    private int count;

    @Override
    public void put(byte[] key, byte[] value) {
        record(BatchRecord.PUT, key, value);
    }

    @Override
    public void putRow(Bytes key, Versioned row) {
        begin(BatchRecord.bytesMax(Rows.keyBytes(key), Rows.valueBytes(row)));
        RowRecords.write(bytes, key, row);
    }

    @Override
    public void delete(byte[] key) {
        begin(BatchRecord.bytesMax(key.length, 0));
        bytes.put(BatchRecord.DELETE);
        string(key);
    }

    @Override
    public void deleteRange(byte[] from, byte[] end) {
        record(BatchRecord.DELETE_RANGE, from, end);
    }

    private void record(byte tag, byte[] first, byte[] second) {
        begin(BatchRecord.bytesMax(first.length, second.length));
        bytes.put(tag);
        string(first);
        string(second);
    }

    private void string(byte[] string) {
        BatchRecord.putLength(string.length, bytes);
        bytes.put(string);
    }

    @Override
    public void copy(byte[] from, int at, int length) {
        begin(length);
        bytes.put(from, at, length);
    }

    private void begin(int bytesMax) {
        count++;
        int needed = bytesMax + BatchRecord.PADDING_BYTES_MIN;
        if (bytes.remaining() < needed) {
            int capacity = Math.max(2 * bytes.capacity(), bytes.position() + needed);
            bytes = ByteBuffer.allocate(capacity).put(bytes.flip());
        }
    }

    /// Returns a batch with everything since the last call. If the buffer is more than half full, it is padded
    /// instead of copied, because RocksDB accepts only whole arrays and a copy would take megabytes of the heap.
    @Override
    public WriteBatch take() {
        bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN).putInt(COUNT_AT, count);
        boolean isFull = bytes.position() > bytes.capacity() / 2;
        if (isFull) BatchRecord.pad(bytes);
        var batch = new WriteBatch(isFull
                ? bytes.array()
                : Arrays.copyOf(bytes.array(), bytes.position()));
        if (bytes.capacity() > KEPT_BYTES_MAX) bytes = ByteBuffer.allocate(FIRST_BYTES);
        bytes.clear().position(HEADER_BYTES);
        count = 0;
        return batch;
    }
}
