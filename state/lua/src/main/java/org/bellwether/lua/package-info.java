/// An interpreter of Lua 5.1 as Redis 7.4 has it. A host starts with [LuaEngine]. No I/O, no clock,
/// no threads, only the JDK: the same input gives the same result on every machine.
@NullMarked
package org.bellwether.lua;

import org.jspecify.annotations.NullMarked;
