package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// The effect of an applied command on one key.
///
/// @param at    the store's revision after the command
/// @param after the new value; null if the key is absent, if the value exceeds [Limits#valueBytesMax], or if the
///              same entry of the log has reported values of [Limits#CHANGED_BYTES_MAX] before
public record KeyChange(Kind kind, Bytes key, Revision at, @Nullable Versioned after) {
    /// How the key was changed. One command may cause several changes.
    public enum Kind {
        /// The whole value was written.
        SET,
        /// See [Amendment.Add].
        ADDED_TO,
        /// See [Amendment.AddDecimal].
        DECIMAL_ADDED_TO,
        /// See [Amendment.Append].
        APPENDED_TO,
        /// See [Amendment.Overwrite].
        OVERWRITTEN,
        /// The key was deleted.
        DELETED,
        /// The expiry time has passed, and the key was removed.
        EXPIRED,
        /// The key has a new expiry time.
        EXPIRY_SET,
        /// The expiry time was removed.
        EXPIRY_REMOVED,
        /// The value moved from this key to another one.
        RENAMED_FROM,
        /// The value moved from another key to this one.
        RENAMED_TO,
        /// The value was copied from another key to this one.
        COPIED_TO
    }
}
