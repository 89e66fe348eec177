/// Lua's standard libraries as Redis offers them, and `bit`.
@NullMarked
package org.bellwether.lua.library;

import org.jspecify.annotations.NullMarked;
