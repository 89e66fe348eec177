package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.simulation.invariants.BlockRules;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Restore;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TableChecksum;
import org.jspecify.annotations.Nullable;

/// Commits only the first half of a large write at once, and folds the rest into a later commit.
/// Reads see all of it, and all checksums fit, but checkpoints and snapshots lack the rest.
final class FoldingStorage extends ForwardingStorage {
    private static final int ENTRIES_PER_FOLD = 64;

    private final Map<Bytes, Change> rest = new TreeMap<>();

    FoldingStorage(Storage real) {
        super(real);
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata mark) {
        boolean isLarge = changes.stream().anyMatch(
                change -> BlockRules.isEntryPiece(change.key()) && change.value() == null);
        var now = new ArrayList<Change>();
        for (int i = 0; i < changes.size(); i++) {
            var change = changes.get(i);
            boolean waits = isLarge && i >= changes.size() / 2 && isPlain(change.value());
            if (waits || rest.containsKey(change.key()))
                rest.put(change.key(), change);
            else
                now.add(change);
        }
        if (mark.appliedIndex() % ENTRIES_PER_FOLD == 0) {
            now.addAll(rest.values());
            rest.clear();
        }
        super.commit(now, adjusted(mark, false));
    }

    private static boolean isPlain(@Nullable Versioned row) {
        return row != null && row.version() > 0 && row.expires() == Versioned.NEVER;
    }

    /// Adds the rest to a checksum, or takes it out.
    private CommitMetadata adjusted(CommitMetadata mark, boolean adds) {
        if (rest.isEmpty()) return mark;
        var sum = new TableChecksum.Sum(mark.checksum());
        rest.forEach((key, change) -> {
            var added = adds ? change.value() : real.get(key);
            var removed = adds ? real.get(key) : change.value();
            if (added != null) sum.add(key, added);
            if (removed != null) sum.remove(key, removed);
        });
        return mark.withChecksum(sum.checksum());
    }

    @Override
    public CommitMetadata metadata() {
        return adjusted(super.metadata(), true);
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        var waiting = rest.get(key);
        return waiting == null ? super.get(key) : waiting.value();
    }

    @Override
    public void replace(List<Change> changes, CommitMetadata mark) {
        rest.clear();
        super.replace(changes, mark);
    }

    @Override
    public void install(Restore restore) {
        rest.clear();
        super.install(restore);
    }
}
