package org.bellwether.client;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteRequest;
import org.jspecify.annotations.Nullable;

/// A read or a write from the application's call to its outcome, through all attempts. Its lane's
/// lock guards it.
abstract sealed class OpenCall permits OpenRead, OpenWrite {
    private static final Duration TIMEOUT_MAX = Duration
            .ofMillis(Limits.DEFAULT.timeoutMillisMax());
    private static final int BYTES_MAX = RemoteRequest.BYTES_MAX;

    final CompletableFuture<Outcome> future = new CompletableFuture<>();
    final long deadlineNanos;
    /// How often the client has taken the call away from a node that seemed to hang.
    int moves;
    /// Whether its outcome is too large to share a reply.
    boolean needsOwnRequest;
    /// The reason of the last attempt that has failed.
    @Nullable
    Outcome lastFailure;

    private final byte[] encoded;
    private final ReadFloor floor;
    private boolean isAnswered;

    /// The step after an attempt.
    enum Next {
        /// The application has its outcome.
        NOTHING, ATTEMPT_AT_ONCE, ATTEMPT_AFTER_PAUSE
    }

    OpenCall(byte[] encoded, Duration timeout, ReadFloor floor) {
        this.encoded = encoded;
        this.floor = floor;
        var limited = timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout : TIMEOUT_MAX;
        this.deadlineNanos = System.nanoTime() + (limited.isPositive() ? limited.toNanos() : 0);
    }

    /// Returns null if a request can hold a call of this size.
    static @Nullable Outcome refusalOf(long bytes) {
        return bytes <= BYTES_MAX
                ? null
                : new Outcome.Refused(new Refusal.OverLimit("call", bytes, BYTES_MAX, "bytes"));
    }

    /// Returns the size of the call in a request, at most.
    final int bytes() {
        return encoded.length + RemoteRequest.OVERHEAD_BYTES;
    }

    final ByteBuffer encoded() {
        return ByteBuffer.wrap(encoded);
    }

    /// Begins an attempt.
    ///
    /// @return null if the call has got its outcome instead
    abstract @Nullable RemoteCall attempt(KnownNodes.Target target, int timeoutMillis);

    /// Ends an attempt. One without a reply ends as [Outcome.Overloaded] if the node certainly has not
    /// performed it, and otherwise as [Outcome.Unknown].
    abstract Next onOutcome(Outcome outcome);

    /// Ends the call without a further attempt.
    ///
    /// @param why has no effect, and says why there was no success
    abstract void giveUp(Outcome why);

    final boolean isAnswered() {
        return isAnswered;
    }

    /// Each future gets a thread, because its callbacks may block.
    Next answer(Outcome outcome) {
        isAnswered = true;
        floor.raiseTo(outcome);
        Thread.startVirtualThread(() -> future.complete(outcome));
        return Next.NOTHING;
    }

    /// Notes the reason of a failed attempt, as an outcome without effect.
    final void noteFailure(Outcome outcome) {
        lastFailure = outcome instanceof Outcome.Unknown(var why)
                ? new Outcome.Overloaded(Outcome.Busy.NO_LEADER, why)
                : outcome;
    }
}
