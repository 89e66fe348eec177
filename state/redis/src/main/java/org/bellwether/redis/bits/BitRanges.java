package org.bellwether.redis.bits;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// `BITCOUNT` and `BITPOS`. In version 4 of the rules, they check their range only if it is used.
final class BitRanges {
    private static final long PIECE_BITS = (long) StringPieces.PIECE_BYTES * Byte.SIZE;

    /// The bits from `from` to `to`, exclusive.
    private record Range(long from, long to) {
        boolean isEmpty() {
            return from >= to;
        }
    }

    /// A range as the client gives it: both ends are included, and negative ones count from the string's end.
    private record Bounds(long start, long end, int unitBits) {
        static final Bounds WHOLE = new Bounds(0, -1, Byte.SIZE);
        static final Bounds NONE = new Bounds(1, 0, Byte.SIZE);

        Range in(StringValue value) {
            long units = (long) value.length() * Byte.SIZE / unitBits;
            long first = Math.clamp(start < 0 ? start + units : start, 0, units);
            long last = Math.min(Math.max(0, end < 0 ? end + units : end), units - 1);
            return new Range(first * unitBits, (last + 1) * unitBits);
        }
    }

    private BitRanges() {}

    static void count(Invocation call) {
        if (!call.isReplayOfVersion4()) countedBounds(call, true);
        var value = StringValue.find(call, call.key(1));
        call.reply().integer(value == null ? 0 : countOnes(call, value));
    }

    private static Bounds countedBounds(Invocation call, boolean checksAll) {
        if (call.count() == 3 || call.count() > 5) throw CommandError.syntax();
        if (call.count() == 2) return Bounds.WHOLE;
        long start = call.integer(2);
        long end = call.integer(3);
        return start < 0 && start > end && !checksAll
                ? Bounds.NONE
                : new Bounds(start, end, unitBits(call, 4));
    }

    private static long countOnes(Invocation call, StringValue value) {
        var range = countedBounds(call, false).in(value);
        long ones = 0;
        for (long at = range.from; at < range.to; at = endOfPiece(at)) {
            var words = matches(call, value, new Range(at, range.to), true);
            for (int i = 0; i < words.limit(); i += Long.BYTES)
                ones += Long.bitCount(words.getLong(i));
        }
        return ones;
    }

    static void position(Invocation call) {
        long bit = call.integer(2);
        if (bit != 0 && bit != 1) throw new CommandError("ERR The bit argument must be 1 or 0.");
        if (!call.isReplayOfVersion4()) searchedBounds(call);
        var value = StringValue.find(call, call.key(1));
        if (value == null) {
            call.reply().integer(bit == 1 ? -1 : 0);
            return;
        }
        boolean hasEnd = call.count() > 4;
        var range = searchedBounds(call).in(value);
        long found = find(call, value, range, bit == 1);
        // Without an end, the string counts as followed by zeros.
        boolean isBehindEnd = found < 0 && bit == 0 && !hasEnd && !range.isEmpty();
        call.reply().integer(isBehindEnd ? range.to : found);
    }

    private static Bounds searchedBounds(Invocation call) {
        if (call.count() > 6) throw CommandError.syntax();
        long start = call.count() > 3 ? call.integer(3) : 0;
        int unitBits = unitBits(call, 5);
        return new Bounds(start, call.count() > 4 ? call.integer(4) : -1, unitBits);
    }

    /// Returns the offset of the first such bit, or -1.
    private static long find(Invocation call, StringValue value, Range range, boolean bit) {
        for (long at = range.from; at < range.to; at = endOfPiece(at)) {
            var words = matches(call, value, new Range(at, range.to), bit);
            for (int i = 0; i < words.limit(); i += Long.BYTES) {
                long word = words.getLong(i);
                if (word != 0)
                    return (at / Byte.SIZE + i) * Byte.SIZE + Long.numberOfLeadingZeros(word);
            }
        }
        return -1;
    }

    private static int unitBits(Invocation call, int index) {
        if (index >= call.count() || call.is(index, "byte")) return Byte.SIZE;
        if (call.is(index, "bit")) return 1;
        throw CommandError.syntax();
    }

    private static long endOfPiece(long offset) {
        return (offset / PIECE_BITS + 1) * PIECE_BITS;
    }

    /// Reads from the range's first byte to the end of the range or of that piece, padded to whole words of 64 bits. The result
    /// has a 1 for each bit that is in the range and equals `bit`.
    private static ByteBuffer matches(Invocation call, StringValue value, Range range,
            boolean bit) {
        long to = Math.min(range.to, endOfPiece(range.from));
        long firstByte = range.from / Byte.SIZE;
        int length = (int) (Math.ceilDiv(to, Byte.SIZE) - firstByte);
        call.work().addBytes(length);
        var bytes = value.read(firstByte, length);
        if (!bit) {
            for (int i = 0; i < length; i++)
                bytes[i] = (byte) ~bytes[i];
        }
        bytes[0] = (byte) (bytes[0] & (2 * BitmapCommands.mask(range.from) - 1));
        bytes[length - 1] = (byte) (bytes[length - 1] & -BitmapCommands.mask(to - 1));
        int padded = Math.ceilDiv(length, Long.BYTES) * Long.BYTES;
        return ByteBuffer.wrap(padded == length ? bytes : Arrays.copyOf(bytes, padded));
    }
}
