package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// Begins the history of a range, unless it is kept already. A [ChangesRead] does that by itself. The
/// response is [Result.Done], or a [Refusal.Conflict] if the [settings][Setting#HISTORY] forbid it.
///
/// @param takesRevision whether it takes a revision without changes if the history lacks those of the newest
///                      one. A watch can then begin *with* the newest revision, and not only after it.
///                      Such a history may end if it is busy, and is neither watched nor requested again.
///                      Without it, the request counts as a watch
public record KeepHistory(KeyRange range, boolean takesRevision) implements Command {
    /// Takes no revision.
    public KeepHistory(KeyRange range) {
        this(range, false);
    }

    @Override
    public boolean onlyRemoves() {
        return true;
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        return range.check(limits);
    }
}
