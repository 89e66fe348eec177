package org.bellwether.embedded;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Ack;
import org.bellwether.api.Amendment;
import org.bellwether.api.BlockingClient;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.FeedRead;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyRange;
import org.bellwether.api.KeyTransaction;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Step;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.api.TxnRead;
import org.bellwether.api.Versioned;
import org.bellwether.api.Watch;
import org.bellwether.api.WatchEvent;
import org.bellwether.redis.RedisCommands;
import org.bellwether.testing.Await;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/// The behaviour of every [KeyValueClient]. The tests share one cluster with the default settings, and
/// each uses only the keys under a prefix of its own.
@Timeout(120)
public abstract class KeyValueClientContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Bytes ONE = Bytes.utf8("1");
    private static final Bytes TWO = Bytes.utf8("2");
    private static final Bytes NO_TEXT = Bytes.wrap(new byte[]{-1});
    /// Above [Limits#ITEM_BYTES_MAX].
    private static final String LARGE = "0123456789".repeat(300_000);

    private final String name = "t" + UUID.randomUUID();
    private final String prefix = name + "/";
    private final String a = prefix + "a";
    private final String b = prefix + "b";
    private final String c = prefix + "c";
    private final Bytes keyA = Bytes.utf8(a);
    private final Bytes keyB = Bytes.utf8(b);
    private final Bytes keyC = Bytes.utf8(c);
    private final KeyRange range = KeyRange.withPrefix(Bytes.utf8(prefix));
    private KeyValueClient client;
    private BlockingClient store;

    /// Returns a client with all permissions. The tests do not close it.
    protected abstract KeyValueClient client();

    /// Returns a client of the same cluster that performs Redis commands.
    protected KeyValueClient forRedisCommands() {
        return client();
    }

    @BeforeEach
    void configure() {
        client = client().with(Consistency.LINEARIZABLE, TIMEOUT);
        store = client.blocking();
    }

    private Outcome send(Command command) {
        return client.write(command, Ack.QUORUM, TIMEOUT).join();
    }

    private Outcome send(Read read) {
        return client.read(read, Consistency.LINEARIZABLE, TIMEOUT).join();
    }

    private Result write(Command command) {
        return send(command).orThrow().result();
    }

    private Result read(Read read) {
        return send(read).orThrow().result();
    }

    private Versioned stored(Bytes key) {
        return client.get(key).join().orElseThrow();
    }

    /// A replica may get the outcome of a write before it applies it. The later reads of a listing or
    /// a transaction do not wait for that.
    private void catchUp() {
        read(new Read.Count(List.of(keyA)));
    }

    private void createHash(String key) {
        forRedisCommands()
                .write(new Command.DefinedCall(RedisCommands.call("HSET", key, "field", "value")),
                        Ack.QUORUM, TIMEOUT)
                .join().orThrow();
    }

    /// Creates keys for three pages, in one write.
    private List<String> createManyKeys() {
        var keys = IntStream.range(10_000, 12_100).mapToObj(i -> prefix + i).toList();
        write(new Command.Batch(
                keys.stream().<Command.Single>map(key -> new Command.Put(Bytes.utf8(key), ONE))
                        .toList()));
        return keys;
    }

    private static Refusal refusal(Outcome outcome) {
        return assertInstanceOf(Outcome.Refused.class, outcome).why();
    }

    private static Refusal refusalOf(Executable call) {
        return refusal(assertThrows(OutcomeException.class, call).outcome());
    }

    private static List<String> keysOf(Result range) {
        return ((Result.Range) range).items().stream().map(Item::keyText).toList();
    }

    /// A failure does not print the values.
    private static void assertLarge(String expected, @Nullable String actual) {
        assertTrue(expected.equals(actual), "the large value differs");
    }

    // The forms with futures.

    @Test
    void shortFormsReadAndWrite() {
        assertEquals(Optional.empty(), client.get(keyA).join());
        var revision = client.put(keyA, ONE).join();
        assertEquals(new Versioned(ONE, revision, revision, 1), stored(keyA));
        assertEquals(-4, client.add(keyA, -5).join());
        assertTrue(client.delete(keyA).join());
        assertFalse(client.delete(keyA).join());
        var failure = assertThrows(CompletionException.class, client.get(Bytes.EMPTY)::join);
        assertInstanceOf(OutcomeException.class, failure.getCause());
    }

    @Test
    void withChangesOnlyTheNewClient() {
        var own = new Consistency.AtLeast(client.put(keyA, ONE).join());
        var other = client.with(own, HOUR);
        assertEquals(List.of(own, HOUR), List.of(other.consistency(), other.timeout()));
        assertEquals(TIMEOUT, client.timeout());
        assertEquals(Optional.of("1"), other.blocking().get(a));
    }

    @Test
    void updateGetsTheWholeValueAfterAConflict_alsoAnEmptyOrALargeOne() {
        var lengths = new ArrayList<Integer>();
        var rivals = new ArrayDeque<>(List.of("", LARGE, "x"));
        client.update(keyA, current -> {
            lengths.add(current.map(found -> found.value().length()).orElse(-1));
            if (!rivals.isEmpty()) store.put(a, rivals.removeFirst(), HOUR);
            return Bytes.utf8(LARGE);
        }).join();
        assertEquals(List.of(-1, 0, LARGE.length(), 1), lengths);
        assertLarge(LARGE, stored(keyA).value().toUtf8());
        assertNotNull(stored(keyA).expiresAt());
    }

    // The blocking forms.

    @Test
    void blockingFormsReadAndWriteText() {
        var text = "Grüße \uFFFD 🐑";
        assertEquals(Optional.empty(), store.get(a));
        assertEquals(store.put(a, text), stored(keyA).modified());
        assertEquals(Optional.of(text), store.get(a));
        assertEquals(7, store.add(b, 7));
        assertTrue(store.delete(a));
        assertFalse(store.delete(a));
    }

    @Test
    void conditionalPutsSayWhetherTheyHaveWritten_andKeepTheExpiryTime() {
        assertFalse(store.compareAndSet(a, "", "0"));
        assertTrue(store.putIfAbsent(a, "1", HOUR));
        var expires = stored(keyA).expiresAt();
        assertNotNull(expires);
        assertFalse(store.putIfAbsent(a, "2"));
        assertFalse(store.compareAndSet(a, "2", "3"));
        assertTrue(store.compareAndSet(a, "1", ""));
        assertEquals("4", store.update(a, current -> current.orElseThrow() + "4"));
        assertEquals(Optional.of("4"), store.get(a));
        assertNotNull(stored(keyA).expiresAt());
        store.put(a, "5");
        assertNull(stored(keyA).expiresAt());
        assertThrows(IllegalArgumentException.class, () -> store.put(a, "6", Duration.ZERO));
    }

    @Test
    void malformedTextNeverBecomesAnotherKeyOrValue() {
        store.put(prefix + "?", "1");
        var half = prefix + "\uD83D";
        for (var call : List.<Executable>of(() -> store.get(half), () -> store.put(half, "2"),
                () -> store.put(a, half), () -> store.delete(half), () -> store.list(half),
                () -> store.lock(half, HOUR), () -> store.transact(keys -> keys.get(half))))
            assertThrows(IllegalArgumentException.class, call);
        client.put(keyA, NO_TEXT).join();
        assertThrows(IllegalStateException.class, () -> store.update(a, Optional::orElseThrow));
        assertEquals(Optional.of(NO_TEXT), store.transact(keys -> keys.get(keyA)));
    }

    @Test
    void refusalHasTheStackTraceOfTheCaller() {
        store.put(a, "text");
        var failure = assertThrows(OutcomeException.class, () -> store.add(a, 1));
        assertEquals(new Refusal.Arithmetic(Refusal.Fault.NOT_AN_INTEGER),
                refusal(failure.outcome()));
        assertTrue(Stream.of(failure.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().startsWith("refusalHas")));
    }

    @Test
    void interruptedThreadSendsNothing() {
        Thread.currentThread().interrupt();
        try {
            assertThrows(CancellationException.class, () -> store.put(a, "1"));
        } finally {
            assertTrue(Thread.interrupted());
        }
        assertEquals(Optional.empty(), store.get(a));
    }

    @Test
    void lockPassesToTheNextWaiter_unlessThatIsInterrupted() throws Exception {
        var first = store.elect(a, "first", HOUR);
        assertEquals(Optional.of("first"), store.get(a));
        var abandoned = new FutureTask<>(() -> store.lock(a, HOUR));
        var thread = Thread.startVirtualThread(abandoned);
        Await.until("a waiter", () -> store.list(a + "/").stream().count() == 2);
        var waiting = client.lock(keyA, HOUR);
        thread.interrupt();
        assertInstanceOf(CancellationException.class,
                assertThrows(ExecutionException.class, abandoned::get).getCause());
        assertFalse(waiting.isDone());
        first.close();
        try (var second = waiting.get()) {
            assertTrue(second.isHeld() && !first.isHeld() && second.fence() > first.fence());
        }
    }

    // Ranges.

    @Test
    void listShowsOneRevision_andScanGoesOnWithNewerData() {
        var keys = createManyKeys();
        createHash(prefix + "1");
        var list = store.list(prefix);
        var scan = store.scan(prefix);
        store.delete(keys.getLast());
        store.put(a, "1");
        catchUp();

        assertEquals(keys, list.stream().map(Item::keyText).toList());
        var newer = new ArrayList<>(keys);
        newer.set(keys.size() - 1, a);
        assertEquals(newer, scan.stream().map(Item::keyText).toList());
        assertFalse(store.list(new KeyRange(keyB, keyC)).iterator().hasNext());
    }

    @Test
    void listingHasWholeValues_andNoneOfAnotherRevision() {
        store.put(a, LARGE);
        var list = store.list(prefix);
        var scan = store.scan(prefix);
        assertLarge(LARGE, list.iterator().next().text());

        store.put(a, "x" + LARGE);
        catchUp();
        var failure = assertThrows(OutcomeException.class, () -> list.iterator().next());
        assertInstanceOf(Refusal.Compacted.class, refusal(failure.outcome()));
        assertLarge("x" + LARGE, scan.iterator().next().text());
        store.delete(a);
        catchUp();
        assertFalse(scan.iterator().hasNext());
    }

    // Transactions.

    @Test
    void transactionSeesItsOwnWrites_andAppliesThemAtOneRevision() {
        store.put(a, "1");
        var ended = store.transact(keys -> {
            keys.put(b, keys.get(a).orElseThrow() + "2");
            keys.put(c, "3", HOUR);
            keys.delete(a);
            assertEquals(Optional.empty(), keys.get(a));
            assertEquals(Map.of(b, "12", c, "3"), keys.list(prefix));
            assertEquals(Optional.of("1"), store.get(a));
            return keys;
        });
        assertEquals(List.of("12", "3"), store.list(prefix).stream().map(Item::text).toList());
        assertEquals(stored(keyB).modified(), stored(keyC).modified());
        assertNotNull(stored(keyC).expiresAt());
        assertThrows(IllegalStateException.class, () -> ended.put(a, "late"));
    }

    @Test
    void transactionThatThrowsOrMeetsACollectionWritesNothing() {
        var mistake = new IllegalStateException("a mistake of the program");
        assertSame(mistake, assertThrows(IllegalStateException.class, () -> store.transact(keys -> {
            keys.put(a, "1");
            throw mistake;
        })));
        createHash(b);
        assertEquals(Refusal.WRONG_TYPE, refusalOf(() -> store.transact(keys -> {
            keys.put(a, "1");
            return assertThrows(OutcomeException.class, () -> keys.get(b));
        })));
        assertEquals(Optional.empty(), store.get(a));
    }

    /// Returns the attempts of a transaction, in the first of which a rival writes after the read.
    private int attempts(Consumer<KeyTransaction> read, Runnable rival) {
        var attempts = new AtomicInteger();
        return store.transact(keys -> {
            read.accept(keys);
            if (attempts.incrementAndGet() == 1) rival.run();
            keys.put(name + ":result", "written");
            return attempts.get();
        });
    }

    @Test
    void transactionRunsAgainIfAKeyIsCreatedChangedDeletedOrExpired() {
        for (var read : List.<Consumer<KeyTransaction>>of(keys -> keys.get(a),
                keys -> keys.list(prefix))) {
            assertEquals(2, attempts(read, () -> store.put(a, "1")));
            assertEquals(2, attempts(read, () -> store.put(a, "2")));
            assertEquals(1, attempts(read, () -> store.put(name + ":other", "1")));
            assertEquals(2, attempts(read, () -> store.delete(a)));
            store.put(a, "3");
            assertEquals(2, attempts(read, () -> {
                write(new Command.Expire(keyA, new Expiry.In(1), Command.Expire.When.ALWAYS));
                Await.until("the expiry", () -> store.get(a).isEmpty());
            }));
        }
    }

    @Test
    void transactionNeverSeesTwoRevisions_evenIfItCatchesTheConflict() {
        var seen = new ArrayList<String>();
        var result = store.transact(keys -> {
            var first = keys.get(a).orElse("-");
            if (seen.isEmpty()) {
                write(Txn.of(new Txn.Put(keyA, ONE), new Txn.Put(keyB, ONE)));
                catchUp();
            }
            try {
                seen.add(first + keys.get(b).orElse("-"));
            } catch (RuntimeException conflict) {
                seen.add("caught");
            }
            return seen.getLast();
        });
        assertEquals(List.of("caught", "11"), seen);
        assertEquals("11", result);
        assertEquals(stored(keyA).modified(), store.list(prefix).revision());
    }

    @Test
    void transactionReadsAndWritesLargeValues() {
        store.put(a, LARGE);
        assertLarge(LARGE, store.transact(keys -> {
            keys.put(b, keys.get(a).orElseThrow() + "x");
            return keys.list(a);
        }).get(a));
        assertLarge(LARGE + "x", store.get(b).orElseThrow());
    }

    @Test
    void manyThreadsTransferBetweenFewAccounts() throws Exception {
        var accounts = List.of(a, b, c);
        var transfers = new ArrayList<Callable<Long>>();
        for (int i = 0; i < 64; i++) {
            var from = accounts.get(i % 3);
            var to = accounts.get((i + 1) % 3);
            transfers.add(() -> store.transact(keys -> {
                keys.put(from, Long.toString(balance(keys, from) - 1));
                keys.put(to, Long.toString(balance(keys, to) + 1));
                return accounts.stream().mapToLong(each -> balance(keys, each)).sum();
            }));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var total : threads.invokeAll(transfers))
                assertEquals(0, total.get());
        }
        assertEquals(List.of("-1", "1", "0"), store.list(prefix).stream().map(Item::text).toList());
        assertEquals(64, store.list(prefix).stream().mapToLong(item -> item.value().version()).sum()
                / 2);
    }

    private static long balance(KeyTransaction keys, String account) {
        return Long.parseLong(keys.get(account).orElse("0"));
    }

    // Watches, feeds and mirrors.

    @Test
    void watchBeginsAfterAListing_andAnotherResumesIt() throws Exception {
        var listed = HistoryPosition.after(store.list(prefix).revision());
        store.put(a, "1");
        var events = new LinkedBlockingQueue<WatchEvent>();
        var first = store.watch(prefix, listed, events::add);
        var put = events.take();
        assertEquals(a + "=1", put.keyText() + "=" + requireNonNull(put.after()).text());
        Await.until("the position", () -> first.position().compareTo(put.position()) >= 0);
        first.close();
        first.ended().get();

        store.delete(a);
        try (var _ = store.watch(prefix, first.position(), events::add)) {
            assertEquals("del", events.take().cause());
        }
    }

    @Test
    void largeValueIsMissingInAWatch_andWholeInAFeed() throws Exception {
        assertTrue(store.createFeed(name, prefix));
        assertFalse(store.createFeed(name, prefix));
        var watched = new LinkedBlockingQueue<WatchEvent>();
        var fed = new LinkedBlockingQueue<WatchEvent>();
        try (var _ = store.watch(prefix, watched::add);
                var consumer = store.consume(name, new FeedRecorder(fed))) {
            store.put(a, LARGE);
            var item = requireNonNull(watched.take().after());
            assertFalse(item.hasValue());
            assertThrows(IllegalStateException.class, item::text);
            assertLarge(LARGE, requireNonNull(fed.take().after()).text());
            Await.until("the acknowledgement", () -> store.feeds().stream()
                    .anyMatch(feed -> feed.name().equals(name) && feed.changes() == 0));

            assertTrue(store.deleteFeed(name));
            var ended = assertThrows(ExecutionException.class, consumer.ended()::get).getCause();
            assertEquals(new Refusal.NoFeed(name),
                    refusal(assertInstanceOf(OutcomeException.class, ended).outcome()));
        }
    }

    @Test
    void mirrorFollowsTheTextsOfItsPrefix_untilItIsClosed() throws Exception {
        store.put(a, "1");
        store.put(b, LARGE);
        var snapshots = new LinkedBlockingQueue<SortedMap<String, String>>();
        var mirror = store.mirror(prefix, snapshots::add);
        var first = snapshots.remove();
        assertLarge(LARGE, mirror.get(b).orElseThrow());
        assertThrows(UnsupportedOperationException.class, () -> mirror.snapshot().clear());

        store.put(b, "x" + LARGE);
        assertLarge("x" + LARGE, snapshots.take().get(b));
        createHash(c);
        client.put(keyB, NO_TEXT).join();
        assertEquals(Map.of(a, "1"), snapshots.take());
        var deleted = send(new Command.Delete(keyA)).orThrow().at();
        assertEquals(Map.of(), snapshots.take());
        assertTrue(mirror.revision().compareTo(deleted) >= 0);
        assertEquals("1", first.get(a));

        mirror.close();
        mirror.ended().get();
    }

    /// Each revision is larger than one reply of the history.
    @Test
    void mirrorShowsOnlyWholeRevisions() throws Exception {
        var snapshots = new LinkedBlockingQueue<SortedMap<String, String>>();
        try (var _ = store.mirror(prefix, snapshots::add)) {
            assertEquals(Map.of(), snapshots.remove());
            for (int round = 0; round < 2; round++) {
                var keys = createManyKeys();
                assertEquals(keys.size(), snapshots.take().size());
                write(Txn.of(new Txn.Delete(range, false)));
                assertEquals(0, snapshots.take().size());
            }
        }
    }

    @Test
    void idleMirrorKeepsConfirmingItsKeys() {
        try (var mirror = store.mirror(prefix)) {
            long loadedNanos = System.nanoTime();
            store.put(name + ":other", "1");
            Await.until("a confirmation", () -> {
                long sinceLoadNanos = System.nanoTime() - loadedNanos;
                return mirror.staleness().toNanos() < sinceLoadNanos;
            });
        }
    }

    // Each command and read.

    @Test
    void putAndDeleteHaveConditions_andGiveBackTheValue() {
        assertEquals(new Result.Written(true), write(new Command.Put(keyA, ONE, Condition.ABSENT)));
        var first = stored(keyA);
        for (var failing : List.of(Condition.ABSENT, new Condition.ValueIs(TWO),
                new Condition.ValueIsNot(ONE), new Condition.At(first.modified().next()))) {
            var why = refusal(send(new Command.Put(keyA, TWO, failing)));
            assertEquals(first, assertInstanceOf(Refusal.ConditionFailed.class, why).current());
        }
        assertEquals(new Result.Before(first), write(
                new Command.Put(keyA, TWO, new Condition.At(first.modified()), Expiry.NEVER,
                        true)));
        var second = stored(keyA);
        assertEquals(new Result.Before(second),
                write(new Command.Delete(keyA, Condition.EXISTS, true)));
        assertEquals(new Result.Deleted(false), write(new Command.Delete(keyA)));
    }

    @Test
    void batchIsAppliedOrRefusedAsAWhole() {
        var put = new Command.Put(keyA, ONE);
        assertInstanceOf(Refusal.ConditionFailed.class, refusal(
                send(new Command.Batch(List.of(put, new Command.Delete(keyB, Condition.EXISTS))))));
        assertEquals(new Result.Batch(List.of(new Result.Written(true), new Result.Deleted(false))),
                write(new Command.Batch(List.of(put, new Command.Delete(keyB)))));
    }

    @Test
    void valuesAreEditedExpiredRenamedAndCopied() {
        assertEquals(new Result.Amount(1), write(new Command.Edit(keyA, new Amendment.Add(1))));
        assertEquals(new Result.Amount(2),
                write(new Command.Edit(keyA, new Amendment.Append(ONE))));
        write(new Command.Edit(keyA, new Amendment.Overwrite(1, TWO)));
        assertEquals(new Result.Text(Bytes.utf8("12.5")),
                write(new Command.Edit(keyA, new Amendment.AddDecimal(Bytes.utf8("0.5")))));
        assertEquals(new Result.Timed(true),
                write(new Command.Expire(keyA, Expiry.after(HOUR), Command.Expire.When.STAYS)));
        assertEquals(new Result.Written(true), write(new Command.Rename(keyA, keyB, false)));
        assertEquals(new Result.Written(true), write(new Command.Copy(keyB, keyC, false)));
        assertEquals(List.of(b, c), keysOf(read(new RangeRead(range))));
        assertNotNull(stored(keyC).expiresAt());
    }

    @Test
    void databasesAreSeparate() {
        write(new Command.InDatabase(3, new Command.Put(keyA, ONE)));
        assertEquals(Result.Absent.ABSENT, read(new Read.Get(keyA)));
        assertInstanceOf(Result.Found.class, read(new Read.InDatabase(3, new Read.Get(keyA))));
    }

    @Test
    void transactionOfStepsChecksItsWatches_andHasNoRollback() {
        var steps = List.<Step>of(new Command.Put(keyA, ONE),
                new Command.Delete(keyB, Condition.EXISTS), new Read.Count(List.of(keyA)));
        var transaction = new Command.Transaction(List.of(new Watch(keyA, Revision.NONE)), steps);
        var outcomes = ((Result.Steps) write(transaction)).outcomes();
        assertInstanceOf(Refusal.ConditionFailed.class, refusal(outcomes.get(1)));
        assertEquals(new Result.Amount(1), outcomes.get(2).orThrow().result());
        assertInstanceOf(Refusal.ConditionFailed.class, refusal(send(transaction)));
    }

    @Test
    void txnTakesOneBranch_alsoAsARead() {
        var compares = List.of(Txn.Compare.absent(keyA));
        var get = List.<Txn.Op>of(new Txn.Get(new RangeRead(range)));
        var txn = new Txn(compares, List.of(new Txn.Put(keyA, ONE), new Txn.Increment(keyB, 2)),
                get);
        assertTrue(((Result.Branch) write(txn)).succeeded());
        var second = (Result.Branch) write(txn);
        assertFalse(second.succeeded());
        assertEquals(List.of(a, b), keysOf(second.results().getFirst()));
        assertEquals(second, read(new TxnRead(new Txn(compares, List.of(), get))));
    }

    @Test
    void onceRepeatsTheFirstOutcome() {
        var once = Once.of(new Command.Edit(keyA, new Amendment.Add(1)));
        assertEquals(send(once).orThrow(), send(once));
        assertEquals(Optional.of("1"), store.get(a));
    }

    @Test
    void leaseTakesItsKeysAlong() {
        long id = ((Result.Leased) write(new LeaseEdit.Grant(HOUR))).id();
        write(Txn.of(new Txn.Put(keyA, ONE, Traits.ofLease(id))));
        var renew = new LeaseEdit.Renew(id, LeaseEdit.ANY_USER);
        assertEquals(HOUR.toMillis(), ((Result.Leased) write(renew)).ttlMillis());
        assertEquals(List.of(keyA),
                ((Result.Leased) write(new LeaseEdit.Describe(id, LeaseEdit.ANY_USER))).keys());
        write(new LeaseEdit.Revoke(id, LeaseEdit.ANY_USER));
        assertEquals(Optional.empty(), store.get(a));
        assertEquals(new Refusal.NoLease(id), refusal(send(renew)));
    }

    @Test
    void feedIsReadAndAcknowledgedByHand() {
        write(new FeedEdit.Create(name, List.of(keyA), 1 << 20));
        var feed = ((Result.Feeds) read(new FeedRead.Describe(name))).feeds().getFirst();
        var written = store.put(a, "1");
        var changes = (Result.Changes) read(new FeedRead.Next(name, feed.position()));
        assertEquals(List.of(written),
                changes.events().stream().map(WatchEvent::revision).toList());
        assertEquals(Result.Done.DONE, write(new FeedEdit.Acknowledge(name, changes.through())));
        assertEquals(new Result.Deleted(true), write(new FeedEdit.Delete(name)));
    }

    @Test
    void historyHasOldRevisionsAndTheirChanges() {
        assertEquals(Result.Done.DONE, write(new KeepHistory(range)));
        var first = store.put(a, "1");
        var second = store.put(b, "2");
        assertEquals(List.of(a), keysOf(read(new RangeRead(range).at(first))));
        var changes = (Result.Changes) read(new ChangesRead(range, HistoryPosition.after(first)));
        assertEquals(List.of(b), changes.events().stream().map(WatchEvent::keyText).toList());
        assertInstanceOf(Refusal.NotYet.class,
                refusal(send(new RangeRead(range).at(new Revision(second.number() + 1_000)))));

        var idle = client.read(new ChangesRead(range, changes.through()), Consistency.LOCAL,
                Duration.ofMillis(200));
        assertEquals(List.of(), ((Result.Changes) idle.join().orThrow().result()).events());
    }

    @Test
    void readsTellStringsFromCollectionsAndAbsentKeys() {
        store.put(a, "1");
        createHash(b);
        var found = new Result.Found(stored(keyA));
        var keys = List.of(keyA, keyB, keyC);
        assertEquals(new Result.Batch(List.of(found, Result.Absent.ABSENT, Result.Absent.ABSENT)),
                read(new Read.GetMany(keys)));
        assertEquals(new Result.Amount(2), read(new Read.Count(keys)));
        assertEquals(Refusal.WRONG_TYPE, refusal(send(new Read.Get(keyB))));
        assertEquals("hash", ((Result.Described) read(new Read.Describe(keyB))).type());
        assertEquals(List.of(b), keysOf(read(new Read.Fetch(keyB, false))));
        assertEquals(new Result.Page(List.of(keyA)), read(new Read.Scan(range.from(), null, 10)));
    }

    @Test
    void writeWaitsForTheLeaderOrForAllVoters() {
        var accepted = assertInstanceOf(Outcome.Accepted.class,
                client.write(new Command.Put(keyA, ONE), Ack.LEADER, TIMEOUT).join());
        assertEquals(Optional.of("1"), client
                .with(new Consistency.Including(accepted.write()), TIMEOUT).blocking().get(a));
        var replicated = client.write(new Command.Put(keyA, TWO), Ack.ALL, TIMEOUT).join()
                .orThrow();
        assertEquals(new Result.Written(false),
                assertInstanceOf(Result.Replicated.class, replicated.result()).result());
    }

    @Test
    void invalidRequestsAreRefused() {
        assertInstanceOf(Refusal.Malformed.class, refusal(send(new Command.Put(Bytes.EMPTY, ONE))));
        assertInstanceOf(Refusal.OverLimit.class,
                refusalOf(() -> store.put(prefix.repeat(1_000), "1")));
        assertInstanceOf(Refusal.Malformed.class, refusal(client
                .write(new Command.Put(keyA, ONE, Condition.ABSENT), Ack.LEADER, TIMEOUT).join()));
        assertInstanceOf(Refusal.Malformed.class, refusal(send(new Read.Scan(null, 0))));
    }
}
