package org.bellwether.machine;

import org.bellwether.api.Step;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.tree.TurnBudget;

/// For tests whose logs contain only markers and mutations.
public class NoLegacyEntries implements LegacyEntries {
    @Override
    public RunningEntry begin(RunningEntry.Start start, byte[] payload, TurnBudget budget) {
        throw new AssertionError("this test needs the legacy rules");
    }

    @Override
    public Step beforeCollections(Step step, CallTable calls) {
        return step;
    }
}
