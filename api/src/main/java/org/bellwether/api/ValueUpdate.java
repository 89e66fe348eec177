package org.bellwether.api;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One call of [KeyValueClient#update].
final class ValueUpdate {
    private final KeyValueClient client;
    private final Bytes key;
    private final Function<Optional<Versioned>, Bytes> change;
    private final CompletableFuture<Revision> done = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();

    ValueUpdate(KeyValueClient client, Bytes key, Function<Optional<Versioned>, Bytes> change) {
        this.client = client;
        this.key = key;
        this.change = Objects.requireNonNull(change, "change");
    }

    CompletableFuture<Revision> start() {
        read(client.consistency());
        return done;
    }

    private void read(Consistency consistency) {
        var _ = client.with(consistency, client.timeout()).get(key)
                .whenComplete((current, failure) -> {
                    if (failure == null) {
                        attempt(current.orElse(null));
                    } else {
                        done.completeExceptionally(failure);
                    }
                });
    }

    /// Each write gets the whole timeout, because a short rest of it would end as unknown.
    ///
    /// @param current the value that the write replaces; null if the key must be absent
    private void attempt(@Nullable Versioned current) {
        try {
            var value = change.apply(Optional.ofNullable(current));
            var condition = current == null
                    ? Condition.ABSENT
                    : new Condition.At(current.modified());
            var _ = client.write(new Command.Put(key, value, condition, Expiry.KEEP, false),
                    Ack.QUORUM, client.timeout()).whenComplete(this::written);
        } catch (RuntimeException | Error failure) {
            done.completeExceptionally(failure);
        }
    }

    private void written(@Nullable Outcome outcome, @Nullable Throwable failure) {
        if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed(var now, var at))
                && mayRetry()) {
            // The refusal leaves a large value out.
            if (now != null && now.value().isEmpty()) {
                read(new Consistency.AtLeast(at));
            } else {
                attempt(now);
            }
        } else if (outcome instanceof Outcome.Applied applied) {
            done.complete(applied.at());
        } else {
            done.completeExceptionally(outcome == null
                    ? Objects.requireNonNull(failure)
                    : new OutcomeException(outcome));
        }
    }

    private boolean mayRetry() {
        return !done.isDone()
                && Duration.ofNanos(System.nanoTime() - startNanos).compareTo(client.timeout()) < 0;
    }
}
