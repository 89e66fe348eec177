package org.bellwether.node.writes;

import java.util.ArrayList;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Sequence;
import org.bellwether.api.StoreRequest;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.transport.PeerCodec;
import org.jspecify.annotations.Nullable;

/// Performs the steps of a [Sequence] in the leader's open entry (ADR 35). It handles only the easy
/// case: a step that is slow or large, or lacks space, is taken back and *declined*. Its node then
/// sends it by itself.
final class SequenceExecutor {
    private static final long TURN_NANOS = Limits.TURN_CALL_TIME.toNanos();

    private final WriteParts parts;
    private final AppendedWrites appended;
    private final SpaceCheck space;
    private final int outcomeBytesMax;

    /// @param outcomeBytesMax the size that fits into a receipt
    SequenceExecutor(WriteParts parts, AppendedWrites appended, SpaceCheck space,
            int outcomeBytesMax) {
        this.parts = parts;
        this.appended = appended;
        this.space = space;
        this.outcomeBytesMax = outcomeBytesMax;
    }

    /// Performs steps until one is declined, or until the turn, the entry or the reply is full.
    Result.Performed perform(OpenEntry entry, PendingWrite write, Sequence sequence) {
        if (!space.hasRoom()) return Result.Performed.NOTHING;
        var outcomes = new ArrayList<Outcome>(sequence.steps().size());
        long began = parts.loop().nanoTime();
        long bytesBefore = entry.bytes();
        long roomBytes = Math.min(sequence.replyBytesMax(), outcomeBytesMax);
        boolean declinesNext = false;
        for (var step : sequence.steps()) {
            var outcome = attempt(entry, write, step);
            long bytes = outcome == null ? 0 : PeerCodec.bytesOf(outcome);
            if (outcome == null || bytes > roomBytes) {
                entry.takeBack();
                declinesNext = outcome == null || outcomes.isEmpty() || bytes > outcomeBytesMax;
                break;
            }
            if (step instanceof Command && outcome instanceof Outcome.Applied)
                parts.queues().onWrite(entry);
            outcomes.add(outcome);
            roomBytes -= bytes;
            if (entry.isFull() || parts.loop().nanoTime() - began >= TURN_NANOS) break;
        }
        return new Result.Performed(outcomes, declinesNext, entry.bytes() > bytesBefore);
    }

    /// Returns null to decline the step.
    private @Nullable Outcome attempt(OpenEntry entry, PendingWrite write, StoreRequest step) {
        Outcome outcome;
        try {
            outcome = step instanceof Read.Plain read
                    ? entry.read(read)
                    : entry.perform((Command) step, parts.context().scriptRunner());
        } catch (TurnOverException tooSlow) {
            return null;
        }
        boolean isLarge = entry.needsPieces() || outcome instanceof Outcome.Overloaded
                || outcome instanceof Outcome.Refused(Refusal.OverLimit _);
        boolean lacksSpace = space.isTight(entry, appended.work())
                || space.refusal(entry, write, true, 0) != null;
        return isLarge || lacksSpace ? null : outcome;
    }
}
