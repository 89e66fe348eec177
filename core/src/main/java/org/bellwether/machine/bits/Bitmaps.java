package org.bellwether.machine.bits;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallDatabase;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.keyspace.StringPieces;
import org.bellwether.machine.string.StringValue;

/// The commands on the bits of strings. Bit 0 is the highest bit of the first byte.
public final class Bitmaps {
    static final String INVALID_OFFSET = "ERR bit offset is not an integer or out of range";
    /// The last bit of Redis's longest string. Reads accept it, although strings are shorter here.
    static final long OFFSET_MAX = (1L << 32) - 1;

    private enum Operator {
        AND, OR, XOR, NOT
    }

    private Bitmaps() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.SETBIT, Bitmaps::setBit);
        handlers.put(RedisCommand.GETBIT, Bitmaps::getBit);
        handlers.put(RedisCommand.BITOP, Bitmaps::combine);
        handlers.put(RedisCommand.BITCOUNT, BitRanges::count);
        handlers.put(RedisCommand.BITPOS, BitRanges::position);
        handlers.put(RedisCommand.BITFIELD, BitFields::perform);
        handlers.put(RedisCommand.BITFIELD_RO, BitFields::perform);
    }

    private static void setBit(Invocation call) {
        long offset = call.integer(2, 0, OFFSET_MAX, INVALID_OFFSET);
        boolean isSet = call.integer(3, 0, 1, "ERR bit is not an integer or out of range") == 1;
        var value = StringValue.findOrCreate(call, call.key(1));
        long index = offset / Byte.SIZE;
        var bytes = value.read(index, 1);
        boolean wasSet = (bytes[0] & mask(offset)) != 0;
        if (isSet != wasSet || index >= value.length()) {
            if (isSet != wasSet) bytes[0] = (byte) (bytes[0] ^ mask(offset));
            value.write(index, bytes);
            call.keys().announce(call.key(1), "setbit");
        }
        call.reply().flag(wasSet);
    }

    private static void getBit(Invocation call) {
        long offset = call.integer(2, 0, OFFSET_MAX, INVALID_OFFSET);
        var value = StringValue.find(call, call.key(1));
        call.reply().flag(
                value != null && (value.read(offset / Byte.SIZE, 1)[0] & mask(offset)) != 0);
    }

    /// Returns the mask of a bit within its byte.
    static int mask(long offset) {
        return 0x80 >> (int) (offset % Byte.SIZE);
    }

    private static void combine(Invocation call) {
        var operator = operator(call);
        if (operator == Operator.NOT && call.count() != 4)
            throw new CallError("ERR BITOP NOT must be called with a single source key.");
        var sources = new ArrayList<StringValue>();
        int shortest = Integer.MAX_VALUE;
        int longest = 0;
        for (int i = 3; i < call.count(); i++) {
            var source = StringValue.find(call, call.key(i));
            int length = source == null ? 0 : source.length();
            shortest = Math.min(shortest, length);
            longest = Math.max(longest, length);
            call.work().addBytes(length);
            if (source != null) sources.add(source);
        }
        call.work().addBytes(longest);
        call.work().hold(1, longest);
        var result = new byte[longest];
        if (operator == Operator.AND) Arrays.fill(result, 0, shortest, (byte) -1);
        for (var source : sources) {
            int end = operator == Operator.AND ? shortest : source.length();
            for (int at = 0; at < end; at += StringPieces.PIECE_BYTES) {
                apply(operator, source.read(at, Math.min(StringPieces.PIECE_BYTES, end - at)),
                        result, at);
            }
        }
        store(call, result);
    }

    private static Operator operator(Invocation call) {
        if (call.is(1, "and")) return Operator.AND;
        if (call.is(1, "or")) return Operator.OR;
        if (call.is(1, "xor")) return Operator.XOR;
        if (call.is(1, "not")) return Operator.NOT;
        throw CallError.syntax();
    }

    /// Each operator has its own loop, so that the JIT compiler can use vector instructions.
    private static void apply(Operator operator, byte[] piece, byte[] result, int at) {
        switch (operator) {
            case AND -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] &= piece[i];
            }
            case OR -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] |= piece[i];
            }
            case XOR -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] ^= piece[i];
            }
            case NOT -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] = (byte) ~piece[i];
            }
        }
    }

    private static void store(Invocation call, byte[] result) {
        var target = call.key(2);
        // This also removes the expiry time.
        boolean existed = call.keys().delete(target);
        if (result.length > 0) {
            StringValue.replace(call, target, result);
            call.keys().announce(target, "set");
        } else if (existed) {
            call.keys().announce(target, CallDatabase.GENERIC_EVENT, "del");
        }
        call.reply().integer(result.length);
    }
}
