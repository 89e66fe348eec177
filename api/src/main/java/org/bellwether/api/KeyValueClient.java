package org.bellwether.api;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and writes a replicated store, from any thread. Its methods take bytes and return futures;
/// most applications use [#blocking] instead.
///
/// *Outcomes.* The futures of [#write] and [#read] complete with an [Outcome]: what the cluster decided, which may be a
/// refusal. They fail only if the caller made a mistake or the node behind this client is closed. The futures of the
/// short forms, such as [#get], also fail if the request was not applied, with an [OutcomeException].
///
/// *Timeouts.* A timeout of more than 60 s counts as 60 s. To cancel a future does not stop the request.
///
/// *Threads.* The documentation of each client says which threads run the callbacks of its futures.
///
/// Later versions may add methods, but only `default` methods.
public interface KeyValueClient {
    /// Applies a command on all nodes.
    ///
    /// @param ack     which disks must have the write before the future completes
    /// @param timeout after this time the outcome is [Outcome.Unknown] if the command may have been applied, or may still
    ///                be; otherwise [Outcome.Overloaded]
    /// @return the outcome
    CompletableFuture<Outcome> write(Command command, Ack ack, Duration timeout);

    /// Reads the stored data. The outcome is never [Outcome.Unknown].
    ///
    /// @param consistency how recent the data must be
    /// @param timeout     after this time the outcome is [Outcome.Overloaded]
    /// @return the outcome
    CompletableFuture<Outcome> read(Read read, Consistency consistency, Duration timeout);

    /// Returns the consistency with which the short forms read; by default [Consistency#LINEARIZABLE].
    default Consistency consistency() {
        return Consistency.LINEARIZABLE;
    }

    /// Returns the timeout for each request of a short form; by default 5 s.
    default Duration timeout() {
        return Duration.ofSeconds(5);
    }

    /// Returns a client of the same store with another [#consistency] and [#timeout].
    ///
    /// @param consistency for reads
    /// @param timeout     for each request of a short form
    /// @return the new client; this one stays as it is
    default KeyValueClient with(Consistency consistency, Duration timeout) {
        return new ConfiguredClient(this, consistency, timeout);
    }

    /// Returns the everyday calls in a form that takes text and blocks, with listings, transactions
    /// and mirrors. They use this client's [#consistency] and [#timeout]. Keep the result, and share
    /// it between threads, so that their transactions can take turns on hot keys.
    default BlockingClient blocking() {
        return new BlockingClient(this);
    }

    /// Reads the value of a key.
    ///
    /// @return the value and its revisions; empty if the key is absent
    default CompletableFuture<Optional<Versioned>> get(Bytes key) {
        return map(read(new Read.Get(key), consistency(), timeout()),
                applied -> applied.result() instanceof Result.Found(var value)
                        ? Optional.of(value)
                        : Optional.empty());
    }

    /// Sets the value of a key. The key does not expire, even if it had an expiry time.
    ///
    /// @return the key's new revision
    default CompletableFuture<Revision> put(Bytes key, Bytes value) {
        return map(write(new Command.Put(key, value)), Outcome.Applied::at);
    }

    /// Deletes a key.
    ///
    /// @return whether the key existed
    default CompletableFuture<Boolean> delete(Bytes key) {
        return map(write(new Command.Delete(key)),
                applied -> ((Result.Deleted) applied.result()).existed());
    }

    /// Adds to a number that is stored as decimal digits. An absent key counts as 0.
    ///
    /// @return the sum
    default CompletableFuture<Long> add(Bytes key, long number) {
        return map(write(new Command.Edit(key, new Amendment.Add(number))),
                applied -> ((Result.Amount) applied.result()).value());
    }

    /// Computes a new value from the current one, and writes it if the key has not changed in the meantime. Otherwise it
    /// tries again with the new current value, unless the timeout has passed. The key keeps its expiry time.
    ///
    /// @param change called with the current value, or with an empty `Optional` if the key is absent; possibly several
    ///               times, on a thread that runs callbacks. If it throws, nothing is written
    /// @return the key's new revision
    default CompletableFuture<Revision> update(Bytes key,
            Function<Optional<Versioned>, Bytes> change) {
        return new ValueUpdate(this, key, change).start();
    }

