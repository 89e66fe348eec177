package org.bellwether.lua;

import java.util.List;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;

/// A read-only set of global variables. [LuaEngine#seal] makes one.
public final class LuaGlobals {
    final LuaTable table;
    final List<LuaString> perRunNames;

    LuaGlobals(LuaTable table, List<LuaString> perRunNames) {
        this.table = table;
        this.perRunNames = perRunNames;
    }
}
