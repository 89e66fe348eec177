package org.bellwether.lua.library;

import java.util.List;
import org.bellwether.lua.tree.Operators;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.bellwether.lua.value.Metamethod;
import org.jspecify.annotations.Nullable;

/// The global functions.
final class BaseLibrary {
    /// The most arguments and results of a library function together.
    static final int VALUES_MAX = 8000;

    private static final int HANDLER_CALLS_MAX = 200;
    private static final LuaString ERR = LuaString.of("err");
    private static final List<LuaString> TYPE_NAMES = List.of(LuaString.of("nil"),
            LuaString.of("number"), LuaString.of("string"), LuaString.of("table"),
            LuaString.of("boolean"), LuaString.of("function"), LuaString.of("userdata"));

    private BaseLibrary() {}

    static void addTo(LuaTable globals, LuaState state) {
        LuaFunction nextPair = state.newFunction(BaseLibrary::next);
        LuaFunction nextElement = state.newFunction(BaseLibrary::nextElement);
        globals.setField("_VERSION", LuaString.of("Lua 5.1"));
        state.define(globals, "assert", BaseLibrary::requireTrue);
        state.define(globals, "collectgarbage", BaseLibrary::collectGarbage);
        state.define(globals, "error", BaseLibrary::error);
        state.define(globals, "gcinfo", _ -> Math.floor((double) state.memoryBytesUsed() / 1024));
        state.define(globals, "getmetatable", BaseLibrary::getMetatable);
        state.define(globals, "ipairs", a -> LuaValues.results(nextElement, a.table(1), 0.0));
        state.define(globals, "next", BaseLibrary::next);
        state.define(globals, "pairs", a -> LuaValues.results(nextPair, a.table(1), null));
        state.define(globals, "pcall", BaseLibrary::protectedCall);
        state.define(globals, "rawequal", a -> state.rawEquals(a.any(1), a.any(2)));
        state.define(globals, "rawget", a -> a.table(1).get(a.any(2)));
        state.define(globals, "rawset", BaseLibrary::rawSet);
        state.define(globals, "select", BaseLibrary::select);
        state.define(globals, "setmetatable", BaseLibrary::setMetatable);
        state.define(globals, "tonumber", BaseLibrary::toNumber);
        state.define(globals, "tostring", BaseLibrary::toText);
        state.define(globals, "type", a -> typeName(a.any(1)));
        state.define(globals, "unpack", BaseLibrary::unpack);
        state.define(globals, "xpcall", BaseLibrary::callWithHandler);
    }

    private static LuaString typeName(@Nullable Object value) {
        return TYPE_NAMES.get(switch (value) {
            case null -> 0;
            case Double _ -> 1;
            case LuaString _ -> 2;
            case LuaTable _ -> 3;
            case Boolean _ -> 4;
            case LuaFunction _ -> 5;
            default -> 6;
        });
    }

    private static Object requireTrue(LuaArguments arguments) {
        if (!LuaValues.isTrue(arguments.any(1))) {
            throw arguments.state()
                    .error(arguments.get(2) == null ? "assertion failed!" : arguments.text(2));
        }
        return arguments.from(1);
    }

    private static Object collectGarbage(LuaArguments arguments) {
        String option = arguments.get(1) == null ? "collect" : arguments.text(1);
        return switch (option) {
            case "count" -> (double) arguments.state().memoryBytesUsed() / 1024;
            case "step" -> true;
            case "setpause", "setstepmul" -> 200.0;
            case "collect" -> {
                arguments.state().countMemory();
                yield 0.0;
            }
            case "stop", "restart" -> 0.0;
            default -> throw arguments.bad(1, "invalid option '" + option + "'");
        };
    }

    private static Object error(LuaArguments arguments) {
        LuaState state = arguments.state();
        int level = arguments.integerOr(2, 1);
        LuaString message = level > 0 ? state.toText(arguments.get(1)) : null;
        if (message == null) {
            throw state.raise(arguments.get(1));
        }
        state.chargeCopies(message.length());
        throw state.errorWithoutPosition(state.position(level) + message);
    }

    private static @Nullable Object getMetatable(LuaArguments arguments) {
        Object value = arguments.any(1);
        Object substitute = arguments.state().metamethod(value, Metamethod.METATABLE);
        return substitute != null ? substitute : arguments.state().metatableOf(value);
    }

    private static Object setMetatable(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        Object metatable = arguments.get(2);
        if (arguments.count() < 2 || metatable != null && !(metatable instanceof LuaTable)) {
            throw arguments.bad(2, "nil or table expected");
        }
        if (arguments.state().metamethod(table, Metamethod.METATABLE) != null) {
            throw arguments.state().error("cannot change a protected metatable");
        }
        table.setMetatable((LuaTable) metatable);
        return table;
    }

    private static @Nullable Object next(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        int position = table.positionOf(arguments.get(2));
        if (position < 0) {
            throw arguments.state().errorWithoutPosition("invalid key to 'next'");
        }
        int next = table.nextPosition(position);
        return next == 0 ? null : LuaValues.results(table.keyAt(next), table.valueAt(next));
    }

