package org.bellwether.redis.bits;

import java.util.Arrays;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// An integer at any bit of a string, with its highest bit first.
///
/// @param bits up to 64 if it is signed, else up to 63
record BitField(boolean isSigned, int bits, long offset) {
    /// A letter or `#`, and a number of 64 bits.
    private static final int ARGUMENT_BYTES_MAX = 21;

    /// Parses a type such as `i16` and the offset after it.
    static BitField parse(Invocation call, int index) {
        var type = call.raw(index);
        boolean isSigned = startsWith(type, 'i');
        var bits = isSigned || startsWith(type, 'u') ? numberAfterPrefix(type) : null;
        if (bits == null || bits < 1 || bits > (isSigned ? Long.SIZE : Long.SIZE - 1)) {
            throw new CommandError("ERR Invalid bitfield type. Use something like i16 u8. "
                    + "Note that u64 is not supported but i64 is.");
        }
        var place = call.raw(index + 1);
        boolean countsFields = startsWith(place, '#');
        var number = countsFields ? numberAfterPrefix(place) : Integers.parse(place);
        // The product may wrap around, as in Redis.
        long offset = number == null ? -1 : number * (countsFields ? bits : 1);
        if (offset < 0 || offset > BitmapCommands.OFFSET_MAX)
            throw new CommandError(BitmapCommands.INVALID_OFFSET);
        return new BitField(isSigned, bits.intValue(), offset);
    }

    private static boolean startsWith(byte[] text, char prefix) {
        return text.length > 0 && text[0] == prefix;
    }

    private static @Nullable Long numberAfterPrefix(byte[] text) {
        return text.length > ARGUMENT_BYTES_MAX
                ? null
                : Integers.parse(Arrays.copyOfRange(text, 1, text.length));
    }

    long max() {
        return Long.MAX_VALUE >> (Long.SIZE - bits - (isSigned ? 0 : 1));
    }

    long min() {
        return isSigned ? -max() - 1 : 0;
    }

    /// Returns the number that the field holds after the low bits of this one are written to it.
    long wrap(long number) {
        int unused = Long.SIZE - bits;
        return isSigned ? number << unused >> unused : number << unused >>> unused;
    }

    /// Returns the length of the shortest string that contains the field.
    long endBytes() {
        return Math.ceilDiv(offset + bits, Byte.SIZE);
    }

    long read(StringValue value) {
        var bytes = bytesIn(value);
        int first = (int) (offset % Byte.SIZE);
        long number = 0;
        for (int at = first; at < first + bits; at++)
            number = number << 1 | ((bytes[at / Byte.SIZE] & BitmapCommands.mask(at)) == 0 ? 0 : 1);
        return wrap(number);
    }

    void write(StringValue value, long number) {
        var bytes = bytesIn(value);
        int at = (int) (offset % Byte.SIZE);
        for (int bit = bits - 1; bit >= 0; bit--, at++) {
            int others = bytes[at / Byte.SIZE] & ~BitmapCommands.mask(at);
            boolean isSet = (number >> bit & 1) != 0;
            bytes[at / Byte.SIZE] = (byte) (isSet ? others | BitmapCommands.mask(at) : others);
        }
        value.write(offset / Byte.SIZE, bytes);
    }

    private byte[] bytesIn(StringValue value) {
        return value.read(offset / Byte.SIZE, (int) (endBytes() - offset / Byte.SIZE));
    }
}
