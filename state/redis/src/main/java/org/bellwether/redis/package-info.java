/// The commands of Redis on keys, as a table for the state machine and for front ends. Each family of
/// commands has a package. Everything here is pure: no I/O, clock, thread or randomness of its own.
@NullMarked
package org.bellwether.redis;

import org.jspecify.annotations.NullMarked;
