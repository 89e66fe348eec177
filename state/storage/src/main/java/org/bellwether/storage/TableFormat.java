package org.bellwether.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.disk.FileScanner;
import org.jspecify.annotations.Nullable;

/// The format of saved tables in memory and of backups; see `docs/formats.md`. It consists of a header and blocks of
/// sorted rows, each with a checksum. An empty block marks the end, so that a truncated file is detected.
public final class TableFormat {
    /// Target size of the rows in one block; the last row may exceed it.
    private static final int BLOCK_BYTES = 256 * 1024;

    private static final int MAGIC = 0x42577462; // "BWtb"
    private static final int VERSION = 2;
    /// The header contains a date, too.
    private static final int DATED_VERSION = 3;
    private static final int FIXED_BYTES = 8;
    private static final int NUMBERS_BYTES = 48;
    static final int BLOCK_HEADER_BYTES = 8;
    // These are checked before memory is allocated.
    private static final int ORIGIN_BYTES_MAX = 64 << 20;
    static final int BLOCK_BYTES_MAX = Slice.VALUE_BYTES_MAX + 2 * BLOCK_BYTES;

    private TableFormat() {}

    /// The header.
    ///
    /// @param origin as in [Storage#origin]
    public record Head(CommitMetadata metadata, Bytes origin) {
        private byte[] encode() {
            boolean dated = metadata.stamp().hasDate();
            var bytes = ByteBuffer
                    .allocate(FIXED_BYTES + numbersBytes(dated) + origin.length() + 4)
                    .putInt(MAGIC).putInt(dated ? DATED_VERSION : VERSION)
                    .putLong(metadata.appliedIndex())
                    .putLong(metadata.revision().number()).putLong(metadata.keys())
                    .putInt(origin.length()).putInt(metadata.version())
                    .putLong(metadata.checksum().digest())
                    .putLong(metadata.stamp().elapsedMillis());
            if (dated) bytes.putLong(metadata.stamp().storedDate());
            bytes.put(origin.array());
            return bytes.putInt(crc(bytes.array(), bytes.position())).array();
        }
    }

    private static int numbersBytes(boolean dated) {
        return NUMBERS_BYTES + (dated ? 8 : 0);
    }

    /// Encodes tables part by part, and reads them meanwhile.
    public static final class Encoder {
        private static final Slice END = new Slice(new byte[0], Bytes.EMPTY, 0, null);

        private final View tables;
        private final View.Visitor visitor;
        private @Nullable Head head;
        private @Nullable Bytes from = Bytes.EMPTY;
        /// The rows of the last block, and how much of their large value was returned.
        private Slice block = END;
        private int valueAt;
        private boolean isComplete;

        public Encoder(Head head, View tables) {
            this(head, tables, (_, _) -> true);
        }

        /// @param visitor gets each row once; its return value is ignored
        public Encoder(Head head, View tables, View.Visitor visitor) {
            this.visitor = visitor;
            this.head = head;
            this.tables = tables;
        }

        /// Returns the next part, or no bytes after the last one.
        public byte[] next() {
            if (head != null) {
                var first = head.encode();
                head = null;
                return first;
            }
            if (valueAt < block.largeValue().length()) {
                var part = block.partOfValue(valueAt, BLOCK_BYTES);
                valueAt += part.length;
                return part;
            }
            while (from != null) {
                var slice = Slice.read(tables, from, BLOCK_BYTES, visitor);
                from = slice.next();
                if (slice.keys() > 0) return begin(slice);
            }
            if (isComplete) return new byte[0];
            isComplete = true;
            return begin(END);
        }

        /// Returns a block up to its large value.
        private byte[] begin(Slice slice) {
            block = slice;
            valueAt = 0;
            var crc = new CRC32C();
            crc.update(slice.rows());
            crc.update(slice.largeValue().array());
            return ByteBuffer.allocate(BLOCK_HEADER_BYTES + slice.rows().length)
                    .putInt(slice.rows().length + slice.largeValue().length())
                    .putInt((int) crc.getValue()).put(slice.rows()).array();
        }
    }

    /// A sequential source of bytes.
    public interface Source {
        /// @return the requested number of bytes, or fewer at the end
        byte[] read(int count) throws IOException;
    }

    /// Reads everything and passes the rows to a visitor, whose return value is ignored.
    ///
    /// @throws StorageException if the data is corrupt, truncated or of an unknown format version; the message
    ///                          contains the offset
    public static Head read(Source in, View.Visitor visitor) throws IOException {
        var reader = new Reader(in);
        var head = reader.head();
        var said = head.metadata().checksum();
        var found = reader.rows(visitor);
        if (found.keys() != said.keys()) {
            throw corruption(reader.offset,
                    "%d keys, but the header says %d".formatted(found.keys(),
                            said.keys()));
        }
        if (!found.equals(said))
            throw corruption(reader.offset, "the checksum of the data does not match the header");
        return head;
    }

