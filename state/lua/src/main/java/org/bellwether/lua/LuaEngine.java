package org.bellwether.lua;

import java.util.List;
import org.bellwether.lua.library.StandardLibraries;
import org.bellwether.lua.syntax.LuaParser;
import org.bellwether.lua.value.ChunkName;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaLimitException;
import org.bellwether.lua.value.LuaLimits;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// Compiles and runs Lua. An engine is made once and used by one thread at a time, whose stack has
/// 800 KB free. [LuaValues] lists the Java types of the values.
///
/// ```java
/// var engine = new LuaEngine();
/// LuaState state = engine.state();
/// LuaTable redis = state.newTable();
/// state.define(redis, "call", arguments -> ...);
/// LuaTable table = engine.newStandardGlobals();
/// table.setField("redis", redis);
/// LuaGlobals globals = engine.seal(table, KEYS, ARGV);
/// LuaChunk chunk = LuaEngine.compile(source, "@user_script", limits);
///
/// engine.begin(globals, limits, randomState);    // for each run
/// engine.setGlobal(KEYS, state.newTable());
/// Object result = engine.run(chunk);
/// ```
///
/// A run lasts from [#begin] to the next one. Its budget also covers what the host
/// does with tables in that time, such as reading the result.
public final class LuaEngine {
    private final LuaState state = new LuaState();
    private final StandardLibraries libraries = new StandardLibraries(state);
    private @Nullable LuaGlobals current;

    /// Returns the state, which is the same object for all runs.
    public LuaState state() {
        return state;
    }

    /// Returns a new, writable table with all standard functions and libraries. The host adds its
    /// own, or copies some into a smaller table, and then calls [#seal].
    public LuaTable newStandardGlobals() {
        return libraries.newGlobals();
    }

    /// Adds `_G` to the table, and makes it and all tables in it read-only. Reading a global that
    /// does not exist raises Redis's error.
    ///
    /// @param perRunNames the globals that [#setGlobal] may set
    public LuaGlobals seal(LuaTable table, LuaString... perRunNames) {
        table.setField("_G", table);
        // With slots of their own, these globals never change the order of the others.
        for (LuaString name : perRunNames) {
            table.set(name, true);
        }
        table.setMetatable(libraries.globalsMetatable());
        table.freeze();
        for (LuaString name : perRunNames) {
            table.overwrite(name, null);
        }
        return new LuaGlobals(table, List.of(perRunNames));
    }

    /// Compiles source text, in time and memory that are linear in its length.
    ///
    /// @param chunkName as in Lua: `@user_script` appears as `user_script` in messages
    /// @throws LuaError with Lua's message, for a syntax error
    /// @throws LuaLimitException if compiling exceeds the limits
    public static LuaChunk compile(byte[] source, String chunkName, LuaLimits limits) {
        var budget = new LuaState();
        budget.reset(limits);
        budget.holdAllocations();
        return new LuaChunk(LuaParser.parse(source, ChunkName.of(chunkName), budget));
    }

    /// Starts a run, and forgets the per-run globals, `cjson` settings and random numbers of the
    /// run before it. Tables and closures that the host has kept stay usable, unless a
    /// [LuaLimitException] ended a run that could reach them.
    ///
    /// @param randomState of `math.random`, which uses its lower 48 bits
    public void begin(LuaGlobals globals, LuaLimits limits, long randomState) {
        state.reset(LuaLimits.NONE);
        switchGlobals(globals);
        state.reset(limits);
        libraries.reset(randomState);
    }

    /// Returns the state with which the next run continues the random numbers of this one. A call of
    /// `math.randomseed` does not affect it.
    public long randomState() {
        return libraries.randomState();
    }

    /// Changes the globals within a run, and clears the per-run globals. All closures see the
    /// current globals, also those that were made under others.
    public void switchGlobals(LuaGlobals globals) {
        clearPerRunGlobals();
        current = globals;
        state.setGlobals(globals.table);
    }

    private void clearPerRunGlobals() {
        if (current != null) {
            for (LuaString name : current.perRunNames) {
                current.table.overwrite(name, null);
            }
        }
    }

    /// Sets one of the per-run globals that were named to [#seal].
    public void setGlobal(LuaString name, @Nullable Object value) {
        if (current == null || !current.perRunNames.contains(name)) {
            throw new IllegalArgumentException(name + " is not a per-run global");
        }
        current.table.overwrite(name, value);
    }

    /// Runs a chunk, and returns its first result.
    ///
    /// @throws LuaError if the script does not catch an error
    /// @throws LuaLimitException if the run exceeds its limits
    public @Nullable Object run(LuaChunk chunk, @Nullable Object... arguments) {
        return call(chunk.code.newMainFunction(state), arguments);
    }

    /// Calls a function, and returns its first result. Throws as [#run] does.
    public @Nullable Object call(LuaFunction function, @Nullable Object... arguments) {
        return LuaValues.first(state.call(function, arguments));
    }
}
