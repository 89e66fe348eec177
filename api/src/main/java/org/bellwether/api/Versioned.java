package org.bellwether.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A value with its history and its expiry time.
///
/// @param created  revision of the write that created the key
/// @param modified revision of the write that last set it; HTTP's `ETag`
/// @param version  number of writes since the key was created; 1 for the write that created it
/// @param expires  when the key expires, in milliseconds since 1970 by the cluster's clock; [#NEVER] if it does
///                 not expire. It moves with that clock if the key expires after a duration. Storages contain deadlines
///                 instead, and these can be negative
public record Versioned(Bytes value, Revision created, Revision modified, long version,
        long expires) {
    /// The expiry time of a key that does not expire.
    public static final long NEVER = 0;

    /// Creates a value that does not expire.
    public Versioned(Bytes value, Revision created, Revision modified, long version) {
        this(value, created, modified, version, NEVER);
    }

    /// Returns when the key expires; null if it does not expire.
    public @Nullable Instant expiresAt() {
        return expires == NEVER ? null : Instant.ofEpochMilli(expires);
    }

    /// Whether the key has expired at this time of the cluster's clock.
    public boolean isExpiredAt(long stamp) {
        return expires != NEVER && expires <= stamp;
    }
}
