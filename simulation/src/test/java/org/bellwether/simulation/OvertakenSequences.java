package org.bellwether.simulation;

import org.bellwether.api.Sequence;
import org.bellwether.request.OrderedRequest;
import org.bellwether.request.RequestOrder;

/// A planted bug: requests start behind a sequence, and overtake the steps that the leader returns.
final class OvertakenSequences implements RequestOrder.Host {
    private final RequestOrder.Host real;
    private boolean groupHasSequence;

    private OvertakenSequences(RequestOrder.Host real) {
        this.real = real;
    }

    static RequestOrder newOrder(RequestOrder.Host real) {
        var host = new OvertakenSequences(real);
        return new RequestOrder(host) {
            @Override
            protected boolean joinsGroup(OrderedRequest next) {
                return super.joinsGroup(next) || host.groupHasSequence;
            }
        };
    }

    @Override
    public boolean hasRoomFor(OrderedRequest next, boolean isFirst) {
        if (isFirst) groupHasSequence = false;
        return real.hasRoomFor(next, isFirst);
    }

    @Override
    public boolean allowsSequences() {
        return real.allowsSequences();
    }

    @Override
    public long randomId() {
        return real.randomId();
    }

    @Override
    public void send(Sequence sequence, RequestOrder.SequenceCaller done) {
        groupHasSequence = true;
        real.send(sequence, done);
    }
}
