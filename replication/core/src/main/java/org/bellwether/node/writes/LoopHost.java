package org.bellwether.node.writes;

import java.util.function.Supplier;
import org.bellwether.machine.WriteHost;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Executes writes on the event loop, within a budget.
record LoopHost(RowReader rows, TurnBudget budget) implements WriteHost {
    @Override
    public <T extends @Nullable Object> T withLoop(Supplier<T> task) {
        return task.get();
    }

    @Override
    public View view() {
        throw new TurnOverException();
    }
}