    /// Reads only the header.
    ///
    /// @throws StorageException as [#read]
    public static Head readHead(Source in) throws IOException {
        return new Reader(in).head();
    }

    /// Verifies the checksums of a file, without decoding its rows.
    ///
    /// @throws IOException if it is corrupt
    static void verify(FileScanner in) throws IOException {
        try {
            readHead(in::readBytes);
        } catch (StorageException corrupt) {
            throw new IOException(corrupt.getMessage(), corrupt);
        }
        for (int length = -1; length != 0;) {
            long at = in.position();
            var header = in.read(BLOCK_HEADER_BYTES);
            length = header.getInt();
            // A zeroed header looks like the end.
            if (length < 0 || in.checksum(new CRC32C(), length) != header.getInt()
                    || length == 0 && in.position() < in.size())
                throw new IOException("offset " + at + ": a block fails its checksum");
        }
    }

    private static final class Reader {
        private final Source in;
        long offset;

        Reader(Source in) {
            this.in = in;
        }

        Head head() throws IOException {
            var fixed = next(FIXED_BYTES);
            if (ByteBuffer.wrap(fixed).getInt(0) != MAGIC)
                throw corruption(0, "this is not a data file of Bellwether");
            int version = ByteBuffer.wrap(fixed).getInt(4);
            if (version != VERSION && version != DATED_VERSION) {
                throw new StorageException("offset 4: format version " + version
                        + "; this binary reads versions up to " + DATED_VERSION);
            }
            boolean dated = version == DATED_VERSION;
            var bytes = next(numbersBytes(dated));
            var numbers = ByteBuffer.wrap(bytes);
            int originBytes = numbers.getInt(24);
            if (originBytes < 0 || originBytes > ORIGIN_BYTES_MAX)
                throw corruption(32, "an invalid length of " + originBytes);
            var origin = nextOfLength(originBytes, "the header gives its origin");
            var crc = new CRC32C();
            crc.update(fixed);
            crc.update(bytes);
            crc.update(origin);
            if ((int) crc.getValue() != ByteBuffer.wrap(next(4)).getInt())
                throw corruption(0, "the header fails its checksum");
            return new Head(metadata(numbers, dated), Bytes.wrap(origin));
        }

        private static CommitMetadata metadata(ByteBuffer numbers, boolean dated) {
            try {
                return new CommitMetadata(numbers.getLong(0), new Revision(numbers.getLong(8)),
                        numbers.getInt(28),
                        Stamp.ofStored(numbers.getLong(40), dated ? numbers.getLong(48) : 0),
                        new TableChecksum(numbers.getLong(16), numbers.getLong(32)));
            } catch (IllegalArgumentException invalid) {
                throw corruption(FIXED_BYTES, "the header is invalid: " + invalid.getMessage());
            }
        }

        TableChecksum rows(View.Visitor visitor) throws IOException {
            var sum = new TableChecksum.Sum();
            var decoder = new SliceDecoder((key, value) -> {
                sum.add(key, value);
                return visitor.visit(key, value);
            });
            while (true) {
                long at = offset;
                var header = ByteBuffer.wrap(next(BLOCK_HEADER_BYTES));
                int length = header.getInt(0);
                if (length < 0 || length > BLOCK_BYTES_MAX)
                    throw corruption(at, "an invalid length of " + length);
                var rows = nextOfLength(length, "a block says it has");
                if (crc(rows, length) != header.getInt(4))
                    throw corruption(at, "a block fails its checksum");
                if (length == 0) return sum.checksum();
                try {
                    decoder.decode(rows);
                    decoder.end();
                } catch (IllegalArgumentException bad) {
                    throw corruption(at, String.valueOf(bad.getMessage()));
                }
            }
        }

        private byte[] next(int count) throws IOException {
            return next(count, "it is truncated");
        }

        /// Reads a block whose length comes from the data and may be wrong.
        private byte[] nextOfLength(int count, String by) throws IOException {
            return next(count, "it ends within the " + count + " bytes that " + by
                    + ": it is truncated, or that length is wrong");
        }

        private byte[] next(int count, String otherwise) throws IOException {
            var bytes = in.read(count);
            if (bytes.length < count) throw corruption(offset + bytes.length, otherwise);
            offset += count;
            return bytes;
        }
    }

    private static int crc(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private static CorruptStorageException corruption(long offset, String what) {
        return new CorruptStorageException("offset " + offset + ": " + what);
    }
}
