package org.bellwether.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.bellwether.api.Ack;
import org.bellwether.api.BlockingClient;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyRange;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.TxnRead;
import org.bellwether.api.WatchEvent;
import org.bellwether.testing.Await;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Watches, mirrors, locks and transactions on a client whose requests reach changing nodes, or none.
///
/// The nodes are two separate clusters. The second has none of the writes of the first, so it stands for
/// a replica that lags, and for a cluster that was replaced.
@Timeout(120)
class ClientRecoveryTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Outcome OVERLOADED = new Outcome.Overloaded(Outcome.Busy.FULL, "busy");
    private static final List<EmbeddedNode> NODES = new ArrayList<>();

    private final String name = "t" + UUID.randomUUID();
    private final String prefix = name + "/";
    private final KeyValueClient current = NODES.getFirst().client().with(Consistency.LINEARIZABLE,
            TIMEOUT);
    private final KeyValueClient behind = NODES.getLast().client().with(Consistency.LINEARIZABLE,
            TIMEOUT);
    private final BlockingClient direct = current.blocking();
    private final Router router = new Router();
    private final BlockingClient routed = router.with(Consistency.LINEARIZABLE, TIMEOUT).blocking();

    private final class Router implements KeyValueClient {
        final AtomicInteger rejected = new AtomicInteger();
        final AtomicInteger readsOfChanges = new AtomicInteger();
        final AtomicInteger grantsLeft = new AtomicInteger(Integer.MAX_VALUE);
        final Set<Thread> sentBehind = ConcurrentHashMap.newKeySet();
        /// Null while all nodes are overloaded.
        volatile @Nullable KeyValueClient node = current;
        volatile boolean spreadsLocalReads;
        volatile boolean interruptsWriters;

        @Override
        public CompletableFuture<Outcome> write(Command command, Ack ack, Duration timeout) {
            var to = node;
            if (command instanceof LeaseEdit.Grant && grantsLeft.getAndDecrement() <= 0)
                return CompletableFuture.failedFuture(new IllegalStateException("closed"));
            if (interruptsWriters) {
                Thread.currentThread().interrupt();
                return new CompletableFuture<>();
            }
            return to == null ? reject() : to.write(command, ack, TIMEOUT);
        }

        @Override
        public CompletableFuture<Outcome> read(Read read, Consistency consistency,
                Duration timeout) {
            var to = node;
            if (to == null) return reject();
            if (read instanceof ChangesRead) readsOfChanges.incrementAndGet();
            if (spreadsLocalReads && consistency.equals(Consistency.LOCAL)) {
                // The reads of each watch alternate between the nodes.
                if (sentBehind.add(Thread.currentThread()))
                    return behind.read(read, consistency, Duration.ofMillis(1));
                sentBehind.remove(Thread.currentThread());
            }
            return to.read(read, consistency, read instanceof TxnRead ? TIMEOUT : timeout);
        }

        private CompletableFuture<Outcome> reject() {
            rejected.incrementAndGet();
            return CompletableFuture.completedFuture(OVERLOADED);
        }

        /// Returns when the callers have no request on any node.
        void overload(int callers) {
            node = null;
            int before = rejected.get();
            Await.until("rejected requests", () -> rejected.get() >= before + 2 * callers);
        }
    }

    @BeforeAll
    static void start(@TempDir Path dir) throws NodeStartException {
        for (var node : List.of("current", "behind"))
            NODES.add(EmbeddedNode.create(NodeConfig.in(dir.resolve(node)).listen("127.0.0.1:0")));
    }

    @AfterAll
    static void stop() {
        NODES.forEach(EmbeddedNode::close);
        NODES.clear();
    }

    private void write(Command command) {
        current.write(command, Ack.QUORUM, TIMEOUT).join().orThrow();
    }

    @Test
    void watchAndFeedHaveEachChangeOnce_throughLaggingAndOverloadedNodes() throws Exception {
        var older = behind.blocking().list(prefix).revision();
        Await.until("a newer revision", () -> direct.put(name, "1").compareTo(older) > 0);
        direct.createFeed(name, prefix);
        router.spreadsLocalReads = true;
        var watched = new LinkedBlockingQueue<WatchEvent>();
        var fed = new LinkedBlockingQueue<WatchEvent>();
        try (var watch = routed.watch(prefix, watched::add);
                var consumer = routed.consume(name, new FeedRecorder(fed))) {
            for (int i = 0; i < 6; i++) {
                if (i == 3) router.node = null;
                var written = direct.put(prefix + i, "value");
                if (i == 3) router.overload(2);
                router.node = current;
                Await.until("the change", () -> !watched.isEmpty() && !fed.isEmpty()
                        || watch.ended().isDone() || consumer.ended().isDone());
                assertEquals(written, watched.remove().revision());
                assertEquals(written, fed.remove().revision());
            }
        }
    }

    @Test
    void mirrorServesThroughAnOutage_andLoadsLostChangesAtOnce() throws Exception {
        direct.put(prefix + "a", "1");
        var snapshots = new LinkedBlockingQueue<SortedMap<String, String>>();
        try (var mirror = routed.mirror(prefix, snapshots::add)) {
            var first = snapshots.remove();
            router.overload(1);
            write(new Command.Clear());
            long clearedNanos = System.nanoTime();
            direct.put(prefix + "b", "2");
            router.overload(1);
            assertEquals(first, mirror.snapshot());
            long sinceClearNanos = System.nanoTime() - clearedNanos;
            assertTrue(mirror.staleness().toNanos() >= sinceClearNanos);

            router.node = current;
            assertEquals(Map.of(prefix + "b", "2"), snapshots.take());
        }
    }

    @Test
    void mirrorLoadsAClusterWithOlderRevisions() throws Exception {
        var older = behind.blocking().put(prefix + "a", "other");
        Await.until("a newer revision",
                () -> direct.put(prefix + "a", "1").compareTo(older) > 0);
        behind.write(new KeepHistory(KeyRange.withPrefix(Bytes.utf8(prefix))), Ack.QUORUM, TIMEOUT)
                .join().orThrow();
        try (var mirror = routed.mirror(prefix)) {
            router.node = behind;
            Await.until("the other keys",
                    () -> mirror.snapshot().equals(Map.of(prefix + "a", "other")));
        }
    }

    @Test
    void mirrorSkipsRevisionsWhoseLargeValueIsGone() throws Exception {
        var large = "x".repeat(Limits.ITEM_BYTES_MAX + 1);
        var snapshots = new LinkedBlockingQueue<SortedMap<String, String>>();
        try (var _ = routed.mirror(prefix, snapshots::add)) {
            snapshots.remove();
            router.overload(1);
            direct.put(prefix + "a", large);
            // This value fills the reply, so the next change comes in another one.
            direct.put(prefix + "b", "y".repeat(100_000));
            direct.put(prefix + "a", large + "z");
            direct.put(prefix + "c", "last");
            router.node = current;
            assertEquals(List.of(large.length() + 1, 100_000, 4),
                    snapshots.take().values().stream().map(String::length).toList());
        }
    }

    @Test
    void withoutAHistory_listSaysHowToGoOn_andLocksStillPassOn() throws Exception {
        write(new SettingsEdit(Map.of(Setting.HISTORY, "off")));
        try {
            write(new Command.Batch(IntStream.range(0, 1_001).<Command.Single>mapToObj(
                    i -> new Command.Put(Bytes.utf8(prefix + i), Bytes.EMPTY)).toList()));
            var list = direct.list(prefix);
            var scan = direct.scan(prefix);
            var lock = direct.lock(name, TIMEOUT);
            var failure = assertThrows(OutcomeException.class, () -> list.stream().toList());
            assertTrue(String.valueOf(failure.getMessage()).contains("scan"), failure::toString);
            assertEquals(1_001, scan.stream().count());
            assertThrows(OutcomeException.class, () -> direct.mirror(prefix));

            var waiting = router.lock(Bytes.utf8(name), TIMEOUT);
            Await.until("a second poll", () -> router.readsOfChanges.get() > 1 || waiting.isDone());
            lock.close();
            waiting.get().close();
        } finally {
            write(new SettingsEdit(Map.of(Setting.HISTORY, "auto")));
        }
    }

    @Test
    void waitForALockFails_ifItsLeaseHasLapsedAndTheClientIsClosed() {
        try (var _ = direct.lock(name, TIMEOUT)) {
            router.grantsLeft.set(1);
            var waiting = router.lock(Bytes.utf8(name), Duration.ofMillis(200));
            Await.until("the lease", () -> router.grantsLeft.get() <= 0);
            router.node = null;
            Await.until("the failure", waiting::isDone);
            assertTrue(waiting.isCompletedExceptionally());
        }
    }

    @Test
    void transactionRunsAgainAfterAnOverload() throws Exception {
        var update = new FutureTask<>(() -> routed.update(name, _ -> "written"));
        router.node = null;
        Thread.startVirtualThread(update);
        router.overload(1);
        router.node = current;
        assertEquals("written", update.get());
    }

    @Test
    void transactionThatAlwaysConflictsEndsAtItsTimeout() {
        var hasty = router.with(Consistency.LINEARIZABLE, Duration.ofMillis(50)).blocking();
        var failure = assertThrows(OutcomeException.class, () -> hasty.update(name, _ -> {
            direct.put(name, "rival");
            return "lost";
        }));
        assertTrue(failure.outcome() instanceof Outcome.Refused(Refusal.ConditionFailed _));
        assertEquals(Optional.of("rival"), direct.get(name));
    }

    @Test
    void interruptedWriteIsUnknown() {
        router.interruptsWriters = true;
        try {
            assertInstanceOf(Outcome.Unknown.class,
                    assertThrows(OutcomeException.class, () -> routed.put(name, "1")).outcome());
        } finally {
            assertTrue(Thread.interrupted());
        }
    }
}