    private static Object nextElement(LuaArguments arguments) {
        int index = arguments.integer(2) + 1;
        Object value = arguments.table(1).get(index);
        return value == null ? LuaValues.NONE : LuaValues.results((double) index, value);
    }

    /// As in Redis, the text of an error reply replaces its table.
    private static Object protectedCall(LuaArguments arguments) {
        LuaState state = arguments.state();
        Object function = arguments.any(1);
        try {
            return state.prepend(true, LuaValues.all(state.call(function, arguments.from(2))));
        } catch (LuaError error) {
            if (!(error.value() instanceof LuaTable table)) {
                return LuaValues.results(false, error.value());
            }
            state.frame().hold(table);
            Object text = Operators.indexFromJava(state, table, ERR);
            return text instanceof LuaString || text instanceof Double
                    ? LuaValues.results(false, text)
                    : LuaValues.results(false, table, text);
        }
    }

    private static Object callWithHandler(LuaArguments arguments) {
        LuaState state = arguments.state();
        Object handler = arguments.any(2);
        Object problem;
        try {
            return state.prepend(true, LuaValues.all(state.call(arguments.get(1))));
        } catch (LuaError error) {
            problem = error.value();
        }
        // An error in the handler goes to the handler again.
        for (int i = 0; i < HANDLER_CALLS_MAX && handler instanceof LuaFunction; i++) {
            try {
                return LuaValues.results(false, LuaValues.first(state.call(handler, problem)));
            } catch (LuaError error) {
                problem = error.value();
            }
        }
        return LuaValues.results(false, state.newString("error in error handling"));
    }

    private static Object rawSet(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        table.set(arguments.any(2), arguments.any(3));
        return table;
    }

    private static Object select(LuaArguments arguments) {
        int count = arguments.count();
        if (arguments.get(1) instanceof LuaString text && text.length() > 0
                && text.bytes()[0] == '#') {
            return (double) (count - 1);
        }
        int index = arguments.integer(1);
        int first = index < 0 ? count + index : Math.min(index, count);
        if (first < 1) {
            throw arguments.bad(1, "index out of range");
        }
        return arguments.from(first + 1);
    }

    private static @Nullable Object toNumber(LuaArguments arguments) {
        int radix = arguments.integerOr(2, 10);
        if (radix == 10) {
            return arguments.state().toNumber(arguments.any(1));
        }
        String text = arguments.text(1);
        if (radix < Character.MIN_RADIX || radix > Character.MAX_RADIX) {
            throw arguments.bad(2, "base out of range");
        }
        arguments.state().chargeSteps(text.length() / 2);
        return parseUnsigned(text, radix);
    }

    /// Parses as C's `strtoul`, which wraps negative numbers and stops at the largest one.
    private static @Nullable Double parseUnsigned(String text, int radix) {
        int at = 0;
        int end = text.length();
        while (at < end && LuaNumbers.isSpace(text.charAt(at))) {
            at++;
        }
        while (at < end && LuaNumbers.isSpace(text.charAt(end - 1))) {
            end--;
        }
        boolean negative = text.startsWith("-", at);
        at += negative || text.startsWith("+", at) ? 1 : 0;
        at += radix == 16 && text.regionMatches(true, at, "0x", 0, 2) ? 2 : 0;
        long value = 0;
        boolean overflows = false;
        for (int i = at; i < end; i++) {
            int digit = Character.digit(text.charAt(i), radix);
            if (digit < 0) {
                return null;
            }
            long next = value * radix + digit;
            overflows |= Math.unsignedMultiplyHigh(value, radix) != 0
                    || Long.compareUnsigned(next, digit) < 0;
            value = next;
        }
        if (at >= end) {
            return null;
        }
        return LuaNumbers.fromUnsignedLong(overflows ? -1 : negative ? -value : value);
    }

    private static @Nullable Object toText(LuaArguments arguments) {
        LuaState state = arguments.state();
        Object value = arguments.any(1);
        if (value instanceof Double || value instanceof LuaString) {
            return state.toText(value);
        }
        Object handler = state.metamethod(value, Metamethod.TOSTRING);
        if (handler != null) {
            return LuaValues.first(state.call(handler, value));
        }
        state.chargeMemory(128);
        return LuaValues.describe(value);
    }

    private static Object unpack(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        int first = arguments.integerOr(2, 1);
        int last = arguments.get(3) == null ? table.length() : arguments.integer(3);
        long count = Math.max(0, (long) last - first + 1);
        if (count > 0 && count + arguments.count() > VALUES_MAX) {
            throw arguments.state().error("too many results to unpack");
        }
        arguments.state().chargeValues((int) count);
        arguments.state().chargeSteps(count / 4);
        var values = new @Nullable Object[(int) count];
        for (int i = 0; i < count; i++) {
            values[i] = table.get(first + i);
        }
        return values;
    }
}
