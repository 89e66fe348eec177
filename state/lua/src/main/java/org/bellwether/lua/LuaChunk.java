package org.bellwether.lua;

import org.bellwether.lua.tree.FunctionCode;

/// Compiled source text. It holds no state of any run, and any engine can run it many times.
public final class LuaChunk {
    final FunctionCode code;

    LuaChunk(FunctionCode code) {
        this.code = code;
    }
}
