package org.bellwether.client;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.bellwether.api.Ack;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Command;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.jspecify.annotations.Nullable;

/// A write, which runs exactly once as a [NumberedWrite].
///
/// After an attempt with an unknown outcome, the write is *in doubt*. It keeps its number, and the
/// next attempts only settle that. If it has not run, it starts again with a new number. So no two
/// attempts with the command can both take effect, and a refusal is final.
///
/// An attempt that is said to have had no effect is repeated under its number. A proxy, or Java's HTTP
/// client with `enableAllMethodRetry`, may have sent it twice, and reports only the second failure.
///
/// A command that can be repeated as it is, such as the renewal of a lease, has no number.
final class OpenWrite extends OpenCall {
    private static final Outcome OTHER_CLUSTER = new Outcome.Unknown(
            "the cluster was restored or recovered before the write had its outcome");
    private static final Outcome FORGOTTEN = new Outcome.Unknown(
            "the cluster no longer remembers the write, because its clock has moved on");
    private static final Outcome CLOCK_MOVED = new Outcome.Overloaded(Outcome.Busy.NOT_READY,
            "the node does not know the cluster's time");

    final Ack ack;
    final boolean needsNumber;
    private final WriteSlots slots;
    private RemoteCall.@Nullable Numbering numbering;
    /// The cluster that has got the command last.
    private @Nullable ClusterId sentTo;
    private boolean isInFlight;
    private boolean isInDoubt;

    OpenWrite(Command command, Ack ack, Duration timeout, WriteSlots slots, ReadFloor floor) {
        super(CommandCodec.encode(command), timeout, floor);
        this.ack = ack;
        this.needsNumber = NumberedWrite.mayContain(command);
        this.slots = slots;
    }

    @Override
    @Nullable
    RemoteCall attempt(KnownNodes.Target target, int timeoutMillis) {
        if (isInDoubt && !target.cluster().equals(sentTo)) {
            answer(OTHER_CLUSTER);
            return null;
        }
        isInFlight = true;
        if (isSettling())
            return new RemoteCall.OfWrite(ByteBuffer.allocate(0), timeoutMillis, Ack.QUORUM,
                    numbering);
        sentTo = target.cluster();
        if (needsNumber && numbering == null) numbering = slots.take(target.elapsedMillis());
        return new RemoteCall.OfWrite(encoded(), timeoutMillis, ack, numbering);
    }

    private boolean isSettling() {
        return isInDoubt && needsNumber;
    }

    @Override
    Next onOutcome(Outcome outcome) {
        isInFlight = false;
        if (outcome instanceof Outcome.Unknown) {
            isInDoubt = true;
            // Together, such writes would run again and again, and only two would be answered each time.
            needsOwnRequest |= outcome.equals(RemoteReply.LEFT_OUT);
            noteFailure(outcome);
            return Next.ATTEMPT_AT_ONCE;
        }
        if (isSettling()) return onSettled(outcome);
        boolean isLate = outcome.equals(NumberedWrite.FORGOTTEN);
        if (!isLate && !outcome.isSafeToRetry()) return answer(outcome);
        if (isLate) releaseSlot();
        noteFailure(isLate ? CLOCK_MOVED : outcome);
        return Next.ATTEMPT_AFTER_PAUSE;
    }

    /// The cluster stores only outcomes that are applied, so a refusal concerns the question itself.
    private Next onSettled(Outcome outcome) {
        if (outcome instanceof Outcome.Applied(var result, var at)) {
            return answer(ack == Ack.ALL
                    ? new Outcome.Applied(new Result.Replicated(result, false), at)
                    : outcome);
        }
        if (outcome.equals(NumberedWrite.FORGOTTEN)) return answer(FORGOTTEN);
        if (!outcome.equals(NumberedWrite.NOT_RUN)) {
            noteFailure(outcome);
            return Next.ATTEMPT_AFTER_PAUSE;
        }
        isInDoubt = false;
        releaseSlot();
        return Next.ATTEMPT_AT_ONCE;
    }

    @Override
    void giveUp(Outcome why) {
        if (!isInFlight && !isInDoubt) {
            answer(why);
        } else {
            answer(new Outcome.Unknown(why instanceof Outcome.Overloaded(var _, var what)
                    ? what
                    : "the cluster did not tell the outcome in time: " + why));
        }
    }

    /// The slot's next write has a higher number, and so ends an attempt that is still on its way.
    @Override
    Next answer(Outcome outcome) {
        releaseSlot();
        return super.answer(outcome);
    }

    private void releaseSlot() {
        if (numbering != null) slots.release(numbering);
        numbering = null;
    }
}
