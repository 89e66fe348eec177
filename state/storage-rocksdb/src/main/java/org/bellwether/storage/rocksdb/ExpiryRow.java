package org.bellwether.storage.rocksdb;

import org.bellwether.api.Bytes;

/// The deadline of a key, in the order of the rows in RocksDB: first all durations, then all dates. See
/// [org.bellwether.storage.Stamp].
record ExpiryRow(long at, Bytes key) implements Comparable<ExpiryRow> {
    /// Returns the smallest row with this deadline.
    static ExpiryRow first(long at) {
        return new ExpiryRow(at, Bytes.EMPTY);
    }

    @Override
    public int compareTo(ExpiryRow other) {
        int order = Long.compareUnsigned(at, other.at);
        return order == 0 ? key.compareTo(other.key) : order;
    }
}
