package org.bellwether.lua.codec;

import java.nio.ByteOrder;
import org.bellwether.lua.value.LuaArguments;

/// Reads the options of a format of `struct`, one after another.
final class StructFormat {
    private static final int INTEGER_SIZE_MAX = 32;
    private static final int DEFAULT_ALIGNMENT = 8;

    private final LuaArguments arguments;
    private final String text;
    private int at;
    private int alignment = 1;
    ByteOrder order = ByteOrder.LITTLE_ENDIAN;
    char option;
    /// The bytes of the current option; zero if its data decides.
    int size;

    StructFormat(LuaArguments arguments) {
        this.arguments = arguments;
        this.text = arguments.text(1);
        arguments.state().chargeSteps(2L * text.length());
    }

    /// Moves to the next option, or returns false at the end.
    boolean advance() {
        if (at == text.length()) {
            return false;
        }
        option = text.charAt(at++);
        size = switch (option) {
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'f' -> 4;
            case 'l', 'L', 'T', 'd' -> 8;
            case 'c' -> readNumber(1);
            case 'i', 'I' -> readIntegerSize();
            default -> 0;
        };
        return true;
    }

    /// Returns the number of bytes that align the current option at the offset.
    int padding(long offset) {
        if (size == 0 || option == 'c') {
            return 0;
        }
        int unit = Math.min(size, alignment);
        return (unit - (int) (offset & (unit - 1))) & (unit - 1);
    }

    /// Applies an option that stands for no data.
    void applyControl() {
        switch (option) {
            case ' ' -> {
            }
            case '>' -> order = ByteOrder.BIG_ENDIAN;
            case '<' -> order = ByteOrder.LITTLE_ENDIAN;
            case '!' -> {
                alignment = readNumber(DEFAULT_ALIGNMENT);
                if (Integer.bitCount(alignment) != 1) {
                    throw arguments.state()
                            .error("alignment " + alignment + " is not a power of 2");
                }
            }
            default -> throw arguments.bad(1, "invalid format option '" + option + "'");
        }
    }

    private int readIntegerSize() {
        int bytes = readNumber(4);
        if (bytes > INTEGER_SIZE_MAX) {
            throw arguments.state().error(
                    "integral size " + bytes + " is larger than limit of " + INTEGER_SIZE_MAX);
        }
        return bytes;
    }

    private int readNumber(int fallback) {
        int start = at;
        long number = 0;
        while (at < text.length() && Character.isDigit(text.charAt(at))) {
            number = number * 10 + text.charAt(at++) - '0';
            if (number > Integer.MAX_VALUE) {
                throw arguments.state().error("integral size overflow");
            }
        }
        return at == start ? fallback : (int) number;
    }
}
