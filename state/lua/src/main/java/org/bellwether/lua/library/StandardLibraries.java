package org.bellwether.lua.library;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.bellwether.lua.codec.JsonLibrary;
import org.bellwether.lua.codec.MessagePackLibrary;
import org.bellwether.lua.codec.StructLibrary;
import org.bellwether.lua.value.Deviation;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;

/// The libraries of one engine. All runs share them, so they are read-only.
public final class StandardLibraries {
    private final LuaState state;
    private final MathLibrary math = new MathLibrary();
    private final JsonLibrary json = new JsonLibrary();
    private final LuaTable globals;
    private final LuaTable globalsMetatable;

    public StandardLibraries(LuaState state) {
        this.state = state;
        globals = state.newTable();
        BaseLibrary.addTo(globals, state);
        ChunkLoading.addTo(globals, state);
        LuaTable string = StringLibrary.create(state);
        globals.setField("string", string);
        globals.setField("table", TableLibrary.create(state));
        globals.setField("math", math.create(state));
        globals.setField("coroutine", unsupportedCoroutines());
        globals.setField("bit", BitLibrary.create(state));
        globals.setField("cjson", json.create(state));
        globals.setField("cmsgpack", MessagePackLibrary.create(state));
        globals.setField("struct", StructLibrary.create(state));
        globals.freeze();

        LuaTable stringMetatable = requireNonNull(state.metatableOf(LuaString.EMPTY));
        stringMetatable.setField("__index", string);
        stringMetatable.freeze();
        globalsMetatable = state.newTable();
        state.define(globalsMetatable, "__index", StandardLibraries::missingGlobal);
        globalsMetatable.freeze();
    }

    /// Returns a writable copy of the standard globals.
    public LuaTable newGlobals() {
        LuaTable copy = state.newTable();
        for (int at = globals.nextPosition(0); at > 0; at = globals.nextPosition(at)) {
            copy.set(globals.keyAt(at), globals.valueAt(at));
        }
        return copy;
    }

    /// Returns the metatable that makes reading an unknown global an error.
    public LuaTable globalsMetatable() {
        return globalsMetatable;
    }

    /// Forgets all that a run can change in the libraries.
    public void reset(long randomState) {
        math.reset(randomState);
        json.reset();
    }

    /// Returns the state of `math.random`, apart from what `math.randomseed` has caused.
    public long randomState() {
        return math.unseededState();
    }

    private static Object missingGlobal(LuaArguments arguments) {
        LuaState state = arguments.state();
        if (state.toText(arguments.get(2)) == null) {
            throw state.error(
                    "Second argument to luaProtectedTableError must be a string or number");
        }
        throw state.error("Script attempted to access nonexistent global variable '"
                + arguments.text(2) + "'");
    }

    /// The tree is evaluated on the Java stack, which only a second thread could suspend.
    private LuaTable unsupportedCoroutines() {
        LuaTable library = state.newTable();
        for (String name : List.of("create", "resume", "running", "status", "wrap", "yield")) {
            state.define(library, name, _ -> {
                throw state.deviationError(Deviation.Kind.UNSUPPORTED,
                        "coroutine." + name + " is not supported");
            });
        }
        return library;
    }
}
