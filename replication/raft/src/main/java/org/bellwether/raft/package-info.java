/// The consensus core. It is pure: [Raft#handle] takes an event and returns the effects that it
/// requires. This package has no I/O, clock, threads, randomness or logging, so one thread and one
/// seed replay any bug. It depends on no other package of the core; the log, the transport and the
/// node use its types (position, ballot, entry, message).
///
/// "The paper" is Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm*
/// (extended version, 2014); "the thesis" is Ongaro, *Consensus: Bridging Theory and Practice*
/// (2014).
@NullMarked
package org.bellwether.raft;

import org.jspecify.annotations.NullMarked;
