package org.bellwether.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A key that must be unchanged for a [Command.Transaction] to be performed.
///
/// @param modified revision of the last write that the client has seen; [Revision#NONE] if the key was absent
/// @param since    the store's revision when the client saw the key. With it, the transaction also
///                 fails if an absent key was created and deleted in the meantime. It needs version
///                 7 of the cluster's rules. If it is null, only `modified` is compared
public record Watch(Bytes key, Revision modified, @Nullable Revision since) {
    public Watch {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(modified, "modified");
    }

    /// Creates a watch that compares only the revision of the key's last write.
    public Watch(Bytes key, Revision modified) {
        this(key, modified, null);
    }
}
