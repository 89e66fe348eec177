package org.bellwether.lua.value;

import org.jspecify.annotations.Nullable;

/// An error that `pcall` can catch, or a syntax error. [LuaState#error] and [LuaState#raise] make
/// one.
public final class LuaError extends RuntimeException {
    private final transient @Nullable Object value;
    private final String chunkName;
    private final int line;

    public LuaError(@Nullable Object value, String chunkName, int line) {
        super(null, null, false, false);
        this.value = value;
        this.chunkName = chunkName;
        this.line = line;
    }

    /// Returns the Lua value that was raised. A message includes its position:
    /// `user_script:1: boom`.
    public @Nullable Object value() {
        return value;
    }

    /// Returns the chunk of the innermost Lua function as it was named (`@user_script`), or "".
    public String chunkName() {
        return chunkName;
    }

    /// Returns the line that the innermost Lua function had reached, or 0 if there was none.
    public int line() {
        return line;
    }

    @Override
    public String getMessage() {
        return LuaValues.describe(value).toString();
    }
}
