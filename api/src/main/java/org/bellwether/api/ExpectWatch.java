package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// Begins or prolongs the history of a range that is about to be listed, so that a watch
/// can begin at the revision of that listing. Unlike a [KeepHistory], it never records busy keys
/// for good. It needs cluster version 11, and takes no revision. The response is [Result.Done].
public record ExpectWatch(KeyRange range) implements Command {
    @Override
    public boolean onlyRemoves() {
        return true;
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        return range.check(limits);
    }
}
