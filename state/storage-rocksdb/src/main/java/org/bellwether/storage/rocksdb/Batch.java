package org.bellwether.storage.rocksdb;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.rocksdb.WriteBatch;

/// Collects the changes that RocksDB writes atomically. Used by one thread at a time.
sealed interface Batch permits BatchWriter, NativeBatch {
    void put(byte[] key, byte[] value);

    /// Adds a row of the state machine, in the format of [Rows].
    void putRow(Bytes key, Versioned row);

    void delete(byte[] key);

    void deleteRange(byte[] from, byte[] end);

    /// Adds an existing [BatchRecord] that puts or deletes one key.
    void copy(byte[] from, int at, int length);

    /// Returns the changes; the caller closes them.
    WriteBatch take();
}
