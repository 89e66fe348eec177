package org.bellwether.api;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Repeats the attempts of one [BlockingClient#transact].
///
/// After its first conflict, a transaction waits for its turn in the [RetryQueue]. Further conflicts
/// are mostly with other processes, and random pauses that grow keep those apart. But a thread that
/// has just committed starts its next transaction at once, and would beat the pausing ones again and
/// again. So a transaction that has lost for long stops pausing.
final class TransactionRetries {
    private static final long FIRST_PAUSE_NANOS = 2_000_000;
    private static final long PAUSE_NANOS_MAX = 128_000_000;
    private static final Duration PATIENCE_MAX = Duration.ofSeconds(1);

    private final BlockingCalls calls;
    private final RetryQueue queue;
    private final Duration timeout;
    private final Duration patience;
    private final long startNanos = System.nanoTime();
    private long pauseNanos = FIRST_PAUSE_NANOS;
    private RetryQueue.@Nullable Place place;

    TransactionRetries(BlockingCalls calls, RetryQueue queue) {
        this.calls = calls;
        this.queue = queue;
        this.timeout = calls.client().timeout();
        this.patience = Collections.min(List.of(PATIENCE_MAX, timeout.dividedBy(5)));
    }

    <T extends @Nullable Object> T run(Function<KeyTransaction, T> function) {
        try {
            var consistency = calls.client().consistency();
            while (true) {
                var attempt = new KeyTransaction(calls, consistency);
                try {
                    return attempt.run(function);
                } catch (KeyTransaction.ConflictException conflict) {
                    consistency = awaitRetry(attempt, conflict.at);
                } catch (OutcomeException failed) {
                    if (!attempt.mayRetryAfter(failed) || hasTaken(timeout)) throw failed;
                    pause();
                }
            }
        } finally {
            if (place != null) place.close();
        }
    }

    /// Returns the consistency for the next attempt.
    private Consistency awaitRetry(KeyTransaction lost, Revision conflictAt) {
        if (hasTaken(timeout)) {
            throw new OutcomeException(
                    new Outcome.Refused(new Refusal.ConditionFailed(null, conflictAt)),
                    "other writes kept changing the keys of the transaction until its timeout;"
                            + " nothing happened");
        }
        if (place == null) {
            place = queue.enter(lost.keysRead());
            place.awaitTurn(timeout.minus(taken()));
            // A replica may not have applied the commit of the predecessor yet.
            return Consistency.LINEARIZABLE;
        }
        if (!hasTaken(patience)) pause();
        // This needs no quorum, and is at least as recent as the first read of the call had to be.
        return new Consistency.AtLeast(conflictAt);
    }

    private Duration taken() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private boolean hasTaken(Duration time) {
        return taken().compareTo(time) >= 0;
    }

    private void pause() {
        try {
            Thread.sleep(Duration.ofNanos(ThreadLocalRandom.current().nextLong(pauseNanos)));
        } catch (InterruptedException interrupted) {
            throw BlockingCalls.cancelledByInterrupt();
        }
        pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
    }
}
