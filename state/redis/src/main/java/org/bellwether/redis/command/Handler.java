package org.bellwether.redis.command;

import org.bellwether.redis.toolkit.CommandError;

/// Performs one command of Redis in the state machine: checks its arguments, reads and changes keys,
/// and writes one reply.
///
/// Its changes, its reply and the work that it counts are rules of the state machine. They must stay
/// as they are under each [Invocation#rulesVersion]; a recorded log checks that.
@FunctionalInterface
public interface Handler {
    /// @throws CommandError as the reply. Then none of the changes count
    void perform(Invocation call);
}
