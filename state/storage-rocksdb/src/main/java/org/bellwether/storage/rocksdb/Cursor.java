package org.bellwether.storage.rocksdb;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Iterates over rows in RocksDB. If a row cannot be read, RocksDB's iterator behaves as at its end, and only its
/// status reports the error. Therefore the status is checked at once, before rows from other sources are returned in
/// the wrong place.
final class Cursor<K, V> implements Merged.Source<K, V> {
    private final RocksIterator rows;
    private final Function<byte[], K> keys;
    private final Function<byte[], V> values;
    private final boolean isReverse;
    private @Nullable K key;

    /// @param rows positioned at its first row, with an upper bound
    /// @throws StorageException here and in [#next], if the row cannot be read
    Cursor(RocksIterator rows, Function<byte[], K> keys, Function<byte[], V> values) {
        this(rows, keys, values, false);
    }

    Cursor(RocksIterator rows, Function<byte[], K> keys, Function<byte[], V> values,
            boolean isReverse) {
        this.isReverse = isReverse;
        this.rows = rows;
        this.keys = keys;
        this.values = values;
        read();
    }

    boolean isReverse() {
        return isReverse;
    }

    private void read() {
        if (rows.isValid()) {
            key = keys.apply(rows.key());
            return;
        }
        try {
            rows.status();
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot read the stored data", failed);
        }
        key = null;
    }

    @Override
    public @Nullable K key() {
        return key;
    }

    @Override
    public V value() {
        return values.apply(rows.value());
    }

    @Override
    public void next() {
        if (isReverse)
            rows.prev();
        else
            rows.next();
        read();
    }
}
