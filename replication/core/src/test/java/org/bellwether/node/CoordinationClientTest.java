package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import org.bellwether.api.Bytes;
import org.bellwether.api.HeldLock;
import org.bellwether.api.KeyRange;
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
