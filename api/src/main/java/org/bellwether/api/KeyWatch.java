package org.bellwether.api;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the changes of a range or a feed to a listener, in their order, each once. It goes on through
/// changes of the leader. The next changes are read when the listener has returned.
///
/// The events of a range lack values above [Limits#ITEM_BYTES_MAX]; see [Item#hasValue]. Those of a
/// feed have whole new values.
public final class KeyWatch implements AutoCloseable {
    static final Duration WAIT = Duration.ofSeconds(5);
    static final Duration RETRY = Duration.ofMillis(100);

    private final Source source;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile HistoryPosition position;

    interface Source {
        /// Passes on the changes after the watch's position, and moves that.
        void readNext(KeyWatch watch) throws InterruptedException;
    }

    record OfRange(KeyValueClient client, KeyRange range,
            Consumer<? super WatchEvent> listener) implements Source {
        @Override
        public void readNext(KeyWatch watch) throws InterruptedException {
            var outcome = watch.read(client, new ChangesRead(range, watch.position));
            if (outcome == null) return;
            var changes = (Result.Changes) outcome.orThrow().result();
            for (var event : changes.events()) {
                if (watch.hasEnded()) return;
                listener.accept(event);
                watch.moveTo(event.position());
            }
            watch.moveTo(changes.through());
        }
    }

    private KeyWatch(Source source, HistoryPosition after) {
        this.source = source;
        this.position = after;
    }

    static KeyWatch start(Source source, HistoryPosition after) {
        var watch = new KeyWatch(source, after);
        watch.start();
        return watch;
    }

    private void start() {
        Thread.ofVirtual().name("watch").start(() -> {
            try {
                while (!ended.isDone())
                    source.readNext(this);
            } catch (CompletionException failed) {
                ended.completeExceptionally(Objects.requireNonNullElse(failed.getCause(), failed));
            } catch (InterruptedException | RuntimeException | Error failed) {
                ended.completeExceptionally(failed);
            }
        });
    }

    /// Returns null if the read must be repeated, or this watch has ended meanwhile.
    @Nullable
    Outcome read(KeyValueClient client, Read read) throws InterruptedException {
        var outcome = client.read(read, Consistency.LOCAL, WAIT).join();
        // A node that lags may lack a feed, a setting or a permission, because these take no revision.
        if (outcome instanceof Outcome.Refused)
            outcome = client.read(read, Consistency.LINEARIZABLE, WAIT).join();
        if (!outcome.isSafeToRetry()) return hasEnded() ? null : outcome;
        Thread.sleep(RETRY);
        return null;
    }

    void moveTo(HistoryPosition next) {
        position = next;
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /// Returns the place up to which the listener has all changes. Another watch can go on from there.
    public HistoryPosition position() {
        return position;
    }

    /// Returns a future that completes when this watch is closed. It fails if the listener throws, the
    /// node closes, or the history of a range has lost changes: then with an [OutcomeException] for
    /// [Refusal.Compacted]. If its feed is deleted, the refusal is [Refusal.NoFeed].
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /// Ends the watch. The listener may still be running.
    @Override
    public void close() {
        ended.complete(null);
    }
}
