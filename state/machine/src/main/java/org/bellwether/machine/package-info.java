/// The state machine. It is deterministic: commands and the current state determine the results and the new state. It
/// does not know that it is replicated, and does not use `raft`; only `node` connects the two.
@NullMarked
package org.bellwether.machine;

import org.jspecify.annotations.NullMarked;
