package org.bellwether.node.requests;

import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.api.PatientCaller;
import org.bellwether.api.ReadCaller;
import org.jspecify.annotations.Nullable;

/// A caller that waits for an outcome. Only the first answer counts.
public class PendingCall {
    /// Moves while a read waits for the memory of its caller, and by [#postpone].
    public long deadlineNanos;
    private long postponedNanos;
    private @Nullable Consumer<? super Outcome> reply;

    public PendingCall(long deadlineNanos, Consumer<? super Outcome> reply) {
        this.deadlineNanos = deadlineNanos;
        this.reply = reply;
    }

    /// Takes over the caller of another call, which then counts as answered.
    PendingCall(PendingCall other) {
        this.deadlineNanos = other.deadlineNanos;
        this.postponedNanos = other.postponedNanos;
        this.reply = other.takeReply();
    }

    public final void answer(Outcome outcome) {
        var waiting = takeReply();
        if (waiting == null) return;
        waiting.accept(outcome);
        answered();
    }

    private @Nullable Consumer<? super Outcome> takeReply() {
        var waiting = reply;
        reply = null;
        return waiting;
    }

    /// Called once, when the caller has received the outcome, or moves to the next attempt.
    public void answered() {}

    public final boolean isAnswered() {
        return reply == null;
    }

    public static boolean areAnswered(List<? extends PendingCall> calls) {
        for (var call : calls) {
            if (!call.isAnswered()) return false;
        }
        return true;
    }

    /// See [PatientCaller#isCancelled].
    public final boolean isCancelled(boolean isRepeat) {
        return reply instanceof PatientCaller caller && caller.isCancelled(isRepeat);
    }

    public final boolean isOverdue(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    /// Returns by how many nanoseconds [#postpone] can still move the deadline.
    public final long graceNanos() {
        return reply == null ? 0 : Math.max(0, PatientCaller.patienceOf(reply) - postponedNanos);
    }

    /// Called when the caller's turn has come. Under overload, its grace period is nearly used up
    /// by then, and every write would time out shortly before its end.
    ///
    /// @param extraMillis beyond the grace period that the caller had at first; only for a
    ///                    [PatientCaller]
    public final void renewGracePeriod(long extraMillis) {
        if (reply != null && PatientCaller.patienceOf(reply) > 0)
            postponedNanos = -extraMillis * 1_000_000;
    }

    /// Moves the deadlines of those calls that have a [PatientCaller].
    public static void postpone(Iterable<? extends PendingCall> calls, long nanos) {
        for (PendingCall call : calls) {
            long more = Math.min(nanos, call.graceNanos());
            call.deadlineNanos += more;
            call.postponedNanos += more;
        }
    }

    /// Returns the caller if it gives details about its read.
    public final @Nullable ReadCaller readCaller() {
        return reply instanceof ReadCaller caller ? caller : null;
    }

    /// Answers those calls whose deadline has passed. They stay in the collection, which must not change meanwhile.
    public static void expire(Iterable<? extends PendingCall> calls, long nowNanos,
            Outcome outcome) {
        for (var call : calls) {
            if (call.isOverdue(nowNanos)) call.answer(outcome);
        }
    }

    /// Answers all calls. The collection must not change meanwhile, although a caller may send its next request at
    /// once.
    public static void answerAll(Iterable<? extends PendingCall> calls, Outcome outcome) {
        for (var call : calls)
            call.answer(outcome);
    }
}
