package org.bellwether.resp.scripts;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// `redis.register_function`. It collects the functions of a library while the code of the library runs.
final class FunctionRegistry {
    private static final String GIVEN = " argument given to redis.register_function must be a ";
    /// Checking the arguments of one registration.
    private static final int REGISTER_STEPS = 20;

    private final LuaState state;
    /// Null unless a library is running.
    private @Nullable Consumer<Registration> listener;

    private record Registration(Library.Export export, LuaFunction callback) {}

    FunctionRegistry(LuaState state) {
        this.state = state;
    }

    /// Runs a library, and returns its functions.
    List<Library.Export> describeAll(Runnable library) {
        var byName = new LinkedHashMap<String, Library.Export>();
        collect(library, each -> {
            var name = each.export.name();
            if (!Library.isName(name)) throw error(Library.INVALID_NAME);
            if (byName.put(name.toLowerCase(Locale.ROOT), each.export) != null)
                throw error("Function already exists in the library");
        });
        return List.copyOf(byName.values());
    }

    /// Runs a library, and returns one of its functions.
    LuaFunction find(String name, Runnable library) {
        var found = new ArrayList<LuaFunction>(1);
        collect(library, each -> {
            if (each.export.name().equals(name)) found.add(each.callback);
        });
        if (found.isEmpty()) throw error("Function not found");
        return found.getFirst();
    }

    private void collect(Runnable library, Consumer<Registration> each) {
        listener = each;
        try {
            library.run();
        } finally {
            listener = null;
        }
    }

    Object register(LuaArguments arguments) {
        state.chargeSteps(REGISTER_STEPS);
        var collecting = listener;
        if (collecting == null)
            throw error("redis.register_function can only be called on FUNCTION LOAD command");
        collecting.accept(switch (arguments.count()) {
            case 1 -> named(arguments.get(1));
            case 2 -> positional(arguments);
            default -> throw error("wrong number of arguments to redis.register_function");
        });
        return LuaValues.NONE;
    }

    private Registration positional(LuaArguments arguments) {
        var name = text(arguments.get(1),
                "first argument to redis.register_function must be a string");
        if (!(arguments.get(2) instanceof LuaFunction callback))
            throw error("second argument to redis.register_function must be a function");
        return new Registration(new Library.Export(name, null, Set.of()), callback);
    }

    private Registration named(@Nullable Object argument) {
        if (!(argument instanceof LuaTable table)) {
            throw error("calling redis.register_function with a single argument is only applicable"
                    + " to Lua table (representing named arguments).");
        }
        String name = null;
        String description = null;
        LuaFunction callback = null;
        Set<ScriptFlag> flags = Set.of();
        for (int at = table.nextPosition(0); at > 0; at = table.nextPosition(at)) {
            var value = table.valueAt(at);
            var key = text(table.keyAt(at),
                    "named argument key given to redis.register_function is not a string");
            switch (key.toLowerCase(Locale.ROOT)) {
                case "function_name" -> name = text(value, "function_name" + GIVEN + "string");
                case "description" -> description = text(value, "description" + GIVEN + "string");
                case "flags" -> flags = flags(value);
                case "callback" -> {
                    if (!(value instanceof LuaFunction function))
                        throw error("callback" + GIVEN + "function");
                    callback = function;
                }
                default -> throw error("unknown argument given to redis.register_function");
            }
        }
        if (name == null) throw error("redis.register_function must get a function name argument");
        if (callback == null) throw error("redis.register_function must get a callback argument");
        return new Registration(new Library.Export(name, description, flags), callback);
    }

    private Set<ScriptFlag> flags(@Nullable Object value) {
        if (!(value instanceof LuaTable table)) {
            throw error("flags argument to redis.register_function must be a table representing"
                    + " function flags");
        }
        var flags = EnumSet.noneOf(ScriptFlag.class);
        for (int i = 1; table.get(i) != null; i++) {
            var flag = ScriptFlag
                    .find(text(table.get(i), "unknown flag given").toLowerCase(Locale.ROOT));
            if (flag == null) throw error("unknown flag given");
            flags.add(flag);
        }
        return flags;
    }

    private String text(@Nullable Object value, String otherwise) {
        var text = state.toText(value);
        if (text == null) throw error(otherwise);
        state.chargeSteps(2 + text.length() / 4);
        state.chargeMemory(text.length());
        return text.toString();
    }

    private LuaError error(String message) {
        return state.raise(RespToLua.errorTable(state, "ERR " + message));
    }
}
