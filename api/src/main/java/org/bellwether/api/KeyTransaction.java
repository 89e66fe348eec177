package org.bellwether.api;

import static org.bellwether.api.StrictUtf8.encode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The keys as one attempt of [BlockingClient#transact] sees them. It is for one thread, and only
/// until the function returns.
///
/// Reads see the earlier writes of the attempt. All other values that they have returned existed
/// together at one moment, because each request also checks that the keys read so far are unchanged.
/// If one has changed, the read throws an exception that ends the attempt. After any failed request,
/// the attempt writes nothing, even if the function catches the exception.
///
/// Each key that is read for the first time takes a request, which grows with the number of keys. So
/// read at most some hundred keys one by one, and some thousand with [#list].
public final class KeyTransaction {
    private final BlockingCalls calls;
    /// They hold as long as everything that was read is unchanged.
    private final Set<Txn.Compare> unchanged = new LinkedHashSet<>();
    private final Map<Bytes, Optional<Bytes>> read = new HashMap<>();
    private final Map<Bytes, Optional<Bytes>> written = new HashMap<>();
    private final List<Txn.Op> writes = new ArrayList<>();
    private Consistency consistency;
    private @Nullable RuntimeException failure;
    private boolean hasEnded;

    /// Ends an attempt because a key has changed since it was read.
    static final class ConflictException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /// A revision that has the change.
        final transient Revision at;

        ConflictException(Revision at) {
            super("a key of the transaction has changed, so it runs again", null, false, false);
            this.at = at;
        }
    }

    /// @param consistency of the first read
    KeyTransaction(BlockingCalls calls, Consistency consistency) {
        this.calls = calls;
        this.consistency = consistency;
    }

    /// Returns the value of a key; empty if the key is absent. A collection is refused with
    /// [Refusal#WRONG_TYPE].
    public Optional<String> get(String key) {
        var name = encode(key);
        return get(name).map(value -> StrictUtf8.decodeValue(name, value));
    }

    /// Like [#get(String)], for any bytes.
    public Optional<Bytes> get(Bytes key) {
        requireRunning();
        if (written.containsKey(key)) return written.get(key);
        return read.containsKey(key) ? read.get(key) : request(() -> readKey(key));
    }

    /// Returns a copy of the strings with a prefix, by their whole keys. It is a conflict if another
    /// write creates, changes or deletes any key with this prefix. Values up to
    /// [Limits#ITEM_BYTES_MAX] come in one reply, which is refused above 8 MiB.
    public SortedMap<String, String> list(String prefix) {
        requireRunning();
        var range = KeyRange.withPrefix(encode(prefix));
        var keys = new HashSet<>(request(() -> readRange(range)));
        written.keySet().stream().filter(range::contains).forEach(keys::add);
        var found = new TreeMap<String, String>();
        for (var key : keys) {
            get(key).ifPresent(value -> found.put(StrictUtf8.decodeKey(key),
                    StrictUtf8.decodeValue(key, value)));
        }
        return found;
    }

    /// Sets the value of a key. The key does not expire, even if it had an expiry time.
    public void put(String key, String value) {
        put(encode(key), encode(value), Expiry.NEVER);
    }

    /// Sets the value of a key that expires.
    ///
    /// @param ttl its time to live from the commit on, which must be positive
    public void put(String key, String value, Duration ttl) {
        put(encode(key), encode(value), BlockingClient.expiryAfter(ttl));
    }

    /// Like [#put(String, String)], for any bytes and any expiry, such as [Expiry#KEEP].
    public void put(Bytes key, Bytes value, Expiry expiry) {
        requireRunning();
        written.put(key, Optional.of(value));
        writes.add(new Txn.Put(key, value, expiry, Traits.NONE, false));
    }

    /// Deletes a key of any type, if it exists.
    public void delete(String key) {
        delete(encode(key));
    }

    /// Like [#delete(String)], for any bytes.
    public void delete(Bytes key) {
        requireRunning();
        written.put(key, Optional.empty());
        writes.add(new Txn.Delete(KeyRange.of(key), false));
    }

    /// Runs the function, and commits its writes.
    ///
    /// @throws ConflictException if a key has changed
    <T extends @Nullable Object> T run(Function<KeyTransaction, T> function) {
        T result;
        try {
            result = function.apply(this);
        } catch (RuntimeException thrown) {
            // The function may have wrapped the exception of a read.
            throw failure instanceof ConflictException conflict ? conflict : thrown;
        } finally {
            hasEnded = true;
        }
        if (failure != null) throw failure;
        if (!writes.isEmpty()) request(() -> resultsOf(calls.write(ifUnchanged(writes)).orThrow()));
        return result;
    }

    /// Returns the keys that were read, and the first key of each range.
    Set<Bytes> keysRead() {
        return unchanged.stream().map(each -> each.range().from()).collect(Collectors.toSet());
    }

    /// Whether a request has failed in a way that another attempt can cure.
    boolean mayRetryAfter(OutcomeException thrown) {
        return thrown.outcome().isSafeToRetry() && thrown.equals(failure);
    }

    private void requireRunning() {
        if (hasEnded) throw new IllegalStateException("the transaction has ended");
        if (failure != null) throw failure;
    }

    private <T> T request(Supplier<T> request) {
        try {
            return request.get();
        } catch (RuntimeException failed) {
            failure = failed;
            throw failed;
        }
    }

    private Optional<Bytes> readKey(Bytes key) {
        // A range leaves out collections, so only a comparison tells one from an absent key.
        var absent = Txn.Compare.absent(key);
        var reply = readIfUnchanged(new Txn.Nested(new Txn(List.of(absent), List.of(),
                List.of(new Txn.Get(new RangeRead(KeyRange.of(key)))))));
        var branch = (Result.Branch) reply.result();
        if (branch.succeeded()) {
            unchanged.add(absent);
            read.put(key, Optional.empty());
            return Optional.empty();
        }
        var items = ((Result.Range) branch.results().getFirst()).items();
        if (items.isEmpty()) throw new OutcomeException(new Outcome.Refused(Refusal.WRONG_TYPE));
        return remember(items.getFirst(), reply.at());
    }

    /// The comparison of the range finds keys that are created or changed later. Those of the single
    /// keys find deletions and expiry.
    private List<Bytes> readRange(KeyRange range) {
        var reply = readIfUnchanged(new Txn.Get(
                new RangeRead(range, null, Integer.MAX_VALUE, RangeRead.Shows.VALUES, false,
                        null)));
        unchanged.add(new Txn.Compare(range, Txn.Target.MODIFIED, Txn.Relation.LESS,
                reply.at().next().number(), Bytes.EMPTY));
        var items = ((Result.Range) reply.result()).items();
        for (var item : items)
            remember(item, reply.at());
        return items.stream().map(Item::key).toList();
    }

    private Optional<Bytes> remember(Item item, Revision at) {
        var whole = calls.whole(item, at);
        if (whole == null) throw new ConflictException(at);
        var value = Optional.of(whole.value().value());
        unchanged.add(Txn.Compare.modifiedAt(item.key(), item.value().modified()));
        read.put(item.key(), value);
        return value;
    }

    /// Later reads need no quorum, because they only must not see an older state than the first.
    private Outcome.Applied readIfUnchanged(Txn.Op get) {
        var reply = calls.read(new TxnRead(ifUnchanged(List.of(get))), consistency).orThrow();
        consistency = new Consistency.AtLeast(reply.at());
        return new Outcome.Applied(resultsOf(reply).getFirst(), reply.at());
    }

    private Txn ifUnchanged(List<Txn.Op> operations) {
        return new Txn(List.copyOf(unchanged), operations, List.of());
    }

    private static List<Result> resultsOf(Outcome.Applied reply) {
        var branch = (Result.Branch) reply.result();
        if (!branch.succeeded()) throw new ConflictException(reply.at());
        return branch.results();
    }
}
