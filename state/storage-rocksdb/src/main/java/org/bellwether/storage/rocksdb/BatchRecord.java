package org.bellwether.storage.rocksdb;

import java.nio.ByteBuffer;

/// The format of the records in a RocksDB batch: a tag, and one or two strings with their lengths. A length is
/// encoded in groups of seven bits, lowest first. RocksDB defines the format in `write_batch.cc`.
final class BatchRecord {
    static final byte DELETE = 0x0;
    static final byte PUT = 0x1;
    static final byte DELETE_RANGE = 0xF;
    /// RocksDB skips such a record and does not count it.
    static final byte LOG_DATA = 0x3;
    private static final int LENGTH_BYTES_MAX = 5;
    static final int PADDING_BYTES_MIN = 1 + LENGTH_BYTES_MAX;

    private BatchRecord() {}

    /// @return upper bound for the size of a record with two strings
    static int bytesMax(int first, int second) {
        return 1 + LENGTH_BYTES_MAX + first + LENGTH_BYTES_MAX + second;
    }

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

    /// Fills the rest of the buffer with one record that RocksDB ignores. At least [#PADDING_BYTES_MIN] must be left.
    static void pad(ByteBuffer to) {
        to.put(LOG_DATA);
        int rest = to.remaining() - LENGTH_BYTES_MAX;
        for (int i = 1; i < LENGTH_BYTES_MAX; i++, rest >>>= 7)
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
