package org.bellwether.client;

import java.time.Duration;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Consistency;
import org.bellwether.api.FeedRead;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.fields.ReadCodec;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteRequest;

/// A read, which can be sent again after any failure.
final class OpenRead extends OpenCall {
    /// Whether a node can answer it without a quorum, from writes that this client has seen.
    final boolean isLocal;
    /// Whether it may share a request. One that waits for an unseen write could hold up the others.
    final boolean mayShare;
    /// Whether a node holds the read until there is a change.
    final boolean waitsForChanges;
    private final Revision floorAtStart;
    private Consistency consistency;

    OpenRead(Read read, Consistency asked, Duration timeout, ReadFloor floor) {
        super(ReadCodec.encode(read), timeout, floor);
        this.waitsForChanges = read instanceof FeedRead.Next
                || read instanceof ChangesRead changes && changes.after() != null;
        this.floorAtStart = floor.revision();
        this.consistency = floor.covering(asked);
        this.isLocal = asked instanceof Consistency.Local
                || asked instanceof Consistency.AtLeast(var least)
                        && least.compareTo(floorAtStart) <= 0;
        this.mayShare = RemoteRequest.mayShare(read) && (isLocal
                || asked instanceof Consistency.Linearizable || asked instanceof Consistency.Lease);
    }

    @Override
    RemoteCall attempt(KnownNodes.Target target, int timeoutMillis) {
        return new RemoteCall.OfRead(encoded(), timeoutMillis, consistency);
    }

    @Override
    Next onOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.Unknown || outcome.isSafeToRetry()) {
            noteFailure(outcome);
            return outcome.isSafeToRetry() ? Next.ATTEMPT_AFTER_PAUSE : Next.ATTEMPT_AT_ONCE;
        }
        // The write of the token is kept, so the floor, which is later, includes it.
        if (consistency instanceof Consistency.Including
                && outcome instanceof Outcome.Applied applied
                && applied.at().compareTo(floorAtStart) < 0) {
            consistency = new Consistency.AtLeast(floorAtStart);
            return Next.ATTEMPT_AT_ONCE;
        }
        return answer(outcome);
    }

    @Override
    void giveUp(Outcome why) {
        answer(why);
    }
}
