package org.bellwether.storage.rocksdb;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageException;

/// The format of the rows in RocksDB; see `docs/formats.md`.
final class Rows {
    /// Prefix of the rows with metadata, which sort before all keys.
    private static final byte OWN = 0;
    private static final byte KEY = 1;
    private static final byte EXPIRY = 2;
    private static final byte PART = 3;
    /// Format of a value that does not expire.
    private static final byte VALUE_VERSION = 1;
    private static final byte EXPIRING_VERSION = 2;
    private static final byte METADATA_VERSION = 2;
    private static final int VALUE_HEADER_BYTES = 1 + 3 * 8;

    private Rows() {}

    static byte[] metadataKey() {
        return new byte[]{OWN, 'm'};
    }

    static byte[] originKey() {
        return new byte[]{OWN, 'o'};
    }

    static byte[] key(Bytes key) {
        var row = ByteBuffer.allocate(keyBytes(key));
        key(key, row);
        return row.array();
    }

    static int keyBytes(Bytes key) {
        return 1 + key.length();
    }

    static void key(Bytes key, ByteBuffer to) {
        to.put(KEY).put(key.array());
    }

    static boolean isKey(byte[] row) {
        return row.length > 0 && row[0] == KEY;
    }

    static Bytes key(byte[] row) {
        if (!isKey(row)) throw new CorruptStorageException("a row that is not a key");
        var key = new byte[row.length - 1];
        System.arraycopy(row, 1, key, 0, key.length);
        return Bytes.wrap(key);
    }

    /// Returns the first possible row after all keys.
    static byte[] endOfKeys() {
        return new byte[]{KEY + 1};
    }

    /// Returns the row for an expiry time. These rows are sorted by time and have no value.
    static byte[] expiry(ExpiryRow expiry) {
        var key = expiry.key();
        return ByteBuffer.allocate(1 + 8 + key.length()).put(EXPIRY).putLong(expiry.at())
                .put(key.array()).array();
    }

    /// Returns the start of the rows with the parts of a [large value][LargeRows].
    static Bytes partsOf(Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(1 + Integer.BYTES + key.length()).put(PART)
                .putInt(key.length()).put(key.array()).array());
    }

    /// Returns the first possible row after all keys, expiry times and parts.
    static byte[] end() {
        return new byte[]{PART + 1};
    }

    static ExpiryRow expiry(byte[] row) {
        if (row.length < 9 || row[0] != EXPIRY)
            throw new CorruptStorageException("a row that is not an expiry time");
        return new ExpiryRow(ByteBuffer.wrap(row).getLong(1),
                Bytes.wrap(Arrays.copyOfRange(row, 9, row.length)));
    }

    static byte[] value(Versioned value) {
        var row = ByteBuffer.allocate(valueBytes(value));
        value(value, row);
        return row.array();
    }

    static int valueBytes(Versioned value) {
        return VALUE_HEADER_BYTES + (expires(value) ? 8 : 0) + value.value().length();
    }

    static void value(Versioned value, ByteBuffer to) {
        to.put(expires(value) ? EXPIRING_VERSION : VALUE_VERSION)
                .putLong(value.created().number()).putLong(value.modified().number())
                .putLong(value.version());
        if (expires(value)) to.putLong(value.expires());
        to.put(value.value().array());
    }

    private static boolean expires(Versioned value) {
        return value.expires() != Versioned.NEVER;
    }

    static Versioned value(byte[] row) {
        return value(row, 0, row.length);
    }

    /// Decodes a value from a part of an array.
    static Versioned value(byte[] bytes, int at, int behind) {
        boolean expires = at < behind && bytes[at] == EXPIRING_VERSION;
        var from = versioned(bytes, at, behind, expires ? EXPIRING_VERSION : VALUE_VERSION,
                "value");
        try {
            var created = new Revision(from.getLong());
            var modified = new Revision(from.getLong());
            long version = from.getLong();
            long end = expires ? from.getLong() : Versioned.NEVER;
            var value = new byte[from.remaining()];
            from.get(value);
            return new Versioned(Bytes.wrap(value), created, modified, version, end);
        } catch (BufferUnderflowException | IllegalArgumentException corrupt) {
            throw new CorruptStorageException(
                    "a value's row of " + (behind - at) + " bytes is corrupt",
                    corrupt);
        }
    }

    static byte[] metadata(CommitMetadata metadata) {
        var row = new FieldWriter(64).u8(METADATA_VERSION).i64(metadata.appliedIndex());
        return metadata.write(row).toBytes();
    }

    static CommitMetadata metadata(byte[] row) {
        var in = new FieldReader(versioned(row, 0, row.length, METADATA_VERSION, "metadata row"));
        try {
            var metadata = CommitMetadata.read(in.i64(), in);
            in.end("the metadata");
            return metadata;
        } catch (IllegalArgumentException corrupt) {
            throw new CorruptStorageException("the metadata is corrupt", corrupt);
        }
    }

    private static ByteBuffer versioned(byte[] bytes, int at, int behind, byte version,
            String what) {
        if (at == behind) throw new CorruptStorageException("an empty row for a " + what);
        if (bytes[at] != version) {
            throw new StorageException("a " + what + " of version " + bytes[at]
                    + " in the stored data; this binary reads version " + version);
        }
        return ByteBuffer.wrap(bytes, at + 1, behind - at - 1);
    }
}
