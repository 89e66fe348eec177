/// Lua's values and errors, and the state that counts the steps, memory and depth of a run.
@NullMarked
package org.bellwether.lua.value;

import org.jspecify.annotations.NullMarked;
