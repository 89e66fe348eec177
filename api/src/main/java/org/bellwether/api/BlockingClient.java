package org.bellwether.api;

import static org.bellwether.api.BlockingCalls.await;
import static org.bellwether.api.BlockingCalls.awaitWrite;
import static org.bellwether.api.StrictUtf8.encode;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The everyday calls of a [KeyValueClient], which take text and wait for their results.
///
/// ```java
/// var store = client.blocking();
/// store.put("greeting", "hello");
/// String greeting = store.get("greeting").orElse("none");
/// ```
///
/// *Threads.* Any number of threads may share it. A virtual thread that waits frees its carrier.
///
/// *Text.* Keys and values are stored as UTF-8. A text with an unpaired surrogate is an
/// [IllegalArgumentException], and reading other bytes as text is an [IllegalStateException].
///
/// *Failures.* A request that is not applied throws an [OutcomeException]. Each request has the
/// client's [KeyValueClient#timeout], and reads have its [KeyValueClient#consistency].
///
/// *Interrupts.* An interrupt ends the wait, and the thread stays interrupted. If a write was on its
/// way, the call throws an [OutcomeException] with [Outcome.Unknown]. Otherwise it throws a
/// [CancellationException], and has changed no value.
public final class BlockingClient {
    private final KeyValueClient client;
    private final BlockingCalls calls;
    private final RetryQueue retries = new RetryQueue();

    BlockingClient(KeyValueClient client) {
        this.client = client;
        this.calls = new BlockingCalls(client);
    }

    /// Returns the value of a key; empty if the key is absent. A collection is refused with
    /// [Refusal#WRONG_TYPE].
    public Optional<String> get(String key) {
        var name = encode(key);
        return await(() -> client.get(name))
                .map(found -> StrictUtf8.decodeValue(name, found.value()));
    }

    /// Sets the value of a key. The key does not expire, even if it had an expiry time.
    ///
    /// @return the key's new revision
    public Revision put(String key, String value) {
        return awaitWrite(() -> client.put(encode(key), encode(value)));
    }

    /// Sets the value of a key that expires.
    ///
    /// @param ttl its time to live, which must be positive
    /// @return the key's new revision
    public Revision put(String key, String value, Duration ttl) {
        return calls.write(new Command.Put(encode(key), encode(value), expiryAfter(ttl))).orThrow()
                .at();
    }

    /// Creates a key, unless it exists.
    ///
    /// @return whether this call has created it
    public boolean putIfAbsent(String key, String value) {
        return putIf(Condition.VACANT, key, value, Expiry.NEVER);
    }

    /// Creates a key that expires, unless it exists.
    ///
    /// @param ttl its time to live, which must be positive
    /// @return whether this call has created it
    public boolean putIfAbsent(String key, String value, Duration ttl) {
        return putIf(Condition.VACANT, key, value, expiryAfter(ttl));
    }

    /// Replaces the value of a key if it is the expected one. The key keeps its expiry time.
    ///
    /// @return false if the key is absent or has another value
    public boolean compareAndSet(String key, String expected, String value) {
        return putIf(new Condition.ValueIs(encode(expected)), key, value, Expiry.KEEP);
    }

