package org.bellwether.lua.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The arguments of a Java function, numbered from 1. The methods that expect a type convert as
/// Lua does, and raise Lua's `bad argument` error.
public final class LuaArguments {
    private final LuaState state;
    private final @Nullable Object[] values;

    LuaArguments(LuaState state, @Nullable Object[] values) {
        this.state = state;
        this.values = values;
    }

    public LuaState state() {
        return state;
    }

    public int count() {
        return values.length;
    }

    /// Returns an argument, or nil if there are fewer.
    public @Nullable Object get(int number) {
        return number <= values.length ? values[number - 1] : null;
    }

    /// Returns the arguments from the given one on.
    public @Nullable Object[] from(int number) {
        if (number > values.length) {
            return LuaValues.NONE;
        }
        state.chargeValues(values.length - number);
        return Arrays.copyOfRange(values, number - 1, values.length);
    }

    /// Returns an argument that must be present, but may be nil.
    public @Nullable Object any(int number) {
        if (number > values.length) {
            throw bad(number, "value expected");
        }
        return values[number - 1];
    }

    public double number(int number) {
        Double value = state.toNumber(get(number));
        if (value == null) {
            throw wrongType(number, "number");
        }
        return value;
    }

    /// Returns a number without its fraction.
    public long wholeNumber(int number) {
        return LuaNumbers.toLong(number(number));
    }

    public long wholeNumberOr(int number, long fallback) {
        return get(number) == null ? fallback : wholeNumber(number);
    }

    /// Returns the low 32 bits of [#wholeNumber], as Lua does where C has an `int`.
    public int integer(int number) {
        return (int) wholeNumber(number);
    }

    public int integerOr(int number, int fallback) {
        return get(number) == null ? fallback : integer(number);
    }

    public LuaString string(int number) {
        LuaString text = state.toText(get(number));
        if (text == null) {
            throw wrongType(number, "string");
        }
        return text;
    }

    /// Returns a string up to its first zero byte, for names, options and messages.
    public String text(int number) {
        LuaString text = string(number);
        state.chargeSteps(1 + text.length() / 8);
        state.chargeCopies(text.length());
        return text.textBeforeZero();
    }

    public LuaTable table(int number) {
        if (get(number) instanceof LuaTable table) {
            return table;
        }
        throw wrongType(number, "table");
    }

    public LuaFunction function(int number) {
        if (get(number) instanceof LuaFunction function) {
            return function;
        }
        throw wrongType(number, "function");
    }

    public LuaError wrongType(int number, String expected) {
        return bad(number, expected + " expected, got "
                + (number > values.length ? "no value" : LuaValues.typeName(get(number))));
    }

    /// Makes the error `bad argument #1 to 'name' (problem)`.
    public LuaError bad(int number, String problem) {
        CodeLocation location = state.frame().location;
        String name = location == null ? "?" : location.calleeName();
        int shown = location != null && location.isMethodCall() ? number - 1 : number;
        return state.error(shown == 0
                ? "calling '" + name + "' on bad self (" + problem + ")"
                : "bad argument #" + shown + " to '" + name + "' (" + problem + ")");
    }
}
