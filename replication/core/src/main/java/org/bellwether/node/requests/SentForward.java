package org.bellwether.node.requests;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.api.Ack;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Token;
import org.bellwether.raft.Position;
import org.bellwether.transport.PeerMessage;

/// A message with writes that this node has forwarded to a leader.
public final class SentForward extends SentRequest {
    /// For a write that has changed nothing, but cannot run again because later ones have run.
    public static final Outcome OVERTAKEN = new Outcome.Overloaded(Outcome.Busy.NO_LEADER,
            "the reply was lost with the leader");

    /// In the order of the message.
    final List<PendingWrite> callers;
    final Sender sender;
    /// When it was added to [SentRequests], by that clock.
    long startTick;

    /// The part that has sent the message.
    public interface Sender {
        /// Takes back a write that never ran.
        void repeat(PendingWrite write);

        /// Takes back a write that the receiver has refused, because its term has ended.
        void onRefused(PendingWrite write);

        /// No caller of the message waits any more.
        void onSettled();
    }

    public SentForward(PeerMessage.Forward message, KnownLeader leader, List<PendingWrite> callers,
            Sender sender) {
        super(message.id(), leader, message.wantsReceipts());
        this.callers = callers;
        this.sender = sender;
    }

    @Override
    long fencedId() {
        return id;
    }

    boolean isAnswered() {
        return PendingCall.areAnswered(callers);
    }

    @Override
    void onReceipts(Receipts.Run run, Position at) {
        for (var write : callers.subList(run.first(), run.last() + 1)) {
            var outcome = run.nextOutcome(write.isAnswered() ? null : write.command);
            if (write.ack == Ack.LEADER) {
                write.answer(new Outcome.Accepted(new Token(at.term(), at.index())));
            } else if (outcome == null) {
                write.fallback = new Outcome.Unknown(REPLY_IS_LOST);
            } else if (write.ack == Ack.ALL && outcome instanceof Outcome.Applied applied) {
                write.fallback = new Outcome.Applied(
                        new Result.Replicated(applied.result(), false), applied.at());
            } else {
                write.answer(outcome);
            }
        }
    }

    /// Ends the wait of the writes without a receipt, once no more receipts can follow.
    /// A sequence without a receipt was not overtaken by its own client, so it always runs again.
    void settle(RunWrites runWrites) {
        for (int i = 0; i < callers.size(); i++) {
            var write = callers.get(i);
            if (write.isAnswered() || write.fallback != null) continue;
            if (runWrites.isOvertaken(this, i) && !write.command.isSequence
                    && !write.isMereRenewal())
                write.answer(OVERTAKEN);
            else
                sender.repeat(write);
        }
    }

    List<Integer> indexesOf(Predicate<PendingWrite> which) {
        var indexes = new ArrayList<Integer>(0);
        for (int i = 0; i < callers.size(); i++) {
            if (which.test(callers.get(i))) indexes.add(i);
        }
        return indexes;
    }

    void expire(UnknownOutcomes unknown, TimeoutCheck now) {
        for (var write : callers) {
            if (write.isOverdue(now))
                giveUp(write, unknown, UnknownOutcomes.Cause.TIMEOUT, LEADER_IS_LATE);
        }
    }

    @Override
    void giveUp(UnknownOutcomes unknown, UnknownOutcomes.Cause cause, String why) {
        for (var write : callers)
            giveUp(write, unknown, cause, why);
    }

    private static void giveUp(PendingWrite write, UnknownOutcomes unknown,
            UnknownOutcomes.Cause cause, String why) {
        var fallback = write.fallback;
        if (fallback == null)
            unknown.answer(write, cause, why);
        else if (fallback instanceof Outcome.Unknown)
            unknown.answer(write, UnknownOutcomes.Cause.LARGE_REPLY, REPLY_IS_LOST);
        else
            write.answer(fallback);
    }
}
