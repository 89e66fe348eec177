package org.bellwether.redis.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Writes a payload for [RdbReader] or for Redis. It compresses nothing.
public final class RdbWriter {
    /// The version of Redis 7.0.
    public static final int VERSION = 10;
    /// The bytes that [#finish] adds.
    public static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

    private final ByteOutput out = new ByteOutput();
    /// Of the bytes that were [taken][#take].
    private long takenChecksum;

    /// Returns a payload as it is, unless its checksum is zero, which stands for none.
    public static byte[] withChecksum(byte[] payload) {
        int at = payload.length - Long.BYTES;
        if (payload.length < FOOTER_BYTES || ByteBuffer.wrap(payload).getLong(at) != 0)
            return payload;
        return ByteBuffer.wrap(payload.clone()).order(ByteOrder.LITTLE_ENDIAN)
                .putLong(at, Crc64.of(payload, at)).array();
    }

    /// Returns the number of bytes so far.
    public int length() {
        return out.length();
    }

    public void writeByte(int value) {
        out.add(value);
    }

    public void writeBytes(byte[] bytes) {
        out.add(bytes);
    }

    /// Writes 8 bytes, little-endian: a time or the bits of a `double`.
    public void writeFixed(long bits) {
        out.littleEndian(bits, Long.BYTES);
    }

    /// Writes an unsigned number of up to 64 bits.
    public void writeNumber(long number) {
        if (number >>> 6 == 0) {
            out.add(number);
        } else if (number >>> 14 == 0) {
            out.bigEndian((RdbReader.LENGTH_14 << Byte.SIZE) | number, Short.BYTES);
        } else if (number >>> Integer.SIZE == 0) {
            out.add(RdbReader.LENGTH_32);
            out.bigEndian(number, Integer.BYTES);
        } else {
            out.add(RdbReader.LENGTH_64);
            out.bigEndian(number, Long.BYTES);
        }
    }

    public void writeString(byte[] string) {
        writeNumber(string.length);
        out.add(string);
    }

    /// Writes the string that consists of the digits of this number.
    public void writeDigits(int number) {
        int size = number == (byte) number ? 0 : number == (short) number ? 1 : 2;
        out.add(RdbReader.INTEGER_8 + size);
        out.littleEndian(number, 1 << size);
    }

    /// Adds the version and the checksum, and returns the payload. The writer is then empty.
    public byte[] finish(int version) {
        out.littleEndian(version, Short.BYTES);
        writeChecksum();
        var payload = out.toArray();
        out.clear();
        return payload;
    }

    /// Writes the checksum of all bytes so far, which ends a file.
    public void writeChecksum() {
        out.littleEndian(out.checksum(takenChecksum), Long.BYTES);
    }

    /// Returns the bytes since the last call, for a file that is written in parts.
    public byte[] take() {
        takenChecksum = out.checksum(takenChecksum);
        var part = out.toArray();
        out.clear();
        return part;
    }
}
