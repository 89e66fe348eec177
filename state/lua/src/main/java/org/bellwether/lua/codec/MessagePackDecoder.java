package org.bellwether.lua.codec;

import java.nio.ByteOrder;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.jspecify.annotations.Nullable;

/// Reads the types of MessagePack that Redis reads: all but binary data and extensions.
final class MessagePackDecoder {
    private static final int LEVEL_STACK_BYTES = 900;

    private final LuaState state;
    private final byte[] input;
    private int at;

    MessagePackDecoder(LuaState state, byte[] input, int offset) {
        this.state = state;
        this.input = input;
        this.at = offset;
    }

    int position() {
        return at;
    }

    @Nullable
    Object next() {
        state.chargeSteps(2);
        int type = (int) unsigned(1);
        if (type < 0x80 || type >= 0xe0) {
            return (double) (byte) type;
        }
        if (type < 0xa0) {
            return table(type & 0x0f, type >= 0x90);
        }
        if (type < 0xc0) {
            return string(type & 0x1f);
        }
        return switch (type) {
            case 0xc0 -> null;
            case 0xc2, 0xc3 -> type == 0xc3;
            case 0xca -> (double) Float.intBitsToFloat((int) unsigned(4));
            case 0xcb -> Double.longBitsToDouble(unsigned(8));
            case 0xcc, 0xcd, 0xce, 0xcf -> (double) unsigned(1 << (type - 0xcc));
            case 0xd0, 0xd1, 0xd2, 0xd3 -> (double) signed(1 << (type - 0xd0));
            case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (type - 0xd9)));
            case 0xdc, 0xdd -> table(unsigned(2 << (type - 0xdc)), true);
            case 0xde, 0xdf -> table(unsigned(2 << (type - 0xde)), false);
            default -> throw state.error("Bad data format in input.");
        };
    }

    /// Consumes bytes, and returns where they start.
    private int take(long count) {
        if (count > input.length - at) {
            throw state.error("Missing bytes in input.");
        }
        at += (int) count;
        return at - (int) count;
    }

    private long unsigned(int size) {
        return BinaryNumbers.read(input, take(size), size, ByteOrder.BIG_ENDIAN);
    }

    private long signed(int size) {
        int unused = Long.SIZE - 8 * size;
        return unsigned(size) << unused >> unused;
    }

    private LuaString string(long length) {
        int start = take(length);
        return state.newString(input, start, at);
    }

    private LuaTable table(long count, boolean isArray) {
        state.useStack(LEVEL_STACK_BYTES);
        LuaTable table = state.newTable();
        for (long i = 1; i <= count; i++) {
            Object key = isArray ? Double.valueOf((double) i) : next();
            table.set(key, next());
        }
        state.releaseStack(LEVEL_STACK_BYTES);
        return table;
    }
}
