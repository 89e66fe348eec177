package org.bellwether.lua.value;

import java.util.Locale;

/// The fields of a metatable that have a meaning. `__len` has none for tables in Lua 5.1.
public enum Metamethod {
    INDEX, NEWINDEX, CALL, ADD, SUB, MUL, DIV, MOD, POW, UNM,

    CONCAT, EQ, LT, LE, TOSTRING, METATABLE;

    @SuppressWarnings("ImmutableEnumChecker") // The bytes of a string never change.
    final LuaString key = LuaString.of("__" + name().toLowerCase(Locale.ROOT));
}
