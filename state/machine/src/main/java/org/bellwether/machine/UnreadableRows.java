package org.bellwether.machine;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Decides what happens when the leader's own work meets corrupt rows. Usually the node stops, and
/// the next leader does that work. The only voter gives up just that work, so that its
/// other keys stay available. Applying an entry is never given up. Any thread may call
/// [#tolerate]; the rest is for the event loop.
public final class UnreadableRows {
    /// Many more than a block has.
    private static final int SKIPPED_MAX = 10_000;

    /// Expired rows that cannot be removed. They would stay the first of every search.
    private final Set<Bytes> skipped = new HashSet<>();
    private volatile @Nullable Consumer<CorruptStorageException> listener;

    /// @param tolerated receives each failure, on any thread; null to tolerate none
    public void reportTo(@Nullable Consumer<CorruptStorageException> tolerated) {
        listener = tolerated;
    }

    /// Returns if the caller may give up its work, and otherwise throws the failure.
    public void tolerate(CorruptStorageException failure) {
        var current = listener;
        if (current == null) throw failure;
        current.accept(failure);
    }

    /// Leaves an expired row out of [#expiredKeys], until the tables are replaced.
    public void skip(Bytes rowKey, CorruptStorageException failure) {
        if (skipped.size() == SKIPPED_MAX) throw failure;
        skipped.add(rowKey);
    }

    void tablesReplaced() {
        skipped.clear();
    }

    /// Returns those of [RowReader#expiredKeys(Stamp, int)] that can be removed.
    public List<Bytes> expiredKeys(RowReader rows, Stamp now, int keysMax) {
        try {
            var keys = rows.expiredKeys(now, keysMax + skipped.size());
            return skipped.isEmpty()
                    ? keys
                    : keys.stream().filter(key -> !skipped.contains(key)).limit(keysMax).toList();
        } catch (CorruptStorageException corrupt) {
            tolerate(corrupt);
            return List.of();
        }
    }
}
