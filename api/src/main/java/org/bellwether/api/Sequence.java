package org.bellwether.api;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes that the leader performs in their order, and commits together. Unlike a
/// [Command.Transaction], each step stands by itself, and the leader may stop before any of them.
/// The result is [Result.Performed]. A sequence that is refused has performed no step. The leader
/// always stops before a blocking command of Redis that would have to wait.
///
/// A later write of the same caller can overtake a sequence, so wait for its outcome first,
/// or send another sequence that names it in `after`.
///
/// @param steps         each one that a sequence [may contain][#mayContain]
/// @param replyBytesMax the leader stops before the outcomes exceed this size
/// @param id            a random number by which another sequence can follow this one, or [#NO_ID]
/// @param after         the ID of an earlier sequence, or [#NO_ID]. No step runs unless the same
///                      leader has just performed all of that one, and it has changed something
public record Sequence(List<StoreRequest> steps, int replyBytesMax, long id,
        long after) implements Command {
    /// Names no sequence.
    public static final long NO_ID = 0;
    /// Limit for the number of steps.
    public static final int STEPS_MAX = 1_024;
    /// Limit for the size of all steps.
    public static final int BYTES_MAX = 512 * 1024;
    /// Limit for [#replyBytesMax].
    public static final int REPLY_BYTES_MAX = 1024 * 1024;

    public Sequence {
        steps = List.copyOf(steps);
        for (var step : steps) {
            if (!mayContain(step))
                throw new IllegalArgumentException(
                        "a sequence cannot contain a " + step.getClass().getSimpleName());
        }
        if (replyBytesMax < 0 || replyBytesMax > REPLY_BYTES_MAX)
            throw new IllegalArgumentException("replyBytesMax must be 0 to " + REPLY_BYTES_MAX);
    }

    /// Creates a sequence that follows no other, and that none can follow.
    public Sequence(List<StoreRequest> steps, int replyBytesMax) {
        this(steps, replyBytesMax, NO_ID, NO_ID);
    }

    /// Whether the request is a plain read or command, a transaction or a script.
    public static boolean mayContain(StoreRequest request) {
        return request instanceof Step || request instanceof Transaction
                || request instanceof Program;
    }

    @Override
    public List<Bytes> keys() {
        var keys = new ArrayList<Bytes>(steps.size());
        for (var step : steps)
            keys.addAll(step.keys());
        return keys;
    }

    @Override
    public long bytes() {
        long bytes = 0;
        for (var step : steps)
            bytes += step.bytes();
        return bytes;
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        if (steps.size() > STEPS_MAX)
            return new Refusal.OverLimit("sequence", steps.size(), STEPS_MAX, "steps");
        long bytes = bytes();
        return bytes > BYTES_MAX
                ? new Refusal.OverLimit("sequence", bytes, BYTES_MAX, "bytes")
                : Limits.firstRefusal(steps, step -> step.check(limits));
    }
}
