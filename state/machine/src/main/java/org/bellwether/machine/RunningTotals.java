package org.bellwether.machine;

import java.util.function.Consumer;
import org.bellwether.machine.keyspace.RowChanges;
import org.bellwether.machine.keyspace.RowTotals;
import org.jspecify.annotations.Nullable;

/// The [RowTotals] of the tables, which each commit keeps up to date. They begin with a count of a
/// view, to which the commits since that view are added.
public final class RunningTotals {
    /// Null until a count begins.
    private @Nullable RowTotals totals;
    private boolean isComplete;

    /// Returns null unless a count is complete.
    public @Nullable RowTotals get() {
        return isComplete ? totals : null;
    }

    /// Begins a count of the tables as they are now.
    ///
    /// @return takes its result, which is ignored if the tables were replaced meanwhile
    @SuppressWarnings("ReferenceEquality")
    public Consumer<RowTotals> beginCount() {
        var since = new RowTotals();
        totals = since;
        isComplete = false;
        return counted -> {
            if (totals != since) return;
            since.addAll(counted);
            isComplete = true;
        };
    }

    void committed(RowChanges rows) {
        if (totals == null) return;
        if (rows.deletesAll()) {
            totals = new RowTotals();
            isComplete = true;
        }
        totals.addAll(rows.growth());
    }

    void tablesReplaced() {
        totals = null;
    }
}
