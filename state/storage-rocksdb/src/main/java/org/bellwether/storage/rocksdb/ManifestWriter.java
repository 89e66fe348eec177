package org.bellwether.storage.rocksdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;

/// Describes a database of given sorted files to RocksDB, whose Java interface can neither repair a
/// database nor look up the tombstones of a single file.
///
/// All files go into level 0, where a lookup tries them from the newest to the oldest. The format is
/// that of RocksDB's `db/version_edit.cc` and `db/log_format.h`, which every version of it reads.
final class ManifestWriter {
    private static final String NAME = "MANIFEST-000001";
    private static final int COMPARATOR = 1;
    private static final int LOG_NUMBER = 2;
    private static final int NEXT_FILE_NUMBER = 3;
    private static final int LAST_SEQUENCE = 4;
    private static final int NEW_FILE = 100;
    /// Above the sequence number of every row.
    private static final long SEQUENCE_MAX = 1L << 55;
    private static final int VALUE_TYPE = 1;

    private static final int BLOCK_BYTES = 32 * 1024;
    private static final int RECORD_HEADER_BYTES = 7;
    private static final byte FULL = 1;
    private static final byte FIRST = 2;
    private static final byte MIDDLE = 3;
    private static final byte LAST = 4;
    private static final int CRC_MASK = 0xa282ead8;

    private final ByteArrayOutputStream edit = new ByteArrayOutputStream();

    private ManifestWriter() {}

    /// @param files the newest first
    static void write(Path database, List<SortedFile> files) throws IOException {
        var out = new ManifestWriter();
        out.number(COMPARATOR).bytes("leveldb.BytewiseComparator".getBytes(US_ASCII));
        out.number(LOG_NUMBER).number(0).number(LAST_SEQUENCE).number(SEQUENCE_MAX);
        out.number(NEXT_FILE_NUMBER)
                .number(files.stream().mapToLong(SortedFile::number).max().orElse(0) + 2);
        long sequence = files.size();
        for (var file : files) {
            out.number(NEW_FILE).number(0).number(file.number()).number(Files.size(file.path()));
            out.key(file.rows().from(), SEQUENCE_MAX)
                    .key(Objects.requireNonNull(file.rows().to()), 0);
            out.number(sequence).number(sequence);
            sequence--;
        }
        Files.write(database.resolve(NAME), asRecords(out.edit.toByteArray()));
        makeCurrent(database, NAME);
    }

    static void makeCurrent(Path database, String manifest) throws IOException {
        Files.writeString(database.resolve("CURRENT"), manifest + "\n");
    }

    private ManifestWriter number(long number) {
        long rest = number;
        for (; rest >= 0x80; rest >>>= 7)
            edit.write((int) (rest & 0x7f) | 0x80);
        edit.write((int) rest);
        return this;
    }

    private ManifestWriter bytes(byte[] bytes) {
        number(bytes.length);
        edit.writeBytes(bytes);
        return this;
    }

    private ManifestWriter key(Bytes key, long sequence) {
        return bytes(ByteBuffer.allocate(key.length() + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN)
                .put(key.array()).putLong(sequence << Byte.SIZE | VALUE_TYPE).array());
    }

    /// Each record but the last fills one block.
    private static byte[] asRecords(byte[] content) {
        int partBytes = BLOCK_BYTES - RECORD_HEADER_BYTES;
        var out = ByteBuffer
                .allocate(content.length
                        + RECORD_HEADER_BYTES * Math.ceilDiv(content.length, partBytes))
                .order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at < content.length; at += partBytes) {
            int length = Math.min(partBytes, content.length - at);
            boolean isLast = at + length == content.length;
            byte type = at == 0 ? (isLast ? FULL : FIRST) : (isLast ? LAST : MIDDLE);
            var crc = new CRC32C();
            crc.update(type);
            crc.update(content, at, length);
            out.putInt(Integer.rotateRight((int) crc.getValue(), 15) + CRC_MASK)
                    .putShort((short) length).put(type).put(content, at, length);
        }
        return out.array();
    }
}
