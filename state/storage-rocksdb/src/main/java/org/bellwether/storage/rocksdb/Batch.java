package org.bellwether.storage.rocksdb;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;

/// Collects the changes that RocksDB writes atomically. Rows are encoded outside of the heap, where
/// RocksDB reads them directly. For arrays, it would allocate copies.
///
/// *Threads.* The one that has created it.
abstract class Batch implements AutoCloseable {
    private static final int SCRATCH_BYTES = 64 << 10;

    private final Arena arena = Arena.ofConfined();
    private final ByteBuffer scratch = arena.allocate(SCRATCH_BYTES).asByteBuffer();
    /// Another view of the same bytes.
    private final ByteBuffer scratchValue = scratch.duplicate();

    abstract void put(byte[] key, byte[] value);

    /// Both buffers are direct.
    abstract void put(ByteBuffer key, ByteBuffer value);

    abstract void delete(byte[] key);

    abstract void deleteRange(byte[] from, byte[] end);

    /// Adds a row of the state machine, in the format of [Rows].
    final void putRow(Bytes key, Versioned row) {
        int bytes = Rows.keyBytes(key) + Rows.valueBytes(row);
        if (bytes <= SCRATCH_BYTES) {
            putRow(key, row, scratch.clear());
            return;
        }
        try (var large = Arena.ofConfined()) {
            putRow(key, row, large.allocate(bytes).asByteBuffer());
        }
    }

    private void putRow(Bytes key, Versioned row, ByteBuffer space) {
        Rows.key(key, space);
        var value = space.slice();
        Rows.value(row, value);
        put(space.flip(), value.flip());
    }

    /// Adds an existing [BatchRecord].
    final void copy(byte[] from, int at, int length) {
        int keyAt = BatchRecord.afterLength(from, at + 1);
        int keyEnd = keyAt + BatchRecord.length(from, at + 1);
        if (from[at] == BatchRecord.DELETE) {
            delete(Arrays.copyOfRange(from, keyAt, keyEnd));
            return;
        }
        int valueAt = BatchRecord.afterLength(from, keyEnd);
        if (length > SCRATCH_BYTES) {
            put(Arrays.copyOfRange(from, keyAt, keyEnd),
                    Arrays.copyOfRange(from, valueAt, at + length));
        } else {
            put(scratch.clear().put(from, at, length).limit(keyEnd - at).position(keyAt - at),
                    scratchValue.limit(length).position(valueAt - at));
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
