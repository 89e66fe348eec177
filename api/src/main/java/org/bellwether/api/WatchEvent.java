package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// One change of a key in the history.
///
/// @param cause  as Redis's key events name it, such as `set`, `del`, `expired` or `hset`
/// @param before null if the key was absent. It lacks [its value][Item#hasValue] if the old and new values
///               of the write exceed 16 MiB, and in a [Feed]
/// @param after  null if it is gone. Outside a feed, both lack a value above [Limits#ITEM_BYTES_MAX]
public record WatchEvent(HistoryPosition position, String cause, Bytes key, @Nullable Item before,
        @Nullable Item after) {
    /// Returns the revision of the change.
    public Revision revision() {
        return position.revision();
    }

    /// Returns the key as text.
    ///
    /// @throws IllegalStateException if it is not UTF-8
    public String keyText() {
        return StrictUtf8.decodeKey(key);
    }

    /// Whether the key's time to live or that of its lease has ended.
    public boolean isExpiry() {
        return after == null && cause.equals("expired");
    }

    /// Estimates the bytes that this takes in a reply.
    public int size() {
        return Limits.ITEM_OVERHEAD_BYTES + (before == null ? 0 : before.size())
                + (after == null ? 0 : after.size());
    }
}
