package org.bellwether.lua.value;

import org.jspecify.annotations.Nullable;
/// A value that is equal only to itself.
public abstract sealed class LuaObject permits LuaTable, LuaFunction, LuaUserdata {
    /// Replaces the address in hashes and in `tostring`, so that both are equal on every machine.
    final int serialNumber;
    /// For [MemoryCount].
    @Nullable
    Object mark;

    LuaObject(int serialNumber) {
        this.serialNumber = serialNumber;
    }

    /// Adds the size of this value, and the values that it refers to.
    protected abstract void addTo(MemoryCount count);
}
