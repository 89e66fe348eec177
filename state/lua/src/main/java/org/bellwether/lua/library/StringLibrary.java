package org.bellwether.lua.library;

import org.bellwether.lua.value.Deviation;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;

/// The table `string`.
final class StringLibrary {
    private StringLibrary() {}

    static LuaTable create(LuaState state) {
        LuaTable library = state.newTable();
        state.define(library, "byte", StringLibrary::toBytes);
        state.define(library, "char", StringLibrary::fromBytes);
        state.define(library, "dump", arguments -> {
            arguments.function(1);
            throw state.deviationError(Deviation.Kind.UNSUPPORTED, "unable to dump given function");
        });
        state.define(library, "find", arguments -> PatternFunctions.search(arguments, true));
        state.define(library, "format", StringFormatter::format);
        state.define(library, "gmatch", PatternFunctions::iterate);
        library.setField("gfind", library.get(LuaString.of("gmatch")));
        state.define(library, "gsub", PatternFunctions::substitute);
        state.define(library, "len", arguments -> (double) arguments.string(1).length());
        state.define(library, "lower", arguments -> changeCase(arguments, 'A'));
        state.define(library, "match", arguments -> PatternFunctions.search(arguments, false));
        state.define(library, "rep", StringLibrary::repeat);
        state.define(library, "reverse", StringLibrary::reverse);
        state.define(library, "sub", StringLibrary::substring);
        state.define(library, "upper", arguments -> changeCase(arguments, 'a'));
        return library;
    }

    private static Object substring(LuaArguments arguments) {
        LuaString text = arguments.string(1);
        long first = Math.max(1, text.absolutePosition(arguments.wholeNumber(2)));
        long last = Math.min(text.length(), text.absolutePosition(arguments.wholeNumberOr(3, -1)));
        return first > last
                ? LuaString.EMPTY
                : arguments.state().newString(text.bytes(), (int) first - 1, (int) last);
    }

    private static Object toBytes(LuaArguments arguments) {
        LuaString text = arguments.string(1);
        long start = text.absolutePosition(arguments.wholeNumberOr(2, 1));
        long last = Math.min(text.length(),
                text.absolutePosition(arguments.wholeNumberOr(3, start)));
        long first = Math.max(1, start);
        if (first > last) {
            return LuaValues.NONE;
        }
        int count = (int) (last - first + 1);
        if (count > BaseLibrary.VALUES_MAX - arguments.count()) {
            throw arguments.state().error("stack overflow (string slice too long)");
        }
        // Each of these values is a new number.
        arguments.state().chargeValues(6 * count);
        Object[] codes = new Object[count];
        for (int i = 0; i < count; i++) {
            codes[i] = (double) (text.bytes()[(int) first - 1 + i] & 0xff);
        }
        return codes;
    }

    private static Object fromBytes(LuaArguments arguments) {
        arguments.state().chargeSteps(arguments.count() / 4);
        byte[] bytes = arguments.state().newBytes(arguments.count());
        for (int i = 1; i <= bytes.length; i++) {
            int code = arguments.integer(i);
            if (code < 0 || code > 255) {
                throw arguments.bad(i, "invalid value");
            }
            bytes[i - 1] = (byte) code;
        }
        return LuaString.wrap(bytes);
    }

    private static Object changeCase(LuaArguments arguments, char firstLetter) {
        byte[] source = arguments.string(1).bytes();
        arguments.state().chargeSteps(source.length / 8);
        byte[] result = arguments.state().newBytes(source.length);
        for (int i = 0; i < source.length; i++) {
            boolean changes = source[i] >= firstLetter && source[i] < firstLetter + 26;
            result[i] = (byte) (changes ? source[i] ^ 0x20 : source[i]);
        }
        return LuaString.wrap(result);
    }

    private static Object reverse(LuaArguments arguments) {
        byte[] source = arguments.string(1).bytes();
        arguments.state().chargeSteps(source.length / 16);
        byte[] result = arguments.state().newBytes(source.length);
        for (int i = 0; i < source.length; i++) {
            result[i] = source[source.length - 1 - i];
        }
        return LuaString.wrap(result);
    }

    private static Object repeat(LuaArguments arguments) {
        byte[] source = arguments.string(1).bytes();
        long length = (long) source.length * arguments.integer(2);
        if (length <= 0) {
            return LuaString.EMPTY;
        }
        byte[] result = arguments.state().newBytes(length);
        System.arraycopy(source, 0, result, 0, source.length);
        for (long filled = source.length; filled < length; filled *= 2) {
            System.arraycopy(result, 0, result, (int) filled,
                    (int) Math.min(filled, length - filled));
        }
        return LuaString.wrap(result);
    }
}
