package org.bellwether.api;

import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends requests and waits for them, with the exceptions that [BlockingClient] describes.
record BlockingCalls(KeyValueClient client) {
    Outcome read(Read read, Consistency consistency) {
        return await(() -> client.read(read, consistency, client.timeout()));
    }

    Outcome write(Command command) {
        return awaitWrite(() -> client.write(command, Ack.QUORUM, client.timeout()));
    }

    /// Reads a key again whose value a reply has left out.
    ///
    /// @param since the revision of that reply
    /// @return the key as it is now, with its whole value; null if it is no longer a string
    @Nullable
    Item fetch(Bytes key, Revision since) {
        var found = (Result.Range) read(new Read.Fetch(key, true), new Consistency.AtLeast(since))
                .orThrow().result();
        return found.items().stream().filter(Item::isString).findFirst().orElse(null);
    }

    /// Returns a string with its whole value; null if a reply has left that out, and the key has
    /// changed since. The history keeps no large values.
    ///
    /// @param since the revision of that reply
    @Nullable
    Item whole(Item item, Revision since) {
        if (item.hasValue()) return item;
        var now = fetch(item.key(), since);
        return now != null && now.value().modified().equals(item.value().modified()) ? now : null;
    }

    /// Waits for a call that has no lasting effect if its future is cancelled.
    static <T> T await(Supplier<CompletableFuture<T>> call) {
        return await(call, BlockingCalls::cancelled);
    }

    static <T> T awaitWrite(Supplier<CompletableFuture<T>> call) {
        return await(call,
                () -> new OutcomeException(new Outcome.Unknown("the thread was interrupted")));
    }

    private static <T> T await(Supplier<CompletableFuture<T>> call,
            Supplier<RuntimeException> onInterrupt) {
        if (Thread.currentThread().isInterrupted()) throw cancelled();
        var future = call.get();
        try {
            return future.get();
        } catch (ExecutionException failed) {
            throw rethrown(Objects.requireNonNullElse(failed.getCause(), failed));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            // A lock or a watch that has arrived meanwhile must reach the caller, which closes it.
            if (future.cancel(false) || future.isCompletedExceptionally()) throw onInterrupt.get();
            return future.resultNow();
        }
    }

    private static RuntimeException rethrown(Throwable failure) {
        return switch (failure) {
            // A new exception has the stack trace of the caller.
            case OutcomeException notApplied -> new OutcomeException(notApplied.outcome());
            case RuntimeException unchecked -> unchecked;
            case Error error -> throw error;
            default -> new CompletionException(failure);
        };
    }

    /// Returns the exception for an [InterruptedException], and interrupts the thread again.
    static CancellationException cancelledByInterrupt() {
        Thread.currentThread().interrupt();
        return cancelled();
    }

    private static CancellationException cancelled() {
        return new CancellationException("the thread was interrupted");
    }
}
