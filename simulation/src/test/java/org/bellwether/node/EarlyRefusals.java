package org.bellwether.node;

import org.bellwether.api.Outcome;
import org.bellwether.node.writes.WriteSafeguards;

/// Answers a refused write at once, although the value that failed its condition may be in a layer
/// that is never committed.
public final class EarlyRefusals extends WriteSafeguards {
    @Override
    public boolean awaitsCommit(Outcome outcome) {
        return !(outcome instanceof Outcome.Refused);
    }
}
