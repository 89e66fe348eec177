package org.bellwether.lua.value;

import org.jspecify.annotations.Nullable;

/// The body of a function that is written in Java.
@FunctionalInterface
public interface JavaFunction {
    /// Returns one value, or an `Object[]` for any other number of values. Throws a [LuaError] to
    /// raise an error in the script. Any other exception passes through `pcall` and ends the run.
    /// The function may use 48 KB of the thread's stack.
    @Nullable
    Object apply(LuaArguments arguments);
}
