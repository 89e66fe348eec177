package org.bellwether.node;

import org.bellwether.node.reads.Lease;

/// Starts the lease when the heartbeat replies arrive. They may have waited while this node was
/// paused and another one was elected.
public final class LateLease extends Lease {
    @Override
    public long start(long sentNanos, long echoedNanos) {
        return echoedNanos;
    }
}
