package org.bellwether.storage.rocksdb;

import java.lang.foreign.Arena;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/// Builds one large batch outside of the heap. It takes a native call for every row, but the heap
/// need not hold a second copy of a commit that takes a good part of it.
final class NativeBatch implements Batch.InMemory {
    /// A longer value is encoded outside of the heap, too.
    private static final int HEAP_VALUE_BYTES_MAX = 256 * 1024;

    private final WriteBatch batch;

    /// @param bytesMax the batch grows by doubling if it exceeds this
    NativeBatch(long bytesMax) {
        this.batch = new WriteBatch(Math.toIntExact(bytesMax));
    }

    @FunctionalInterface
    interface Addition {
        void run() throws RocksDBException;
    }

    /// RocksDB refuses only a key or a value of 4 GiB.
    private void add(Addition addition) {
        try {
            addition.run();
        } catch (RocksDBException impossible) {
            batch.close();
            throw new IllegalStateException("a batch has refused a row", impossible);
        }
    }

    @Override
    public void put(byte[] key, byte[] value) {
        add(() -> batch.put(key, value));
    }

    @Override
    public void putRow(Bytes key, Versioned row) {
        if (row.value().length() <= HEAP_VALUE_BYTES_MAX) {
            put(Rows.key(key), Rows.value(row));
            return;
        }
        try (var arena = Arena.ofConfined()) {
            var encodedKey = arena.allocate(Rows.keyBytes(key)).asByteBuffer();
            var encodedValue = arena.allocate(Rows.valueBytes(row)).asByteBuffer();
            Rows.key(key, encodedKey);
            Rows.value(row, encodedValue);
            add(() -> batch.put(encodedKey.flip(), encodedValue.flip()));
        }
    }

    @Override
    public void delete(byte[] key) {
        add(() -> batch.delete(key));
    }

    @Override
    public void deleteRange(byte[] from, byte[] end) {
        add(() -> batch.deleteRange(from, end));
    }

    @Override
    public WriteBatch take() {
        return batch;
    }
}
