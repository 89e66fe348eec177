package org.bellwether.lua.codec;

import java.nio.ByteOrder;
import org.bellwether.lua.value.LuaBuffer;

/// Reads and writes numbers as bytes.
final class BinaryNumbers {
    private BinaryNumbers() {}

    /// Appends the low bytes of a value; zeros stand for those beyond the eighth.
    static void append(LuaBuffer output, long value, int size, ByteOrder order) {
        for (int i = 0; i < size; i++) {
            int place = order == ByteOrder.BIG_ENDIAN ? size - 1 - i : i;
            output.append(place < Long.BYTES ? (int) (value >>> 8 * place) : 0);
        }
    }

    /// Returns the low eight bytes of an unsigned value.
    static long read(byte[] bytes, int start, int size, ByteOrder order) {
        long value = 0;
        for (int i = 0; i < size; i++) {
            int index = order == ByteOrder.BIG_ENDIAN ? i : size - 1 - i;
            value = value << 8 | bytes[start + index] & 0xff;
        }
        return value;
    }

    /// Every NaN has the bits of 0/0 on x86-64, whichever processor computed it.
    static long bitsOfDouble(double number) {
        return Double.doubleToLongBits(number) | (Double.isNaN(number) ? Long.MIN_VALUE : 0);
    }

    static int bitsOfFloat(double number) {
        return Float.floatToIntBits((float) number)
                | (Double.isNaN(number) ? Integer.MIN_VALUE : 0);
    }
}
