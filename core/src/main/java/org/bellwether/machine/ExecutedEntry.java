package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.RowChanges;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;

/// The outcomes and the changes of one entry, before [Machine#commit] puts them into the tables.
public final class ExecutedEntry {
    /// Number of commands whose rows are prefetched together: as many rows as fit into the first-level cache of the
    /// processor.
    private static final int PREFETCH_MAX = 32;

    final List<Outcome> outcomes;
    final ChangedKeyspace keyspace;
    final RowChanges changes;
    private final long callSteps;

    /// The state before an entry.
    ///
    /// @param isFollowed whether followers may need the entry's changes
    record Start(RowReader rows, Catalog catalog, Limits limits, boolean isFollowed) {}

    /// Executes the commands of the next entry in order.
    ExecutedEntry(Start start, byte[] payload, int versionMax, TurnBudget budget) {
        var before = start.rows.metadata();
        var entry = Payload.decode(payload);
        Machine.requireKnown(entry.newVersion(), versionMax);
        // Two leaders may both have appended an upgrade to the same version.
        int nextVersion = Math.max(before.version(), entry.newVersion());
        var now = clocksAt(start.rows, entry.stamp(), nextVersion);
        var commands = entry.commands();
        keyspace = new ChangedKeyspace(start.rows, start.catalog, commands.size(), now,
                new ChangeNotifier(start.isFollowed, now));
        var execution = new EntryExecution(keyspace, start.limits, before.version(), budget);
        execution.removeDue(entry.expiredKeys());
        outcomes = new ArrayList<>(commands.size());
        for (int i = 0; i < commands.size(); i++) {
            if (i % PREFETCH_MAX == 0) prefetch(start.rows, commands, i);
            outcomes.add(execution.perform(commands.get(i)));
        }
        changes = keyspace.finish(before.appliedIndex() + 1, nextVersion,
                commands.isEmpty() && !Payload.isMarker(payload));
        callSteps = execution.callSteps();
    }

    /// Whether the entry has worked on collections.
    public boolean hasCalls() {
        return callSteps > 0;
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

    private static void prefetch(RowReader rows, List<Command> commands, int from) {
        int end = Math.min(from + PREFETCH_MAX, commands.size());
        if (end - from > 1) rows.prefetch(Payload.keys(commands.subList(from, end)));
    }
}
