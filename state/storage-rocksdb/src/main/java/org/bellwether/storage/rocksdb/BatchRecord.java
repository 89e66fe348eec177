package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;

/// The format of a row that waits for a [Batch]: a tag, and one or two strings with their lengths. A
/// length is encoded in groups of seven bits, lowest first.
final class BatchRecord {
    static final byte DELETE = 0x0;
    static final byte PUT = 0x1;

    private BatchRecord() {}

    /// Returns the size of a string together with its length.
    static int stringBytes(int length) {
        return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length | 1), 7) + length;
    }

    static void putLength(int length, ByteBuffer to) {
        int rest = length;
        for (; rest > Byte.MAX_VALUE; rest >>>= 7)
            to.put((byte) (rest | 0x80));
        to.put((byte) rest);
    }

    static int length(byte[] bytes, int at) {
        int length = 0;
        for (int i = at, shift = 0;; i++, shift += 7) {
            length |= (bytes[i] & 0x7f) << shift;
            if (bytes[i] >= 0) return length;
        }
    }

    /// Returns the offset of the string whose length is encoded at this offset.
    static int afterLength(byte[] bytes, int at) {
        int end = at;
        while (bytes[end] < 0)
            end++;
        return end + 1;
    }
}
