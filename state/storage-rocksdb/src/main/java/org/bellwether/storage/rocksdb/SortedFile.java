package org.bellwether.storage.rocksdb;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.storage.View;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// One of RocksDB's sorted files.
///
/// @param rows covers the keys of all its rows and tombstones, as RocksDB stores them
record SortedFile(Path path, KeyRange rows) {
    /// Covers all kinds of [Rows].
    static final KeyRange ALL_ROWS = new KeyRange(Bytes.wrap(new byte[1]),
            View.after(Bytes.wrap(Rows.end())));
    static final Pattern NAME = Pattern.compile("\\d{1,18}\\.sst");

    static KeyRange between(byte[] smallest, byte[] largest) {
        return new KeyRange(Bytes.wrap(smallest), View.after(Bytes.wrap(largest)));
    }

    String name() {
        return String.valueOf(path.getFileName());
    }

    long number() {
        return Long.parseLong(name().substring(0, name().indexOf('.')));
    }

    boolean overlaps(KeyRange range) {
        return !rows.intersect(range).isEmpty();
    }

    /// False if the file is missing or truncated, or the blocks that describe it are corrupt.
    boolean opens(Options options) {
        try (var reader = new SstFileReader(options)) {
            reader.open(path.toString());
            return true;
        } catch (RocksDBException corrupt) {
            return false;
        }
    }

    boolean isIntact(Options options) {
        try (var reader = new SstFileReader(options)) {
            reader.open(path.toString());
            reader.verifyChecksum();
            return true;
        } catch (RocksDBException corrupt) {
            return false;
        }
    }
}
