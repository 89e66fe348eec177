package org.bellwether.node.redelivery;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.bellwether.request.PopTracker;
import org.jspecify.annotations.Nullable;

/// One connection that pops from queues with redelivery. Used on the loop only.
public final class Recipient implements PopTracker.PoppingClient {
    /// Sent and not decided; oldest first.
    final SequencedSet<PopDelivery> sent = new LinkedHashSet<>();
    private final Redelivery owner;
    boolean isClosed;
    private boolean pipelines;

    Recipient(Redelivery owner) {
        this.owner = owner;
    }

    /// A pop shows that the client has read the reply before it, unless it pipelines its pops.
    /// Those wait for the timer, as long as the node has room for them.
    @Override
    public void onNextPop(boolean overlaps) {
        pipelines |= overlaps;
        // Their timer has run out, and a client that still pops has survived the failure.
        while (pipelines && !sent.isEmpty() && owner.isInDoubt(sent.getFirst()))
            owner.confirm(sent.getFirst());
        if (!sent.isEmpty() && (!pipelines || owner.isHalfFull())) owner.confirm(sent.getFirst());
    }

    @Override
    public @Nullable PopDelivery begin() {
        return owner.begin(this);
    }

    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        owner.closed(this);
    }
}
