package org.bellwether.lua.value;

/// The budget of one run.
///
/// @param stepsMax a step is at most about 20 ns of work in a warm JVM
/// @param memoryBytesMax bounds the strings, tables and closures that the run holds at one
///     time. It may exceed this by an eighth before it is stopped
public record LuaLimits(long stepsMax, int memoryBytesMax) {
    public static final LuaLimits NONE = new LuaLimits(Long.MAX_VALUE, Integer.MAX_VALUE - 16);
}
