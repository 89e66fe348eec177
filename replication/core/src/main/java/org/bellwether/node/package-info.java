/// A running node: it performs what `raft` decides, applies committed entries, and answers its
/// clients. Time, scheduling, randomness, files and transport come in through small interfaces, so that the
/// same code runs in the server and in the simulation.
@NullMarked
package org.bellwether.node;

import org.jspecify.annotations.NullMarked;
