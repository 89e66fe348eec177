package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.Interest;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.jspecify.annotations.Nullable;

/// Replays a [Payload] of commands or expired keys, as logs and backups up to version 4 have them.
/// Its rows, outcomes and counted steps must stay those of the released programs.
final class CommandEntry implements RunningEntry {
    private final CommitMetadata before;
    private final List<Outcome> outcomes;
    private final ChangedKeyspace keyspace;
    private final RowReader rows;
    private final List<Command> commands;
    private final TurnBudget budget;
    private final CommandExecutor execution;
    private final LoggedCommands logged;
    private @Nullable FinishedEntry finished;

    /// Begins the next entry by removing the keys that it names as expired.
    ///
    /// @param budget for each command
    CommandEntry(Start start, byte[] payload, TurnBudget budget) {
        this.rows = start.rows();
        this.budget = budget;
        before = rows.metadata();
        var entry = Payload.decode(payload, start.calls());
        var now = EntryClocks.after(rows, entry.stamp(), before.version());
        commands = entry.commands();
        outcomes = new ArrayList<>(commands.size());
        keyspace = new ChangedKeyspace(rows, start.catalog(), commands.size(), now,
                new ChangeNotifier(start.interest(), now));
        execution = new CommandExecutor(keyspace, start.calls(), start.limits(), budget);
        logged = new LoggedCommands(execution);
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
            outcomes.add(logged.perform(commands.get(next)));
        }
        finished = FinishedEntry.of(before, keyspace, before.version(), commands.isEmpty());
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
    public Interest interest() {
        return keyspace.notifier().interest();
    }

    @Override
    public boolean hasCalls() {
        return execution.callSteps() > 0;
    }

    private void prefetch(int from) {
        int end = Math.min(from + RowReader.PREFETCH_MAX, commands.size());
        if (end - from > 1) rows.prefetch(Payload.keys(commands.subList(from, end)));
    }
}
