package org.bellwether.machine;

import java.util.function.Supplier;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Executes writes on the test's own thread, without a budget.
public record DirectHost(Layers rows, TurnBudget budget) implements WriteHost {
    public DirectHost(Layers rows) {
        this(rows, TurnBudget.unlimited());
    }

    @Override
    public <T extends @Nullable Object> T withLoop(Supplier<T> task) {
        return task.get();
    }

    /// The view stays open, which tables in memory allow.
    @Override
    public View view() {
        return rows.prepareView().get();
    }
}
