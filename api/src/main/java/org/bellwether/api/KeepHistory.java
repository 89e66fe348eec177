package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// Begins the history of a range, unless it is kept already. A [ChangesRead] does that by itself. The
/// response is [Result.Done], or a [Refusal.Conflict] if the [settings][Setting#HISTORY] forbid it.
public record KeepHistory(KeyRange range) implements Command {
    @Override
    public boolean onlyRemoves() {
        return true;
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        return range.check(limits);
    }
}
