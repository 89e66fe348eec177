package org.bellwether.node;

import org.bellwether.node.writes.WriteOrder;

/// Sends later writes to the new leader at once, while the former leader still forwards earlier
/// ones.
public final class MovingWrites extends WriteOrder {
    @Override
    public int hops(long leaderTerm) {
        return 1;
    }

    @Override
    public boolean holdsBack(long next) {
        return false;
    }
}
