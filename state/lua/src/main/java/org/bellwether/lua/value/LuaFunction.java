package org.bellwether.lua.value;

import org.jspecify.annotations.Nullable;

/// A function written in Lua or in Java. [LuaState#call] calls it, and [LuaState#newFunction]
/// makes one.
public abstract non-sealed class LuaFunction extends LuaObject {
    protected LuaFunction(LuaState state) {
        super(state.nextSerialNumber());
    }

    /// Runs the function for the interpreter, which has counted the depth of the call.
    ///
    /// @return results in the form that [LuaValues] describes
    public abstract @Nullable Object invoke(LuaState state, @Nullable Object[] arguments);
}
