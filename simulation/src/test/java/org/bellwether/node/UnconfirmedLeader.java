package org.bellwether.node;

import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.node.writes.LeaderReads;
import org.bellwether.node.writes.WriteSafeguards;

/// Answers writes without changes with no round of heartbeats. Another leader may have changed their
/// keys long ago.
public final class UnconfirmedLeader extends WriteSafeguards {
    @Override
    public void confirmLeadership(LeaderReads reads, Consumer<Outcome> done) {
        done.accept(new Outcome.Applied(Result.Done.DONE, Revision.NONE));
    }
}
