package org.bellwether.resp.session;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.fields.PopId;

/// A script or a transaction that may take jobs from a queue, as redelivery sees it.
public interface PoppingScript {
    /// @param ids see [PopId#encodeAll]; empty to keep no elements
    Command asWrite(List<PopId> ids);

    /// Whether it may select members by their scores, as a scheduler does.
    boolean maySchedule();

    /// Returns the size of the kept elements; 0 if there are none.
    int keptBytesIn(Bytes output);
}
