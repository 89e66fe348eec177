package org.bellwether.node.requests;

import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// A request that this node has sent to a leader, which appends it in that term or never.
abstract sealed class SentRequest permits SentForward, SentAcceptance {
    static final String LEADER_IS_LATE = "the leader did not answer in time";
    static final String REPLY_IS_LOST = "the write has run, but its reply was lost with the leader,"
            + " and was too large for the log";

    final long id;
    final KnownLeader leader;
    /// Why the log cannot tell whether the request ran; null if it can.
    UnknownOutcomes.@Nullable Cause whyNoProof;
    /// When this node learned of a leader of a later term; null while there is none.
    @Nullable
    Long newLeaderNanos;

    SentRequest(long id, KnownLeader leader, boolean hasReceipts) {
        this.id = id;
        this.leader = leader;
        this.whyNoProof = hasReceipts ? null : UnknownOutcomes.Cause.NO_RECEIPT;
    }

    /// Returns the ID by which a [Fence] covers this request.
    abstract long fencedId();

    abstract void onReceipts(Receipts.Run run, Position at);

    /// Answers the callers that still wait with what is known, which is *unknown* in most cases.
    abstract void giveUp(UnknownOutcomes unknown, UnknownOutcomes.Cause cause, String why);
}