    /// Passes each later change of a range to a listener, on a thread of the watch.
    ///
    /// @param after the place in the history behind which it begins; null for the present
    /// @return the watch, once it has begun
    default CompletableFuture<KeyWatch> watch(KeyRange range, @Nullable HistoryPosition after,
            Consumer<? super WatchEvent> listener) {
        Objects.requireNonNull(listener, "listener");
        return map(read(new ChangesRead(range, null), consistency(), timeout()),
                now -> KeyWatch.start(new KeyWatch.OfRange(this, range, listener),
                        after == null ? ((Result.Changes) now.result()).through() : after));
    }

    /// Creates a [Feed] with the default size limit; [FeedEdit.Create] takes another one.
    ///
    /// @return false if the feed exists already with the same prefixes; it then stays as it is
    default CompletableFuture<Boolean> createFeed(String name, List<Bytes> prefixes) {
        return map(write(new FeedEdit.Create(name, prefixes)),
                applied -> ((Result.Written) applied.result()).created());
    }

    /// Deletes a feed with its backlog.
    ///
    /// @return whether it existed
    default CompletableFuture<Boolean> deleteFeed(String name) {
        return map(write(new FeedEdit.Delete(name)),
                applied -> ((Result.Deleted) applied.result()).existed());
    }

    /// Returns the state of all feeds, in the order of their names.
    default CompletableFuture<List<Feed>> feeds() {
        return map(read(new FeedRead.Describe(null), consistency(), timeout()),
                applied -> ((Result.Feeds) applied.result()).feeds());
    }

    /// Passes the changes of a feed to a listener, on a thread of the watch. It begins after the last
    /// change that was acknowledged, on any node.
    ///
    /// @return the watch, once it has begun
    default CompletableFuture<KeyWatch> consume(String name, FeedListener listener) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(listener, "listener");
        // Acknowledgements take no revision, so only such a read is sure to see the last one.
        return map(read(new FeedRead.Describe(name), Consistency.LINEARIZABLE, timeout()),
                applied -> KeyWatch.start(new FeedConsumer(this, name, listener),
                        ((Result.Feeds) applied.result()).feeds().getFirst().position()));
    }

    /// Waits until this process holds a lock. To cancel the future ends the wait.
    ///
    /// @param ttl after so long without a renewal, the lock is free for others
    /// @return the lock, which the caller closes
    default CompletableFuture<HeldLock> lock(Bytes name, Duration ttl) {
        return elect(name, Bytes.EMPTY, ttl);
    }

    /// Like [#lock], for a leader. Others [#get] or [#watch] the key to learn who leads.
    ///
    /// @param value about this process, such as its address
    /// @return the leadership, which the caller closes to resign
    default CompletableFuture<HeldLock> elect(Bytes name, Bytes value, Duration ttl) {
        return new ClientLockSteps(this, name, value).acquire(ttl);
    }

    /// Returns the cluster's security settings, which a new node needs. They contain secrets.
    default CompletableFuture<SecurityRecord> security() {
        return CompletableFuture.completedFuture(SecurityRecord.NONE);
    }

    private CompletableFuture<Outcome> write(Command command) {
        return write(command, Ack.QUORUM, timeout());
    }

    /// Unlike `thenApply`, this does not wrap the exception in another one.
    private static <T> CompletableFuture<T> map(CompletableFuture<Outcome> reply,
            Function<Outcome.Applied, T> value) {
        var future = new CompletableFuture<T>();
        var _ = reply.whenComplete((outcome, failure) -> {
            if (failure != null) {
                future.completeExceptionally(failure);
            } else {
                try {
                    var result = value.apply(outcome.orThrow());
                    // After a cancellation, no caller could close the watch.
                    if (!future.complete(result) && result instanceof KeyWatch watch) watch.close();
                } catch (RuntimeException notApplied) {
                    future.completeExceptionally(notApplied);
                }
            }
        });
        return future;
    }
}
