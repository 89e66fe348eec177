package org.bellwether.node;

import org.bellwether.node.writes.WriteOrder;
import org.bellwether.transport.Addressee;

/// Sends later writes to the new leader at once, while the former leader still forwards earlier
/// ones.
public final class MovingWrites extends WriteOrder {
    @Override
    public Addressee addressee(long leaderTerm) {
        return new Addressee.AnyLeader(1);
    }

    @Override
    public boolean holdsBack(long next) {
        return false;
    }
}
