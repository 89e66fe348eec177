package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// A running entry with a [Payload]: commands that every node executes, as in version 4 of the rules,
/// or a marker.
final class CommandEntry implements RunningEntry {
    private final CommitMetadata before;
    private final List<Outcome> outcomes;
    private final ChangedKeyspace keyspace;
    private final RowReader rows;
    private final List<Command> commands;
    private final int nextVersion;
    private final boolean isTick;
    private final TurnBudget budget;
    private final CommandExecutor execution;
    private @Nullable FinishedEntry finished;

    /// Begins the next entry by removing the keys that it names as expired.
    ///
    /// @param budget for each command
    CommandEntry(Start start, byte[] payload, int versionMax, TurnBudget budget) {
        this.rows = start.rows();
        this.budget = budget;
        before = rows.metadata();
        var entry = Payload.decode(payload, start.calls());
        Machine.requireKnown(entry.newVersion(), versionMax);
        // Two leaders may both have appended an upgrade to the same version.
        nextVersion = Math.max(before.version(), entry.newVersion());
        var now = clocksAt(rows, entry.stamp(), nextVersion);
        commands = entry.commands();
        isTick = commands.isEmpty() && !Payload.isMarker(payload);
        outcomes = new ArrayList<>(commands.size());
        keyspace = new ChangedKeyspace(rows, start.catalog(), commands.size(), now,
                new ChangeNotifier(start.isFollowed(), now));
        execution = new CommandExecutor(keyspace, start.calls(), start.limits(), budget);
        execution.removeDue(entry.expiredKeys());
    }

    @Override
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
            if (next % RowReader.PREFETCH_MAX == 0) prefetch(next);
            outcomes.add(execution.perform(commands.get(next)));
        }
        finished = FinishedEntry.of(before, keyspace, nextVersion, isTick);
        return true;
    }

    @Override
    public FinishedEntry finished() {
        return Objects.requireNonNull(finished, "the entry is not finished");
    }

    @Override
    public List<Outcome> outcomes() {
        return outcomes;
    }

    @Override
    public CommitMetadata before() {
        return before;
    }

    @Override
    public boolean notesChanges() {
        return keyspace.notifier().isCollecting();
    }

    @Override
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
        int end = Math.min(from + RowReader.PREFETCH_MAX, commands.size());
        if (end - from > 1) rows.prefetch(Payload.keys(commands.subList(from, end)));
    }
}
