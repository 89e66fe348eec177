package org.bellwether.lua.library;

import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// The table `table`.
final class TableLibrary {
    private TableLibrary() {}

    static LuaTable create(LuaState state) {
        LuaTable library = state.newTable();
        state.define(library, "concat", TableLibrary::concatenate);
        state.define(library, "foreach", TableLibrary::forEachPair);
        state.define(library, "foreachi", TableLibrary::forEachElement);
        state.define(library, "getn", arguments -> (double) arguments.table(1).length());
        state.define(library, "maxn", TableLibrary::largestKey);
        state.define(library, "insert", TableLibrary::insert);
        state.define(library, "remove", TableLibrary::remove);
        state.define(library, "setn", arguments -> {
            arguments.table(1);
            throw state.error("'setn' is obsolete");
        });
        state.define(library, "sort", TableSorter::sort);
        return library;
    }

    private static Object concatenate(LuaArguments arguments) {
        LuaState state = arguments.state();
        LuaString separator = arguments.get(2) == null ? LuaString.EMPTY : arguments.string(2);
        LuaTable table = arguments.table(1);
        int first = arguments.integerOr(3, 1);
        int last = arguments.get(4) == null ? table.length() : arguments.integer(4);
        var output = new LuaBuffer(state);
        for (long i = first; i <= last; i++) {
            state.chargeSteps(2);
            Object value = table.get((int) i);
            LuaString text = state.toText(value);
            if (text == null) {
                throw state.error("invalid value (" + LuaValues.typeName(value) + ") at index " + i
                        + " in table for 'concat'");
            }
            output.append(text);
            if (i < last) {
                output.append(separator);
            }
        }
        return output.finish();
    }

    private static Object forEachPair(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        LuaFunction action = arguments.function(2);
        int at = table.nextPosition(0);
        while (at > 0) {
            Object key = table.keyAt(at);
            Object result = LuaValues.first(arguments.state().call(action, key, table.valueAt(at)));
            if (result != null) {
                return result;
            }
            int position = table.positionOf(key);
            if (position < 0) {
                throw arguments.state().errorWithoutPosition("invalid key to 'next'");
            }
            at = table.nextPosition(position);
        }
        return LuaValues.NONE;
    }

    private static Object forEachElement(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        int length = table.length();
        LuaFunction action = arguments.function(2);
        for (int i = 1; i <= length; i++) {
            Object result = LuaValues
                    .first(arguments.state().call(action, (double) i, table.get(i)));
            if (result != null) {
                return result;
            }
        }
        return LuaValues.NONE;
    }

    private static Object largestKey(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        double largest = 0;
        for (int at = table.nextPosition(0); at > 0; at = table.nextPosition(at)) {
            if (table.keyAt(at) instanceof Double key && key > largest) {
                largest = key;
            }
        }
        return largest;
    }

    private static Object insert(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        int end = table.length() + 1;
        if (arguments.count() != 2 && arguments.count() != 3) {
            throw arguments.state().error("wrong number of arguments to 'insert'");
        }
        int position = arguments.count() == 2 ? end : arguments.integer(2);
        arguments.state().chargeSteps(Math.max(0, (long) end - position) / 3);
        for (int i = end; i > position; i--) {
            table.set(i, table.get(i - 1));
        }
        table.set(position, arguments.get(arguments.count()));
        return LuaValues.NONE;
    }

    private static @Nullable Object remove(LuaArguments arguments) {
        LuaTable table = arguments.table(1);
        int last = table.length();
        int position = arguments.integerOr(2, last);
        if (position < 1 || position > last) {
            return LuaValues.NONE;
        }
        arguments.state().chargeSteps(1 + (last - position) / 3);
        Object removed = table.get(position);
        for (int i = position; i < last; i++) {
            table.set(i, table.get(i + 1));
        }
        table.set(last, null);
        return removed;
    }
}
