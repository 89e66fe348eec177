package org.bellwether.resp.protocol;

import io.netty.buffer.ByteBuf;

/// Writes integers as decimal digits, without creating a string.
final class Decimal {
    private static final int LENGTH_MAX = 20;

    private Decimal() {}

    static void write(ByteBuf out, long value) {
        if (value >= 0 && value < 10) {
            out.writeByte('0' + (int) value);
            return;
        }
        int length = length(value);
        out.ensureWritable(LENGTH_MAX);
        int start = out.writerIndex();
        int at = start + length;
        // Uses the negative value, because Long.MIN_VALUE has no positive counterpart.
        long left = value < 0 ? value : -value;
        do {
            out.setByte(--at, '0' - (int) (left % 10));
            left /= 10;
        } while (left != 0);
        if (value < 0) out.setByte(start, '-');
        out.writerIndex(start + length);
    }

    /// The number of characters, including the sign.
    private static int length(long value) {
        int length = value < 0 ? 2 : 1;
        for (long left = value / 10; left != 0; left /= 10)
            length++;
        return length;
    }
}
