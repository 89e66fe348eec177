package org.bellwether.storage.rocksdb;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.rocksdb.WriteBatch;

/// Collects the changes that RocksDB writes atomically. Used by one thread at a time.
interface Batch {
    void put(byte[] key, byte[] value);

    /// Adds a row of the state machine, in the format of [Rows].
    void putRow(Bytes key, Versioned row);

    void delete(byte[] key);

    void deleteRange(byte[] from, byte[] end);

    /// Adds an existing [BatchRecord] that puts or deletes one key.
    default void copy(byte[] from, int at, int length) {
        int keyAt = BatchRecord.afterLength(from, at + 1);
        int keyEnd = keyAt + BatchRecord.length(from, at + 1);
        var key = Arrays.copyOfRange(from, keyAt, keyEnd);
        if (from[at] == BatchRecord.DELETE) {
            delete(key);
        } else {
            put(key, Arrays.copyOfRange(from, BatchRecord.afterLength(from, keyEnd), at + length));
        }
    }

    /// A batch for the memtable.
    interface InMemory extends Batch {
        /// Returns the changes; the caller closes them.
        WriteBatch take();
    }
}
