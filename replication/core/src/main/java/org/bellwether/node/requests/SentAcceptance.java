package org.bellwether.node.requests;

import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.raft.Position;

/// The permission for a leader to perform a blocking pop once.
final class SentAcceptance extends SentRequest {
    final long startTick;
    /// When the leader's reply is overdue.
    long dueTick;
    private final long session;
    private final Consumer<Outcome> caller;
    /// Whether the log has a receipt without the outcome.
    private boolean hasRun;

    SentAcceptance(RequestId.BlockedPop id, KnownLeader leader, long startTick,
            Consumer<Outcome> caller) {
        super(id.call(), leader, id.wantsReceipt());
        this.session = id.session();
        this.startTick = startTick;
        this.caller = caller;
    }

    @Override
    long fencedId() {
        return session;
    }

    @Override
    void onReceipts(Receipts.Run run, Position at) {
        hasRun = true;
        var outcome = run.nextOutcome(null);
        if (outcome != null) caller.accept(outcome);
    }

    boolean hasRun() {
        return hasRun;
    }

    /// Lets the call wait again, because the acceptance has taken nothing.
    void release() {
        caller.accept(new Outcome.NotLeader(null));
    }

    @Override
    void giveUp(UnknownOutcomes unknown, UnknownOutcomes.Cause cause, String why) {
        unknown.add(hasRun ? UnknownOutcomes.Cause.LARGE_REPLY : cause);
        caller.accept(new Outcome.Unknown(hasRun ? REPLY_IS_LOST : why));
    }
}
