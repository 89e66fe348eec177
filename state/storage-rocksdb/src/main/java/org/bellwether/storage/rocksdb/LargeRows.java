package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.TableChecksum;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Stores a large value in parts, each a row of RocksDB. Reads, scans and compactions load whole
/// rows outside of the heap, one from each file, so rows of 32 MiB would exceed a node's memory.
///
/// An object collects the large rows of one [CommitBuffer].
final class LargeRows {
    static final int WHOLE_BYTES_MAX = 2 << 20;
    /// Earlier releases cannot read parts.
    static final int RULES_VERSION = 6;
    private static final int PART_BYTES = 256 << 10;
    /// The first byte of a head, in place of the version of a value.
    private static final byte HEAD = 3;

    /// By [Rows#partsOf] their key, which is RocksDB's order.
    private final SortedMap<Bytes, Changed> changed = new TreeMap<>();

    /// @param partsBefore at most so many of earlier values exist
    /// @param value       empty unless the new value is large
    private record Changed(int partsBefore, Bytes value) {}

    void add(Change change) {
        var old = change.before();
        int before = old == null ? 0 : parts(old.value().length() + change.omittedBytes());
        var row = change.value();
        boolean isLarge = row != null && isLarge(row);
        if (before == 0 && !isLarge) return;
        changed.merge(Rows.partsOf(change.key()),
                new Changed(before, row != null && isLarge ? row.value() : Bytes.EMPTY),
                (first, last) -> new Changed(first.partsBefore, last.value));
    }

    static boolean isLarge(Versioned row) {
        return row.value().length() > WHOLE_BYTES_MAX;
    }

    private static int parts(int bytes) {
        return bytes > WHOLE_BYTES_MAX ? Math.ceilDiv(bytes, PART_BYTES) : 0;
    }

    /// Returns what the key's own row holds in place of a large value.
    static byte[] head(Versioned row) {
        var rest = Rows.value(withValue(row, Bytes.EMPTY));
        return ByteBuffer.allocate(1 + Integer.BYTES + rest.length).put(HEAD)
                .putInt(row.value().length()).put(rest).array();
    }

    /// Writes the new parts, and deletes the old ones behind them.
    void copyParts(Batch to) {
        changed.forEach((prefix, row) -> {
            var value = row.value.array();
            int number = 0;
            for (int at = 0; at < value.length; at += PART_BYTES)
                to.put(partKey(prefix, number++),
                        Arrays.copyOfRange(value, at, Math.min(value.length, at + PART_BYTES)));
            while (number < row.partsBefore)
                to.delete(partKey(prefix, number++));
        });
    }

    static boolean isHead(byte[] row) {
        return row.length > Integer.BYTES && row[0] == HEAD;
    }

    /// Decodes the row of a key, and reads its parts if it has any.
    static Versioned read(RocksDB db, ReadOptions reading, Supplier<Bytes> key, byte[] row) {
        if (!isHead(row)) return Rows.value(row);
        var value = ByteBuffer.allocate(lengthOf(row));
        readParts(db, reading, key.get(), row, value::put);
        return withValue(historyOf(row), Bytes.wrap(value.array()));
    }

    /// Adds a row to a checksum, without the memory for its value.
    ///
    /// @return the row with an empty value
    static Versioned addTo(TableChecksum.Sum sum, RocksDB db, ReadOptions reading, Bytes key,
            byte[] head) {
        var content = new CRC32C();
        content.update(key.array());
        readParts(db, reading, key, head, content::update);
        var history = historyOf(head);
        sum.add(key, content, history);
        return history;
    }

    private static int lengthOf(byte[] head) {
        return ByteBuffer.wrap(head).getInt(1);
    }

    private static Versioned historyOf(byte[] head) {
        return Rows.value(head, 1 + Integer.BYTES, head.length);
    }

    private static void readParts(RocksDB db, ReadOptions reading, Bytes key, byte[] head,
            Consumer<ByteBuffer> parts) {
        var prefix = Rows.partsOf(key);
        int bytes = lengthOf(head);
        // RocksDB would copy the whole array for each part.
        var buffer = new byte[PART_BYTES];
        try {
            for (int at = 0; at < bytes; at += PART_BYTES) {
                var part = partKey(prefix, at / PART_BYTES);
                int length = Math.min(PART_BYTES, bytes - at);
                if (db.get(reading, part, buffer) != length)
                    throw new CorruptStorageException("a part of a large value is missing");
                parts.accept(ByteBuffer.wrap(buffer, 0, length));
            }
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot read the stored data", failed);
        }
    }

    private static byte[] partKey(Bytes prefix, int number) {
        return ByteBuffer.allocate(prefix.length() + Integer.BYTES).put(prefix.array())
                .putInt(number).array();
    }

    private static Versioned withValue(Versioned row, Bytes value) {
        return new Versioned(value, row.created(), row.modified(), row.version(), row.expires());
    }
}
