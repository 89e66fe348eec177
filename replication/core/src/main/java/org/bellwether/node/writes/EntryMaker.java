package org.bellwether.node.writes;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Makes and appends the entries of a leader, for one term. It is a [WriteExecutor], unless the
/// cluster still has [legacy rules][LegacyWrites]. Used on the loop only.
public interface EntryMaker {
    /// Takes writes from the [Inbox], as many as suit one turn of the loop.
    ///
    /// @param onlyForwarded whether the writes of this node's own clients must wait
    /// @param reserve       has admitted the waiting writes; null if there is space for any write
    /// @return whether it has begun a batch
    boolean appendWrites(boolean onlyForwarded, @Nullable ReservedSpace reserve);

    /// Appends a marker, at once or before the next write. Returns false if it cannot.
    boolean appendMarker(byte[] marker);

    /// Appends an entry that sets the clocks, and removes these rows if they have expired. Returns
    /// false if it cannot at this moment.
    boolean appendRemoval(Stamp stamp, List<Bytes> rowKeys);
}
