package org.bellwether.storage.rocksdb;

/// With the row cache, as in nodes.
class CachedRocksStorageTest extends RocksStorageTest {
    @Override
    RocksConfig config() {
        return RocksConfig.DEFAULT;
    }
}
