package org.bellwether.node;

import java.util.List;
import org.bellwether.api.Outcome;
import org.bellwether.machine.ExecutedEntry;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.node.parts.NodeParts;
import org.bellwether.raft.Entry;
import org.jspecify.annotations.Nullable;

/// Applies entries with commands so that none holds the loop for long. An entry is tried on the loop first. If it exceeds its
/// [TurnBudget], it starts again as a [LongEntry]. Both ways give the same state and the same outcomes.
final class EntrySlicer {
    private final NodeParts parts;
    private @Nullable LongEntry running;
    /// Of the running entry. The shortest has one slice and its commit.
    private int turns;
    /// Long entries come in series, as in a bulk load. A try on the loop would be wasted for each.
    private boolean expectsLong;

    EntrySlicer(NodeParts parts) {
        this.parts = parts;
    }

    /// Applies the next entry, or continues it.
    ///
    /// @return its outcomes; null if this must be called again in the next turn
    /// @throws StorageCongestedException if the tables take nothing now; the entry changed nothing
    @Nullable
    List<Outcome> apply(Entry entry) {
        if (running == null && !expectsLong) {
            try {
                return parts.machine().apply(entry.index(), entry.payload(),
                        parts.replaceable().slicing().budget(parts.loop()));
            } catch (TurnOverException tooLong) {
                expectsLong = true;
                return null;
            }
        }
        var executed = runSlice(entry);
        if (executed == null) return null;
        expectsLong = turns > 2 && executed.hasCalls();
        cancel();
        return parts.machine().commit(executed);
    }

    private @Nullable ExecutedEntry runSlice(Entry entry) {
        if (running == null) running = LongEntry.start(parts, entry);
        turns++;
        try {
            return running.runSlice();
        } catch (TurnOverException outdated) {
            cancel();
            return null;
        } catch (RuntimeException failed) {
            cancel();
            throw failed;
        }
    }

    /// Drops an entry that is not finished.
    void cancel() {
        if (running != null) running.cancel();
        running = null;
        turns = 0;
    }
}
