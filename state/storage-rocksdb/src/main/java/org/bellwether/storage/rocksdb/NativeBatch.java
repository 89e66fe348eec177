package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/// Collects changes for the memtable, outside of the heap.
final class NativeBatch extends Batch {
    private final WriteBatch batch;

    /// @param batch gets the changes, and stays open
    NativeBatch(WriteBatch batch) {
        this.batch = batch;
    }

    @FunctionalInterface
    interface Addition {
        void run() throws RocksDBException;
    }

    /// RocksDB refuses only a key or a value of 4 GiB.
    private static void add(Addition addition) {
        try {
            addition.run();
        } catch (RocksDBException impossible) {
            throw new IllegalStateException("a batch has refused a row", impossible);
        }
    }

    @Override
    void put(byte[] key, byte[] value) {
        add(() -> batch.put(key, value));
    }

    @Override
    void put(ByteBuffer key, ByteBuffer value) {
        add(() -> batch.put(key, value));
    }

    @Override
    void delete(byte[] key) {
        add(() -> batch.delete(key));
    }

    @Override
    void deleteRange(byte[] from, byte[] end) {
        add(() -> batch.deleteRange(from, end));
    }
}
