package org.bellwether.api;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// Passes the changes of a range to a listener, in their order, each once. It goes on through changes
/// of the leader. The next changes are read when the listener has returned.
public final class KeyWatch implements AutoCloseable {
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final long RETRY_MILLIS = 100;

    private final KeyValueClient client;
    private final KeyRange range;
    private final Consumer<? super WatchEvent> listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile HistoryPosition position;

    KeyWatch(KeyValueClient client, KeyRange range, HistoryPosition after,
            Consumer<? super WatchEvent> listener) {
        this.client = client;
        this.range = range;
        this.position = after;
        this.listener = listener;
    }

    void start() {
        Thread.ofVirtual().name("watch").start(() -> {
            try {
                while (!ended.isDone())
                    readNext();
            } catch (CompletionException failed) {
                ended.completeExceptionally(Objects.requireNonNullElse(failed.getCause(), failed));
            } catch (InterruptedException | RuntimeException | Error failed) {
                ended.completeExceptionally(failed);
            }
        });
    }

    private void readNext() throws InterruptedException {
        var outcome = client.read(new ChangesRead(range, position), Consistency.LOCAL, WAIT).join();
        if (outcome.isSafeToRetry()) {
            Thread.sleep(RETRY_MILLIS);
            return;
        }
        var changes = (Result.Changes) outcome.orThrow().result();
        for (var event : changes.events()) {
            if (ended.isDone()) return;
            listener.accept(event);
            position = event.position();
        }
        position = changes.through();
    }

    /// Returns the place up to which the listener has all changes. Another watch can go on from there.
    public HistoryPosition position() {
        return position;
    }

    /// Returns a future that completes when this watch is closed. It fails if the listener throws, the
    /// node closes, or the history has lost changes: then with an [OutcomeException] for
    /// [Refusal.Compacted].
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /// Ends the watch. The listener may still be running.
    @Override
    public void close() {
        ended.complete(null);
    }
}