    private boolean putIf(Condition condition, String key, String value, Expiry expiry) {
        var outcome = calls
                .write(new Command.Put(encode(key), encode(value), condition, expiry, false));
        if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) return false;
        outcome.orThrow();
        return true;
    }

    /// A time to live of zero would delete the key, whereas the caller may mean "for ever".
    static Expiry expiryAfter(Duration ttl) {
        if (!ttl.isPositive())
            throw new IllegalArgumentException("a time to live must be positive, not " + ttl);
        return Expiry.after(ttl);
    }

    /// Deletes a key.
    ///
    /// @return whether the key existed
    public boolean delete(String key) {
        return awaitWrite(() -> client.delete(encode(key)));
    }

    /// Adds to a number that is stored as decimal digits. An absent key counts as 0.
    ///
    /// @return the sum
    public long add(String key, long number) {
        return awaitWrite(() -> client.add(encode(key), number));
    }

    /// Computes a new value from the current one, as a [transaction][#transact] on one key. The key
    /// keeps its expiry time.
    ///
    /// @param change gets the current value, or an empty `Optional` if the key is absent. It runs on
    ///               the caller's thread, possibly several times. If it throws, nothing is written
    /// @return the value that was written
    public String update(String key, Function<Optional<String>, String> change) {
        return transact(keys -> {
            var value = change.apply(keys.get(key));
            keys.put(encode(key), encode(value), Expiry.KEEP);
            return value;
        });
    }

    /// Runs a function that reads and writes several keys, as if nothing else ran meanwhile. All its
    /// writes are applied at one revision when it returns, and none if it throws.
    ///
    /// ```java
    /// long left = store.transact(keys -> {
    ///     long stock = Long.parseLong(keys.get("stock/tea").orElse("0"));
    ///     if (stock == 0) throw new IllegalStateException("sold out");
    ///     keys.put("stock/tea", Long.toString(stock - 1));
    ///     keys.put("order/17", "tea");
    ///     return stock - 1;
    /// });
    /// ```
    ///
    /// If another write changes a key that the function has read, the function runs again, so it
    /// should have no other effects. A conflict after the client's timeout ends the call. Threads that
    /// share this object take turns after a conflict, and others pause for a random time.
    ///
    /// A function that only reads takes no revision, and its result is as recent as the client's
    /// consistency demands.
    ///
    /// @param function runs on the caller's thread; its exceptions pass to the caller
    /// @return the result of the attempt that has succeeded
    /// @throws OutcomeException with [Refusal.ConditionFailed] if each attempt had a conflict. Nothing
    ///                          was written, unless the outcome is [Outcome.Unknown]
    public <T extends @Nullable Object> T transact(Function<KeyTransaction, T> function) {
        return new TransactionRetries(calls, retries).run(function);
    }

    /// Lists the keys with a prefix; see [#list(KeyRange)].
    public ItemListing list(String prefix) {
        return list(KeyRange.withPrefix(encode(prefix)));
    }

    /// Lists the strings of a range as they were at one revision. This call reads the first page.
    ///
    /// Further pages need the cluster's history if anything was written meanwhile. The iteration
    /// throws an [OutcomeException] with [Refusal.Compacted] if the history is off or no longer has
    /// that revision, or if a value above [Limits#ITEM_BYTES_MAX] changes before it is reached.
    public ItemListing list(KeyRange range) {
        return new ItemListing(calls, range, true);
    }

    /// Scans the keys with a prefix; see [#scan(KeyRange)].
    public ItemListing scan(String prefix) {
        return scan(KeyRange.withPrefix(encode(prefix)));
    }

    /// Like [#list(KeyRange)], but each page continues after the last key with newer data. So it needs
    /// no history, and may take any time. It returns each key once that exists all that time, and may
    /// or may not return a key that is created or deleted meanwhile.
    public ItemListing scan(KeyRange range) {
        return new ItemListing(calls, range, false);
    }

    /// Passes each later change of the keys with a prefix to a listener, on a thread of the watch.
    ///
    /// @return the watch, which the caller closes
    public KeyWatch watch(String prefix, Consumer<? super WatchEvent> listener) {
        return watch(prefix, null, listener);
    }

    /// Like [#watch(String, Consumer)], from an earlier place.
    ///
    /// @param after the [position][KeyWatch#position] of another watch, or that after the
    ///              [revision][ItemListing#revision] of a listing; null for the present
    /// @return the watch, which the caller closes
    public KeyWatch watch(String prefix, @Nullable HistoryPosition after,
            Consumer<? super WatchEvent> listener) {
        return await(() -> client.watch(KeyRange.withPrefix(encode(prefix)), after, listener));
    }

    /// Loads the keys with a prefix into memory, and keeps them up to date. It needs the cluster's
    /// history; if the settings forbid that, the refusal is a [Refusal.Conflict].
    ///
    /// @return the loaded mirror, which the caller closes
    public KeyMirror mirror(String prefix) {
        return mirror(prefix, _ -> {});
    }

    /// Like [#mirror(String)], with a listener.
    ///
    /// @param listener gets the first [snapshot][KeyMirror#snapshot] before this method returns, and
    ///                 each changed one on a thread of the mirror, which waits for it. One snapshot can
    ///                 cover several revisions. An exception goes to the thread's handler for uncaught
    ///                 exceptions, and the mirror continues
    /// @return the loaded mirror, which the caller closes
    public KeyMirror mirror(String prefix, Consumer<? super SortedMap<String, String>> listener) {
        return new KeyMirror(new MirrorUpdater(client, KeyRange.withPrefix(encode(prefix)),
                Objects.requireNonNull(listener, "listener")));
    }

    /// Waits without a timeout until this process holds a lock.
    ///
    /// @param ttl after so long without a renewal, the lock is free for others
    /// @return the lock, which renews itself until the caller closes it
    public HeldLock lock(String name, Duration ttl) {
        return await(() -> client.lock(encode(name), ttl));
    }

    /// Like [#lock], for a leader. Others [#get] the key `name` to learn which process leads.
    ///
    /// @param value about this process, such as its address
    /// @return the leadership, which the caller closes to resign
    public HeldLock elect(String name, String value, Duration ttl) {
        return await(() -> client.elect(encode(name), encode(value), ttl));
    }

    /// Creates a [Feed] of the keys with these prefixes.
    ///
    /// @return false if the feed exists already with the same prefixes; it then stays as it is
    public boolean createFeed(String name, String... prefixes) {
        var encoded = Stream.of(prefixes).map(StrictUtf8::encode).toList();
        return awaitWrite(() -> client.createFeed(name, encoded));
    }

    /// Deletes a feed with its backlog.
    ///
    /// @return whether it existed
    public boolean deleteFeed(String name) {
        return awaitWrite(() -> client.deleteFeed(name));
    }

    /// Returns the state of all feeds, in the order of their names.
    public List<Feed> feeds() {
        return await(client::feeds);
    }

    /// Passes the changes of a feed to a listener, on a thread of the watch. It begins after the last
    /// change that was acknowledged.
    ///
    /// @return the watch, which the caller closes
    public KeyWatch consume(String name, FeedListener listener) {
        return await(() -> client.consume(name, listener));
    }
}
