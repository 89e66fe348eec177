package org.bellwether.machine;

import org.bellwether.api.Step;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.tree.TurnBudget;

/// What the state machine needs of the rules up to version 4, whose entries carry commands instead
/// of mutations. An implementation is pure, and is called on any thread.
public interface LegacyEntries {
    /// Begins to apply a [Payload] with commands or expired keys.
    ///
    /// @param budget for each command
    /// @throws IllegalArgumentException if the payload is malformed
    RunningEntry begin(RunningEntry.Start start, byte[] payload, TurnBudget budget);

    /// Returns a step with the same effect on tables without collections, or the step itself.
    Step beforeCollections(Step step, CallTable calls);
}
