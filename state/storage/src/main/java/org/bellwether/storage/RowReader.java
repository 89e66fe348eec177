package org.bellwether.storage;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// The rows of the state machine's tables, as the commands of an entry read them. See [RowStorage] for threads and failures.
public interface RowReader extends AppliedState {
    /// Keys for one [#prefetch]: as many rows as fit into the first-level cache of the processor.
    int PREFETCH_MAX = 32;

    @Nullable
    Versioned get(Bytes key);

    /// Announces that all these keys will be read next. A [#get] from memory mostly waits for main memory; with
    /// several keys, the processor can overlap these waits. This changes nothing and reads no disk.
    default void prefetch(List<Bytes> keys) {}

    /// Announces a copy of rows, to a reader that limits work.
    default void beforeCopy(int bytes) {}

    /// Returns keys whose deadline is of the same kind as this one (a date or a duration) and not later, ordered by
    /// deadline and then by key.
    ///
    /// @param deadline see [Stamp]
    List<Bytes> expiredKeys(long deadline, int keysMax);

    /// Returns keys that have expired at this time, as many as requested or all.
    default List<Bytes> expiredKeys(Stamp now, int keysMax) {
        if (now.holdsExpiry()) return List.of();
        var keys = expiredKeys(now.elapsedMillis(), keysMax);
        if (!now.hasDate() || keys.size() == keysMax) return keys;
        var dated = expiredKeys(now.dateDeadline(), keysMax - keys.size());
        if (keys.isEmpty()) return dated;
        var all = new ArrayList<>(keys);
        all.addAll(dated);
        return all;
    }
}
