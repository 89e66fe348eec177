package org.bellwether.resp.scripts;

import org.bellwether.api.Bytes;
import org.bellwether.redis.toolkit.Arguments;

/// One run of a script or a function.
///
/// @param name      for error messages: the SHA-1 of the script, or the name of the function
/// @param arguments of the whole command
record ScriptCall(Bytes name, Arguments arguments, int keyCount, ScriptRun run) {}
