package org.bellwether.lua.library;

import java.util.HexFormat;
import java.util.function.IntBinaryOperator;
import org.bellwether.lua.value.JavaFunction;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaTable;

/// The table `bit`: operations on signed 32-bit integers, with the interface of LuaBitOp.
final class BitLibrary {
    private BitLibrary() {}

    static LuaTable create(LuaState state) {
        LuaTable library = state.newTable();
        state.define(library, "tobit", a -> (double) bits(a, 1));
        state.define(library, "bnot", a -> (double) ~bits(a, 1));
        state.define(library, "band", ofAll((x, y) -> x & y));
        state.define(library, "bor", ofAll((x, y) -> x | y));
        state.define(library, "bxor", ofAll((x, y) -> x ^ y));
        state.define(library, "lshift", ofTwo((x, y) -> x << y));
        state.define(library, "rshift", ofTwo((x, y) -> x >>> y));
        state.define(library, "arshift", ofTwo((x, y) -> x >> y));
        state.define(library, "rol", ofTwo(Integer::rotateLeft));
        state.define(library, "ror", ofTwo(Integer::rotateRight));
        state.define(library, "bswap", a -> (double) Integer.reverseBytes(bits(a, 1)));
        state.define(library, "tohex", BitLibrary::toHex);
        return library;
    }

    /// Adding 2^52 + 2^51 rounds a number and moves its integer bits to the low end.
    private static int bits(LuaArguments arguments, int number) {
        return (int) Double.doubleToLongBits(arguments.number(number) + 0x1.8p52);
    }

    private static JavaFunction ofTwo(IntBinaryOperator operator) {
        return arguments -> (double) operator.applyAsInt(bits(arguments, 1), bits(arguments, 2));
    }

    private static JavaFunction ofAll(IntBinaryOperator operator) {
        return arguments -> {
            arguments.state().chargeSteps(arguments.count() / 2);
            int result = bits(arguments, 1);
            for (int i = arguments.count(); i > 1; i--) {
                result = operator.applyAsInt(result, bits(arguments, i));
            }
            return (double) result;
        };
    }

    private static Object toHex(LuaArguments arguments) {
        int value = bits(arguments, 1);
        long count = arguments.count() < 2 ? 8 : bits(arguments, 2);
        HexFormat format = count < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        arguments.state().chargeSteps(2);
        return arguments.state()
                .newString(format.toHexDigits(value, (int) Math.min(8, Math.abs(count))));
    }
}
