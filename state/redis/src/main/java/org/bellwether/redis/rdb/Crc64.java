package org.bellwether.redis.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The checksum at the end of a payload. It takes eight bytes at a time (Kounavis and Berry,
/// "slicing by 8").
final class Crc64 {
    /// The polynomial "Jones", reflected.
    private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;
    /// At `256 * n + b`: the checksum of the byte `b` and `n` zeros.
    private static final long[] TABLE = table();

    private Crc64() {}

    private static long[] table() {
        var table = new long[Long.BYTES * 256];
        for (int i = 0; i < table.length; i++) {
            long sum = i < 256 ? i : table[i - 256];
            for (int bit = 0; bit < Byte.SIZE; bit++)
                sum = (sum >>> 1) ^ (POLYNOMIAL & -(sum & 1));
            table[i] = sum;
        }
        return table;
    }

    /// Returns the checksum of the bytes before `end`.
    static long of(byte[] bytes, int end) {
        return of(0, bytes, end);
    }

    /// @param before the checksum of the bytes that came before these
    static long of(long before, byte[] bytes, int end) {
        var words = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        long sum = before;
        int at = 0;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            long word = sum ^ words.getLong(at);
            sum = 0;
            for (int i = 0; i < Long.BYTES; i++)
                sum ^= TABLE[256 * (7 - i) + ((int) (word >>> (Byte.SIZE * i)) & 0xff)];
        }
        for (; at < end; at++)
            sum = (sum >>> Byte.SIZE) ^ TABLE[(int) (sum ^ bytes[at]) & 0xff];
        return sum;
    }
}
