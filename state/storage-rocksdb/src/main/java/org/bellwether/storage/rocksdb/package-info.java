/// Tables on disk, stored in RocksDB. `docs/tables.md` explains how and why.
@NullMarked
package org.bellwether.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
