package org.bellwether.storage.rocksdb;

/// RocksDB gets the commits in small batches.
class SmallRocksStorageTest extends RocksStorageTest {
    @Override
    RocksConfig config() {
        return KilledWriter.small().withRowBytes(0);
    }
}
