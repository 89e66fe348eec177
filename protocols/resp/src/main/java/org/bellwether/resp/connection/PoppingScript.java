package org.bellwether.resp.connection;

import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.fields.PopId;
import org.jspecify.annotations.Nullable;

/// A script or a transaction that may take jobs from a queue, as redelivery sees it.
public interface PoppingScript {
    /// @param id names the elements that the leader keeps; null to keep none
    Command asWrite(@Nullable PopId id);

    /// Returns the size of the kept elements; 0 if there are none.
    int keptBytesIn(Bytes output);
}
