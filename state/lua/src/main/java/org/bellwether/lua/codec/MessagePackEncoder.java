package org.bellwether.lua.codec;

import java.nio.ByteOrder;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.jspecify.annotations.Nullable;

/// Writes values in the shortest form of MessagePack.
final class MessagePackEncoder {
    /// A table at this depth becomes nil, which also ends cycles.
    private static final int DEPTH_MAX = 16;
    private static final int LEVEL_STACK_BYTES = 900;

    private final LuaState state;
    private final LuaBuffer output;

    MessagePackEncoder(LuaState state, LuaBuffer output) {
        this.state = state;
        this.output = output;
    }

    void append(@Nullable Object value, int depth) {
        state.chargeSteps(2);
        switch (value) {
            case LuaString text -> appendString(text);
            case Double number -> appendNumber(number);
            case Boolean flag -> output.append(flag ? 0xc3 : 0xc2);
            case LuaTable table when depth < DEPTH_MAX -> appendTable(table, depth);
            case null, default -> output.append(0xc0);
        }
    }

    private void appendTyped(int type, long value, int size) {
        output.append(type);
        BinaryNumbers.append(output, value, size, ByteOrder.BIG_ENDIAN);
    }

    private void appendString(LuaString text) {
        int length = text.length();
        if (length < 32) {
            output.append(0xa0 | length);
        } else if (length <= 0xff) {
            appendTyped(0xd9, length, 1);
        } else {
            appendLength(0xda, length);
        }
        output.append(text);
    }

    /// The type with a 32-bit length follows that with a 16-bit length.
    private void appendLength(int type, int length) {
        if (length <= 0xffff) {
            appendTyped(type, length, 2);
        } else {
            appendTyped(type + 1, length, 4);
        }
    }

    private static boolean isInteger(double number) {
        return (double) LuaNumbers.toLong(number) == number;
    }

    private void appendNumber(double number) {
        if (isInteger(number)) {
            appendInteger((long) number);
        } else if ((double) (float) number == number) {
            appendTyped(0xca, BinaryNumbers.bitsOfFloat(number), 4);
        } else {
            appendTyped(0xcb, BinaryNumbers.bitsOfDouble(number), 8);
        }
    }

    private void appendInteger(long number) {
        if (number >= -32 && number <= 127) {
            output.append((int) number);
            return;
        }
        int bits = number < 0
                ? Long.SIZE + 1 - Long.numberOfLeadingZeros(~number)
                : Long.SIZE - Long.numberOfLeadingZeros(number);
        int sizeClass = 0;
        while (8 << sizeClass < bits) {
            sizeClass++;
        }
        appendTyped((number < 0 ? 0xd0 : 0xcc) + sizeClass, number, 1 << sizeClass);
    }

    private void appendTable(LuaTable table, int depth) {
        int count = 0;
        double largest = 0;
        boolean hasOnlyIndexes = true;
        for (int at = table.nextPosition(0); at > 0; at = table.nextPosition(at)) {
            count++;
            if (table.keyAt(at) instanceof Double key && key > 0 && isInteger(key)) {
                largest = Math.max(largest, key);
            } else {
                hasOnlyIndexes = false;
            }
        }
        boolean isArray = hasOnlyIndexes && largest == count;
        if (count < 16) {
            output.append((isArray ? 0x90 : 0x80) | count);
        } else {
            appendLength(isArray ? 0xdc : 0xde, count);
        }
        state.useStack(LEVEL_STACK_BYTES);
        if (isArray) {
            for (int i = 1; i <= count; i++) {
                append(table.get(i), depth + 1);
            }
        } else {
            for (int at = table.nextPosition(0); at > 0; at = table.nextPosition(at)) {
                append(table.keyAt(at), depth + 1);
                append(table.valueAt(at), depth + 1);
            }
        }
        state.releaseStack(LEVEL_STACK_BYTES);
    }
}
