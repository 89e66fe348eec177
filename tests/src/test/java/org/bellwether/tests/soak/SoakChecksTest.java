package org.bellwether.tests.soak;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import redis.clients.jedis.resps.Tuple;

/// Each check of [EverythingAtOnceTest] can fail. `LinearizabilityTest` shows that for the registers.
class SoakChecksTest {
    private static void assertFinds(String text, Executable check) {
        var message = String.valueOf(assertThrows(AssertionError.class, check).getMessage());
        assertTrue(message.contains(text), message);
    }

    @Test
    void aFailedStepIsAViolation_andAnOutageIsNot() throws Exception {
        try (var run = new SoakRun(1)) {
            var steps = new AtomicInteger();
            run.repeat("step", Duration.ofMillis(1), _ -> {
                if (steps.incrementAndGet() == 1) throw new OutageException("no leader");
                if (steps.get() == 2) throw new AssertionError("planted");
            });
            Await.until("three steps", () -> steps.get() >= 3);
            run.stop();
            assertEquals(List.of("step: java.lang.AssertionError: planted"), run.violations());
        }
    }

    @Test
    void aLostJobIsFound() {
        var jobs = new LostJobCheck();
        assertFalse(jobs.check(List.of("slow", "lost"), ofSeconds(0)));
        assertFinds("[lost]", () -> jobs.check(List.of("lost", "new"), ofSeconds(200)));
    }

    private static KeyValue keyAt(long revision) {
        return KeyValue.newBuilder().setKey(Gateway.bytes("key")).setModRevision(revision).build();
    }

    private static RangeResponse list(long revision, KeyValue... keys) {
        var list = RangeResponse.newBuilder().addAllKvs(List.of(keys)).setCount(keys.length);
        list.getHeaderBuilder().setRevision(revision);
        return list.build();
    }

    @Test
    void wrongListsAndWatchesAreFound() {
        var copy = new WatchedCopy(list(1, keyAt(1)));
        var put = WatchResponse.newBuilder().addEvents(KeyValueEvent.newBuilder().setKv(keyAt(5)))
                .build();
        copy.add(put);
        copy.check(list(2, keyAt(1)));
        assertFinds("differs", () -> copy.check(list(3, keyAt(3))));
        assertFinds("differs", () -> copy.check(list(5)));
        assertFinds("count", () -> copy.check(list(5, keyAt(5)).toBuilder().setCount(2).build()));
        assertFinds("wakes", () -> Informer.checkWakesUp(() -> false));
        assertFinds("out of order", () -> copy.add(put));
        assertFinds("cancelled",
                () -> copy.add(WatchResponse.newBuilder().setCanceled(true).build()));
    }

    @Test
    void twoHoldersAreFound() {
        var tenures = new LockTenures();
        tenures.add(ofSeconds(5), ofSeconds(8));
        tenures.add(ofSeconds(1), ofSeconds(3));
        assertFinds("two holders", () -> tenures.add(ofSeconds(6), ofSeconds(7)));
        assertFinds("two holders", () -> tenures.add(ofSeconds(4), ofSeconds(9)));
    }

    @Test
    void earlyAndLateEndsAreFound() {
        assertFinds("early", () -> LockContender.checkEnded(ofSeconds(1)));
        assertFinds("not ended", () -> LockContender.checkAlive(ofSeconds(40)));
        assertFinds("early", () -> ExpiryBursts.check(499, ofSeconds(1), ofSeconds(2)));
        assertFinds("not expired", () -> ExpiryBursts.check(1, ofSeconds(70), ofSeconds(71)));
    }

    @Test
    void anEvictedSessionIsFound() {
        assertFinds("[session:0]",
                () -> PageCache.checkSessions(PageCache.SESSIONS.stream().skip(1).toList()));
    }

    @Test
    void aRestoreOfAnotherMomentIsFound() {
        assertFinds("ledger",
                () -> RestoreDrill.check(Map.of("a", 1.0), List.of(new Tuple("a", 2.0))));
    }

    @Test
    void aLeakIsFound_andASawtoothIsNone() {
        var rising = LongStream.range(0, 720).boxed().toList();
        for (var resource : ResourceLevels.Resource.values()) {
            ResourceLevels.checkLevel(resource,
                    rising.stream().map(value -> value % 100 * 5).toList());
            assertFinds("keeps growing", () -> ResourceLevels.checkLevel(resource, rising));
        }
        assertFinds("memory limit", () -> ResourceLevels.checkLimit(1_025));
    }
}
