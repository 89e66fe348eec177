package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.HeldLock;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.LockSteps;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The watches and locks of [KeyValueClient], on a cluster of three.
@Timeout(120)
class CoordinationClientTest {
    private static final Bytes NAME = Bytes.utf8("leader");
    private static final Duration TTL = Duration.ofSeconds(60);

    @Test
    void theNextCandidateLeadsWhenTheFirstResigns_andAWatchSeesBoth(@TempDir Path directory)
            throws Exception {
        try (var cluster = new LocalCluster(directory, 3)) {
            cluster.awaitReady();
            var one = cluster.leader().store;
            var other = cluster.replica().store;
            var seen = new LinkedBlockingQueue<String>();
            try (var _ = other.watch(KeyRange.of(NAME), null, event -> {
                var after = event.after();
                seen.add(after == null ? event.cause() : after.value().value().toUtf8());
            }).get()) {
                var first = one.elect(NAME, Bytes.utf8("a"), TTL).get();
                var waiting = other.elect(NAME, Bytes.utf8("b"), TTL);
                assertEquals("a", seen.take());
                assertFalse(waiting.isDone());
                first.close();
                try (var second = waiting.get()) {
                    assertTrue(
                            second.isHeld() && !first.isHeld() && second.fence() > first.fence());
                    assertEquals(List.of("del", "b"), List.of(seen.take(), seen.take()));
                }
            }
        }
    }

    @Test
    void ordinaryKeysUnderTheNameBlockNoLock_butAPlaceBehindThemDoes(@TempDir Path directory)
            throws Exception {
        try (var cluster = new LocalCluster(directory, 1, LocalCluster.STEADY)) {
            cluster.awaitReady();
            var store = cluster.leader().store;
            store.write(new LeaseEdit.Grant(0xfe, 600_000, LeaseEdit.ANY_USER), TTL).join()
                    .orThrow();
            var leased = Traits.ofLease(0xfe);
            store.write(Txn.of(IntStream.rangeClosed(0, LockSteps.PAGE_KEYS)
                    .mapToObj(i -> new Txn.Put(Bytes.utf8("leader/" + i), NAME,
                            i % 2 == 0 ? Traits.NONE : leased))
                    .toArray(Txn.Op[]::new)), TTL).join().orThrow();
            store.lock(NAME, TTL).get().close();

            var place = Bytes.utf8("leader/fe");
            store.write(Txn.of(new Txn.Put(place, NAME, leased)), TTL).join().orThrow();
            var waiting = store.lock(NAME, TTL);
            Await.eagerly("a wait for the place",
                    () -> waiting.isDone() || isWatched(cluster, place));
            assertFalse(waiting.isDone());
            store.delete(place).join();
            waiting.get().close();
        }
    }

    /// A claim that waits for a place begins its history.
    private static boolean isWatched(LocalCluster cluster, Bytes key) {
        var node = cluster.leader();
        return CompletableFuture.supplyAsync(
                () -> node.machine.catalog().histories().records(key), node.loop).join();
    }

    @Test
    void aNameMayBeAsLongAsAKey(@TempDir Path directory) throws Exception {
        try (var cluster = new LocalCluster(directory, 1, LocalCluster.STEADY)) {
            cluster.awaitReady();
            var store = cluster.leader().store;
            for (int spare = 0; spare <= 18; spare++) {
                var name = Bytes.utf8("n".repeat(Limits.DEFAULT.keyBytesMax() - spare));
                var first = store.lock(name, TTL).get();
                var waiting = store.lock(name, TTL);
                first.close();
                try (var second = waiting.get()) {
                    assertTrue(second.isHeld() && second.fence() > first.fence());
                }
            }
        }
    }

    @Test
    void aLockIsLostWithItsPlace(@TempDir Path directory) throws Exception {
        try (var cluster = new LocalCluster(directory, 1, LocalCluster.STEADY)) {
            cluster.awaitReady();
            var store = cluster.leader().store;
            try (var lock = store.lock(NAME, Duration.ofSeconds(10)).get()) {
                store.write(
                        Txn.of(new Txn.Delete(KeyRange.withPrefix(Bytes.utf8("leader/")), false)),
                        TTL).join().orThrow();
                lock.lost().get();
                assertFalse(lock.isHeld());
            }
        }
    }

    @Test
    void aLockIsLostBeforeItsLeaseEnds_ifTheClusterIsGone(@TempDir Path directory)
            throws Exception {
        HeldLock lock;
        try (var cluster = new LocalCluster(directory, 1)) {
            cluster.awaitReady();
            lock = cluster.leader().store.lock(NAME, Duration.ofSeconds(1)).get();
        }
        lock.lost().get();
        assertFalse(lock.isHeld());
    }
}
