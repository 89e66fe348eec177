package org.bellwether.machine.views;

import java.util.Objects;
import java.util.function.LongSupplier;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// The latest estimates of HyperLogLogs. Redis caches them in the values, which here would make
/// `PFCOUNT` a write. An estimate is kept with its value, so it is never outdated.
final class CardinalityCache {
    /// Together they hold at most 1 MiB.
    private static final int SLOTS = 64;
    private static final int VALUE_BYTES_MAX = 16 * 1024;

    private final @Nullable Bytes[] values = new Bytes[SLOTS];
    private final long[] estimates = new long[SLOTS];

    long get(Bytes key, Bytes value, LongSupplier estimate) {
        if (value.length() > VALUE_BYTES_MAX) return estimate.getAsLong();
        int slot = Math.floorMod(key.hashCode(), SLOTS);
        if (!Objects.equals(value, values[slot])) {
            estimates[slot] = estimate.getAsLong();
            values[slot] = value;
        }
        return estimates[slot];
    }
}
