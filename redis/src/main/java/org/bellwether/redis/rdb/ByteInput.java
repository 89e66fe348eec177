package org.bellwether.redis.rdb;

import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.util.Arrays;

/// Reads bytes in order. Each method throws [RdbFormatException] if too few are left.
final class ByteInput {
    private final byte[] bytes;
    private final int end;
    private int position;

    ByteInput(byte[] bytes, int end) {
        this.bytes = bytes;
        this.end = end;
    }

    int position() {
        return position;
    }

    int remaining() {
        return end - position;
    }

    /// Skips bytes, and returns the position of the first.
    int skip(long count) {
        require(count >= 0 && count <= remaining());
        int first = position;
        position += (int) count;
        return first;
    }

    int unsignedByte() {
        return Byte.toUnsignedInt(bytes[skip(1)]);
    }

    byte[] bytes(long count) {
        int first = skip(count);
        return Arrays.copyOfRange(bytes, first, position);
    }

    void copyTo(byte[] target, int at, int count) {
        require(count <= target.length - at);
        System.arraycopy(bytes, skip(count), target, at, count);
    }

    /// Reads an unsigned number of up to 8 bytes.
    long bigEndian(int count) {
        long number = 0;
        for (int i = 0; i < count; i++)
            number = (number << Byte.SIZE) | unsignedByte();
        return number;
    }

    /// Reads an unsigned number of 1 to 8 bytes.
    long littleEndian(int count) {
        return Long.reverseBytes(bigEndian(count)) >>> (Long.SIZE - Byte.SIZE * count);
    }

    long signedLittleEndian(int count) {
        return Long.reverseBytes(bigEndian(count)) >> (Long.SIZE - Byte.SIZE * count);
    }
}
