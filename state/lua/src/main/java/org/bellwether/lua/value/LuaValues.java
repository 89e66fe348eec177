package org.bellwether.lua.value;

import org.jspecify.annotations.Nullable;

/// Operations on values that need no metatable.
///
/// | Lua | Java |
/// |---|---|
/// | nil | `null` |
/// | boolean, number | [Boolean], [Double] |
/// | string, table | [LuaString], [LuaTable] |
/// | function, userdata | [LuaFunction], [LuaUserdata] |
///
/// The *results* of a function are either one value or an `Object[]` with any number of values.
public final class LuaValues {
    /// No results, or no arguments.
    @SuppressWarnings("MutablePublicArray") // It is empty.
    public static final @Nullable Object[] NONE = {};

    private LuaValues() {}

    public static boolean isTrue(@Nullable Object value) {
        return value instanceof Boolean flag ? flag : value != null;
    }

    /// Returns several values as the results of a function.
    public static @Nullable Object[] results(@Nullable Object... values) {
        return values;
    }

    /// Returns the first of a function's results, or nil.
    public static @Nullable Object first(@Nullable Object results) {
        if (results instanceof Object[] values) {
            return values.length == 0 ? null : values[0];
        }
        return results;
    }

    /// Returns a function's results as an array, which the caller must not change.
    public static @Nullable Object[] all(@Nullable Object results) {
        return results instanceof Object[] values ? values : new @Nullable Object[]{results};
    }

    public static String typeName(@Nullable Object value) {
        return switch (value) {
            case null -> "nil";
            case Double _ -> "number";
            case LuaString _ -> "string";
            case LuaTable _ -> "table";
            case Boolean _ -> "boolean";
            case LuaFunction _ -> "function";
            case LuaUserdata _ -> "userdata";
            default -> throw new IllegalArgumentException("Not a Lua value: " + value);
        };
    }

    /// Returns what `tostring` returns for a value without a metatable.
    public static LuaString describe(@Nullable Object value) {
        return switch (value) {
            case LuaString text -> text;
            case Double number -> LuaString.of(LuaNumbers.format(number, LuaNumbers.PRECISION));
            case LuaUserdata _ -> LuaString.of("userdata: (nil)");
            case LuaObject object -> LuaString.of(typeName(object) + ": 0x"
                    + Long.toHexString(0x5500_0000_0000L + 16L * object.serialNumber));
            case null -> LuaString.of("nil");
            default -> LuaString.of(value.toString());
        };
    }
}
