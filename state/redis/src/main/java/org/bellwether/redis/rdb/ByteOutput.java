package org.bellwether.redis.rdb;

import java.util.Arrays;

/// Collects bytes in an array that grows.
final class ByteOutput {
    private static final int INITIAL_BYTES = 64;

    private byte[] bytes = new byte[INITIAL_BYTES];
    private int length;

    int length() {
        return length;
    }

    /// Writes the lowest 8 bits.
    void add(long bits) {
        reserve(1);
        bytes[length++] = (byte) bits;
    }

    void add(byte[] more) {
        reserve(more.length);
        System.arraycopy(more, 0, bytes, length, more.length);
        length += more.length;
    }

    void bigEndian(long number, int count) {
        for (int i = count - 1; i >= 0; i--)
            add(number >>> (Byte.SIZE * i));
    }

    void littleEndian(long number, int count) {
        for (int i = 0; i < count; i++)
            add(number >>> (Byte.SIZE * i));
    }

    /// @param before the checksum of the bytes that came before these
    long checksum(long before) {
        return Crc64.of(before, bytes, length);
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, length);
    }

    /// Removes all bytes, and frees their memory.
    void clear() {
        bytes = new byte[INITIAL_BYTES];
        length = 0;
    }

    private void reserve(int more) {
        // The spare bytes let a footer follow a large string without another copy.
        if (more > bytes.length - length)
            bytes = Arrays.copyOf(bytes, Math.max(length + more + INITIAL_BYTES, 2 * length));
    }
}
