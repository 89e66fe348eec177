package org.bellwether.server.offline;

import java.io.IOException;
import java.util.TreeMap;
import org.bellwether.log.ReadableLog;
import org.bellwether.raft.Entry;
import org.jspecify.annotations.Nullable;

/// Finds the entries that a possibly corrupt log can still add to tables.
final class LogSurvey {
    private final ReadableLog log;
    /// The last index of each run of readable entries, by its first.
    private final TreeMap<Long, Long> runs = new TreeMap<>();
    private @Nullable Entry membership;
    private long term;

    LogSurvey(ReadableLog log) throws IOException {
        this.log = log;
        this.membership = log.baseMembership();
        log.read(entry -> {
            var last = runs.lastEntry();
            boolean continues = last != null && last.getValue() + 1 == entry.index();
            runs.put(last != null && continues ? last.getKey() : entry.index(), entry.index());
            if (entry.kind() == Entry.Kind.MEMBERSHIP) membership = entry;
            term = entry.term();
            return true;
        });
    }

    /// Returns the index that tables can reach from this one, without skipping an entry.
    long reachFrom(long applied) {
        var run = runs.floorEntry(applied + 1);
        return run == null ? applied : Math.max(applied, run.getValue());
    }

    /// Whether the log begins too late for tables at this index.
    boolean beginsAfter(long applied) {
        return applied < base();
    }

    /// Returns the index before the first readable entry.
    long base() {
        return runs.isEmpty() ? log.compactedThrough() : runs.firstKey() - 1;
    }

    /// Returns the last index that the log is known to have had.
    long end() {
        return Math.max(log.knownCommitIndex(), runs.isEmpty() ? 0 : runs.lastEntry().getValue());
    }

    /// Returns the last readable membership, or null.
    @Nullable
    Entry membership() {
        return membership;
    }

    long lastTerm() {
        return term;
    }
}
