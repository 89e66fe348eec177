package org.bellwether.server.start;

import java.util.List;
import org.bellwether.api.Result;
import org.bellwether.api.SecurityRecord;

/// The answer of other nodes to the last [StartStep].
public sealed interface Answer {
    Answer NONE = new None();

    /// They were not asked yet.
    record None() implements Answer {}

    /// To [StartStep.Ask].
    record States(List<PeerState> peers) implements Answer {}

    /// To [StartStep.Survey]: no other listed node has data.
    record AllEmpty() implements Answer {}

    /// To [StartStep.Join]: the cluster has committed the entry that adds this node.
    record Admitted(Result.Joined node, SecurityRecord security) implements Answer {}

    /// To [StartStep.Join]: a later attempt may succeed.
    record NotYet(String why) implements Answer {}

    /// To [StartStep.Join]: a later attempt is unlikely to succeed.
    record Rejected(String why, Reason reason) implements Answer {}

    enum Reason {
        /// No node has got the request, because of its address or certificate.
        UNREACHED,
        /// The request or its login is wrong.
        INVALID,
        /// The cluster refuses a valid request.
        CONFLICT
    }
}
