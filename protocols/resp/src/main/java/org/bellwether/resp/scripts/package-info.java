/// Lua scripts and functions of Redis clients (ADR 21).
///
/// The node that a client asks encodes the request ([ClientScript]). The leader runs
/// it ([ScriptRunner]), or the asked node itself if the script only reads. The output has the
/// finished replies. A run may be on a thread of its own; all else is used on the event loop.
@NullMarked
package org.bellwether.resp.scripts;

import org.jspecify.annotations.NullMarked;
