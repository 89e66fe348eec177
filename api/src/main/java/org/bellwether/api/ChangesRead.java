package org.bellwether.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the next changes of a range from the history. If there are none, it waits for one until
/// its timeout. The response is [Result.Changes]. A watch is a series of these reads, each from where
/// the one before has ended, on any nodes.
///
/// If the history has lost changes behind that place, the outcome is [Refusal.Compacted].
///
/// @param after null to get the present place, without waiting
public record ChangesRead(KeyRange range, @Nullable HistoryPosition after) implements Read {
    public ChangesRead {
        Objects.requireNonNull(range, "range");
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        return range.check(limits);
    }
}
