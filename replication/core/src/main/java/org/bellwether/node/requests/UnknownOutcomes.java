package org.bellwether.node.requests;

import java.util.EnumMap;
import java.util.Map;
import org.bellwether.api.Outcome;

/// Counts the writes of this node's clients that have ended as *unknown*. Used on the loop only.
public final class UnknownOutcomes {
    private final Map<Cause, Long> counts = new EnumMap<>(Cause.class);

    /// Why a node cannot know an outcome.
    public enum Cause {
        /// No majority has decided the write before its deadline.
        TIMEOUT,
        /// A snapshot or a repair has replaced the entries that would tell.
        SNAPSHOT,
        /// The reply was lost, and was too large for a receipt.
        LARGE_REPLY,
        /// The reply was lost, and the log has no receipts for such a write, or none at all yet.
        NO_RECEIPT,
        /// The node stops.
        SHUTDOWN
    }

    public long count(Cause cause) {
        return counts.getOrDefault(cause, 0L);
    }

    void add(Cause cause) {
        counts.merge(cause, 1L, Long::sum);
    }

    /// Does nothing if the caller has its outcome already.
    public void answer(PendingWrite write, Cause cause, String why) {
        if (write.isAnswered()) return;
        if (write.id instanceof RequestId.Local) add(cause);
        write.answer(new Outcome.Unknown(why));
    }
}
