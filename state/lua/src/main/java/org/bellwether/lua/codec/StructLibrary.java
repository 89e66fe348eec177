package org.bellwether.lua.codec;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;

/// The table `struct`, which packs values as C does on x86-64.
public final class StructLibrary {
    private static final int RESULTS_MAX = 8000;

    private StructLibrary() {}

    public static LuaTable create(LuaState state) {
        LuaTable library = state.newTable();
        state.define(library, "pack", StructLibrary::pack);
        state.define(library, "unpack", StructLibrary::unpack);
        state.define(library, "size", StructLibrary::size);
        return library;
    }

    private static Object pack(LuaArguments arguments) {
        var format = new StructFormat(arguments);
        var output = new LuaBuffer(arguments.state());
        int argument = 2;
        while (format.advance()) {
            BinaryNumbers.append(output, 0, format.padding(output.length()), format.order);
            switch (format.option) {
                case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I', 'f', 'd' -> {
                    requirePresent(arguments, argument, "number");
                    long bits = bitsOf(arguments.number(argument++), format.option);
                    arguments.state().chargeSteps(format.size / 4);
                    BinaryNumbers.append(output, bits, format.size, format.order);
                }
                case 'x' -> output.append(0);
                case 'c', 's' -> {
                    requirePresent(arguments, argument, "string");
                    LuaString text = arguments.string(argument++);
                    if (text.length() < format.size) {
                        // Redis names the argument after the wrong one.
                        throw arguments.bad(argument, "string too short");
                    }
                    output.append(text.bytes(), 0, format.size == 0 ? text.length() : format.size);
                    if (format.option == 's') {
                        output.append(0);
                    }
                }
                default -> format.applyControl();
            }
        }
        return output.finish();
    }

    /// Redis reports a missing argument as nil.
    private static void requirePresent(LuaArguments arguments, int number, String type) {
        if (number > arguments.count()) {
            throw arguments.bad(number, type + " expected, got nil");
        }
    }

    private static long bitsOf(double number, char option) {
        return switch (option) {
            case 'f' -> BinaryNumbers.bitsOfFloat(number);
            case 'd' -> BinaryNumbers.bitsOfDouble(number);
            default -> LuaNumbers.toUnsignedLong(number);
        };
    }

    private static Object unpack(LuaArguments arguments) {
        LuaState state = arguments.state();
        var format = new StructFormat(arguments);
        byte[] data = arguments.string(2).bytes();
        long start = arguments.wholeNumberOr(3, 1);
        if (start == 0) {
            throw arguments.bad(3, "offset must be 1 or greater");
        }
        long at = start - 1;
        List<Object> values = new ArrayList<>();
        while (format.advance()) {
            at += format.padding(at);
            requireData(arguments, at, format.size, data);
            if (values.size() + arguments.count() + 2 > RESULTS_MAX) {
                throw state.error("stack overflow (too many results)");
            }
            long size = format.size;
            switch (format.option) {
                case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I', 'f', 'd' ->
                    values.add(readNumber(format, data, (int) at));
                case 'x' -> {
                }
                case 'c' -> {
                    size = size == 0 ? takeSize(state, values) : size;
                    requireData(arguments, at, size, data);
                    values.add(state.newString(data, (int) at, (int) (at + size)));
                }
                case 's' -> {
                    int end = findZero(state, data, (int) at);
                    values.add(state.newString(data, (int) at, end));
                    size = end + 1 - at;
                }
                default -> format.applyControl();
            }
            at += size;
        }
        values.add((double) (at + 1));
        state.chargeValues(6 * values.size());
        return values.toArray();
    }

    private static void requireData(LuaArguments arguments, long at, long size, byte[] data) {
        if (at < 0 || size < 0 || at > data.length - size) {
            throw arguments.bad(2, "data string too short");
        }
    }

    private static double readNumber(StructFormat format, byte[] data, int at) {
        long bits = BinaryNumbers.read(data, at, format.size, format.order);
        long signBits = -1L << (8 * format.size - 1);
        return switch (format.option) {
            case 'f' -> Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'l', 'i' -> (double) ((bits & signBits) == 0 ? bits : bits | signBits);
            default -> LuaNumbers.fromUnsignedLong(bits);
        };
    }

    /// Removes the value before `c0`, which is the length of its string.
    private static long takeSize(LuaState state, List<Object> values) {
        Double size = values.isEmpty() ? null : state.toNumber(values.removeLast());
        if (size == null) {
            throw state.error("format 'c0' needs a previous size");
        }
        return LuaNumbers.toUnsignedLong(size);
    }

    private static int findZero(LuaState state, byte[] data, int start) {
        int end = start;
        while (end < data.length && data[end] != 0) {
            end++;
        }
        state.chargeSteps((end - start) / 16);
        if (end == data.length) {
            throw state.error("unfinished string in data");
        }
        return end;
    }

    private static Object size(LuaArguments arguments) {
        var format = new StructFormat(arguments);
        long total = 0;
        while (format.advance()) {
            total += format.padding(total) + (long) format.size;
            if (format.option == 's' || format.option == 'c' && format.size == 0) {
                throw arguments.bad(1,
                        "option '" + (format.option == 's' ? "s" : "c0") + "' has no fixed size");
            }
            if (format.option > 127 || !Character.isLetterOrDigit(format.option)) {
                format.applyControl();
            }
        }
        return (double) total;
    }
}
