package org.bellwether.lua.library;

import java.util.function.Supplier;
import org.bellwether.lua.syntax.LuaParser;
import org.bellwether.lua.value.ChunkName;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// `loadstring` and `load`. They accept only source text, never bytecode.
final class ChunkLoading {
    private ChunkLoading() {}

    static void addTo(LuaTable globals, LuaState state) {
        state.define(globals, "loadstring", arguments -> {
            LuaString source = arguments.string(1);
            String name = arguments.text(arguments.get(2) == null ? 1 : 2);
            return compile(state, name, () -> source);
        });
        state.define(globals, "load", arguments -> {
            String name = arguments.get(2) == null ? "=(load)" : arguments.text(2);
            LuaFunction reader = arguments.function(1);
            return compile(state, name, () -> readAll(state, reader));
        });
    }

    /// Returns the function, or nil and the error.
    private static @Nullable Object compile(LuaState state, String name,
            Supplier<LuaString> source) {
        try {
            // The call restores the count of the stack after an error.
            return state.call(state.newFunction(_ -> {
                state.chargeMemory(name.length());
                var code = LuaParser.parse(source.get().bytes(), ChunkName.of(name), state);
                state.keepAllocations();
                return code.newMainFunction(state);
            }));
        } catch (LuaError error) {
            return LuaValues.results(null, error.value());
        }
    }

    private static LuaString readAll(LuaState state, LuaFunction reader) {
        var source = new LuaBuffer(state);
        while (true) {
            Object piece = LuaValues.first(state.call(reader));
            LuaString text = piece == null ? LuaString.EMPTY : state.toText(piece);
            if (text == null) {
                throw state.errorWithoutPosition(
                        state.position(2) + "reader function must return a string");
            }
            if (text.length() == 0) {
                return source.finish();
            }
            source.append(text);
        }
    }
}
