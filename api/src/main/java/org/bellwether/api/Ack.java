package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// On which disks a write must be before the caller gets the response.
public enum Ack {
    /// The leader's disk, or those of a majority if they are faster. The response is
    /// [Outcome.Accepted]: the write may still be lost, and its result is unknown. Only for
    /// [unconditional][Command#isUnconditional] writes.
    LEADER,
    /// The disks of a majority of voters. The write survives the loss of any minority of them.
    QUORUM,
    /// The disks of all voters. The response is [Result.Replicated]. If a voter does not answer in time, the response says
    /// that only a majority has the write.
    ALL;

    /// Checks whether a command can be acknowledged in this way.
    ///
    /// @return null if it can
    public @Nullable Refusal check(Command command) {
        if (this == QUORUM) return null;
        if (command instanceof Command.Change)
            return new Refusal.Malformed(
                    "a membership change always waits for a majority of voters");
        return this == ALL || command.isUnconditional()
                ? null
                : new Refusal.Malformed("a write whose response depends on the stored data"
                        + " cannot be acknowledged by the leader alone");
    }
}
