package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.RowChanges;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// One entry with its outcomes and changes so far, before [Machine#commit] puts them into the tables.
public final class RunningEntry {
    /// Number of commands whose rows are prefetched together: as many rows as fit into the first-level cache of the
    /// processor.
    private static final int PREFETCH_MAX = 32;

    final CommitMetadata before;
    final List<Outcome> outcomes;
    final ChangedKeyspace keyspace;
    private final RowReader rows;
    private final List<Command> commands;
    private final int nextVersion;
    private final boolean isTick;
    private final TurnBudget budget;
    private final EntryExecution execution;
    private @Nullable RowChanges changes;

    /// The state before an entry.
    ///
    /// @param isFollowed whether followers need the entry's changes
    record Start(RowReader rows, Catalog catalog, CallTable calls, Limits limits,
            boolean isFollowed) {}

    /// Begins the next entry by removing the keys that it names as expired.
    ///
    /// @param budget for each command
    RunningEntry(Start start, byte[] payload, int versionMax, TurnBudget budget) {
        this.rows = start.rows;
        this.budget = budget;
        before = rows.metadata();
        var entry = Payload.decode(payload, start.calls);
        Machine.requireKnown(entry.newVersion(), versionMax);
        // Two leaders may both have appended an upgrade to the same version.
        nextVersion = Math.max(before.version(), entry.newVersion());
        var now = clocksAt(rows, entry.stamp(), nextVersion);
        commands = entry.commands();
        isTick = commands.isEmpty() && !Payload.isMarker(payload);
        outcomes = new ArrayList<>(commands.size());
        keyspace = new ChangedKeyspace(rows, start.catalog, commands.size(), now,
                new ChangeNotifier(start.isFollowed, now));
        execution = new EntryExecution(keyspace, start.calls, start.limits, budget);
        execution.removeDue(entry.expiredKeys());
    }

    /// Executes the next commands in order.
    ///
    /// @param mustPause asked after each command on collections, with the steps of this call so far
    /// @return whether the entry is ready for its commit
    /// @throws TurnOverException if a command exceeds its budget; then this object must be dropped
    public boolean proceed(LongPredicate mustPause) {
        long stepsBefore = execution.callSteps();
        long steps = 0;
        budget.renew();
        while (outcomes.size() < commands.size()) {
            int next = outcomes.size();
            if (execution.callSteps() - stepsBefore > steps) {
                steps = execution.callSteps() - stepsBefore;
                if (mustPause.test(steps)) return false;
                budget.renew();
            }
            if (next % PREFETCH_MAX == 0) prefetch(next);
            outcomes.add(execution.perform(commands.get(next)));
        }
        changes = keyspace.finish(before.appliedIndex() + 1, nextVersion, isTick);
        return true;
    }

    RowChanges changes() {
        return Objects.requireNonNull(changes, "the entry is not finished");
    }

    /// Whether the entry has worked on collections.
    public boolean hasCalls() {
        return execution.callSteps() > 0;
    }

    /// Returns the cluster's clocks after an entry.
    ///
    /// The date goes back if the leader's wall clock does, but not before all rows are deleted that have expired: an
    /// expired key must not come back.
    static Stamp clocksAt(RowReader rows, Stamp entry, int version) {
        var before = rows.metadata().stamp();
        // The clocks of two leaders may differ, but the time that has passed never goes back.
        long elapsed = Math.max(before.elapsedMillis(), entry.elapsedMillis());
        if (version < CommitMetadata.DATES_VERSION) return new Stamp(elapsed, 0);
        long date = entry.hasDate()
                ? entry.dateMillis()
                : before.dateMillis() + elapsed - before.elapsedMillis();
        boolean goesBack = date < before.dateMillis();
        if (goesBack && !rows.expiredKeys(before.dateDeadline(), 1).isEmpty())
            date = before.dateMillis();
        return new Stamp(elapsed, date);
    }

    private void prefetch(int from) {
        int end = Math.min(from + PREFETCH_MAX, commands.size());
        if (end - from > 1) rows.prefetch(Payload.keys(commands.subList(from, end)));
    }
}
