package org.bellwether.machine;

import java.util.function.Consumer;
import org.bellwether.storage.StorageDamagedException;
import org.jspecify.annotations.Nullable;

/// Decides what happens when the leader's own work meets damaged rows. Usually the node stops, and
/// the next leader does that work. A node with the only copy gives up just that work, so that its
/// other keys stay available. Applying an entry is never given up. Any thread may use this class.
public final class UnreadableRows {
    private volatile @Nullable Consumer<StorageDamagedException> listener;

    /// @param tolerated receives each failure, on any thread; null to tolerate none
    public void reportTo(@Nullable Consumer<StorageDamagedException> tolerated) {
        listener = tolerated;
    }

    /// Returns if the caller may give up its work, and otherwise throws the failure.
    public void tolerate(StorageDamagedException failure) {
        var current = listener;
        if (current == null) throw failure;
        current.accept(failure);
    }
}
