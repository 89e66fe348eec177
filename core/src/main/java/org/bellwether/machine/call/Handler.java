package org.bellwether.machine.call;

/// Performs one command of Redis: checks its arguments, reads and changes keys, and writes one reply.
///
/// Its changes, and the work that it counts, are rules of the state machine: they must be the same on all nodes.
@FunctionalInterface
public interface Handler {
    /// @throws CallError as the reply. Then none of the changes count
    void perform(Invocation call);
}
