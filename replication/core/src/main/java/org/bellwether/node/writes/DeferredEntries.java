package org.bellwether.node.writes;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// The markers and the removals of expired keys that came due during a slow write. They go before the
/// next write. Otherwise a series of slow writes would stop checksums and expiry.
final class DeferredEntries {
    /// One removal for each tick of a second.
    private static final int REMOVALS_MAX = 100;

    private byte @Nullable [] marker;
    /// The rows that the last tick has named. Only it knows those of flushed databases.
    private @Nullable List<Bytes> named;
    private int removals;

    /// @return false if another marker waits
    boolean addMarker(byte[] next) {
        if (marker == null) marker = next;
        return Arrays.equals(marker, next);
    }

    boolean hasMarker() {
        return marker != null;
    }

    byte @Nullable [] takeMarker() {
        var taken = marker;
        marker = null;
        return taken;
    }

    void addRemoval(List<Bytes> rowKeys) {
        named = rowKeys;
        removals = Math.min(removals + 1, REMOVALS_MAX);
    }

    /// Returns the rows for the next removal; null if none is due.
    @Nullable
    List<Bytes> takeRemoval(RowReader rows, Supplier<Stamp> now) {
        if (removals == 0) return null;
        removals--;
        var taken = named;
        named = null;
        if (taken != null) return taken;
        var expired = rows.expiredKeys(now.get(), Limits.DUE_KEYS_MAX);
        if (!expired.isEmpty()) return expired;
        removals = 0;
        return null;
    }
}
