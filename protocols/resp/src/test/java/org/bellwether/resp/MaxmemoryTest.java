package org.bellwether.resp;

import static org.bellwether.resp.CacheClient.VALUE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what counts toward `maxmemory`, and which keys go, on one real node.
@Timeout(120)
class MaxmemoryTest {
    private RealNode node;
    private CacheClient client;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        node = new RealNode(dir);
        client = new CacheClient(node.connect());
        client.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.close();
    }

    private void limit(long bytes, String policy) {
        client.say("CONFIG SET maxmemory " + bytes + " maxmemory-policy " + policy);
    }

    private void countUses(String policy) {
        limit(1 << 30, policy);
        // Uses count from the next tick on, at which this key expires at the earliest.
        client.say("SET tick v PX 1");
        Await.eagerly("a tick", () -> client.info("expired_keys") == 1);
    }

    private long stored() {
        return client.info("used_memory_dataset");
    }

    private void script(int count, String arguments) throws IOException {
        assertEquals("1", String.valueOf(client.connection().call("EVAL",
                "for i = 1, " + count + " do redis.call(" + arguments + ") end return 1", "0")));
    }

    @Test
    void usedMemoryFollowsTheData_alsoWithoutALimit() {
        client.repeat(100, "SET key:# " + VALUE);
        long full = client.info("used_memory");
        assertEquals(stored(), full);
        client.repeat(100, "DEL key:#");
        assertTrue(client.info("used_memory") < full / 2);
        assertEquals(full, client.info("used_memory_peak"));
    }

    @Test
    void keysThatAreWrittenAllTheTimeAreEvicted() {
        limit(80_000, "allkeys-lru");
        for (int round = 0; round < 100; round++) {
            client.repeat(4, "RPUSH events:# " + VALUE.repeat(3));
            assertTrue(stored() < 90_000 + 15_000);
        }
    }

    @Test
    void theExcessIsAtMostAnEighthAndOneWrite() throws IOException {
        limit(160_000, "allkeys-lru");
        for (int round = 0; round < 5; round++) {
            script(5_000, "'SET', '" + round + ":' .. i, 'v'");
            assertTrue(stored() < 180_000 + 5_000 * 55);
        }
    }

    @ParameterizedTest
    @CsvSource({"allkeys-lru, flushed", "allkeys-lru, deleted", "allkeys-lru, expired",
            "noeviction, flushed", "noeviction, deleted", "noeviction, expired"})
    void deadRowsCauseNoEvictionAndNoRefusal(String policy, String death) throws IOException {
        client.repeat(20, "SET session:# " + VALUE);
        client.say("SELECT 1");
        switch (death) {
            case "flushed" -> {
                script(8_000, "'SET', i, 'v'");
                client.say("FLUSHDB");
            }
            case "deleted" -> {
                script(2_000, "'RPUSH', 'list', string.rep('v', 4000)");
                client.say("DEL list");
            }
            default -> {
                script(8_000, "'SET', i, 'v', 'PX', 1");
                Await.eagerly("expiry", () -> client.say("EXISTS 1").equals("0"));
            }
        }
        limit(100_000, policy);
        client.repeat(70, "SET page:# " + VALUE);
        Await.eagerly("the removal", () -> stored() < 95_000);
        assertEquals(0, client.info("evicted_keys"));
    }

    @Test
    void aDeleteMakesRoomForTheNextWriteOfItsPipeline() throws IOException {
        limit(10_000, "noeviction");
        client.say("SET large " + VALUE.repeat(20));
        assertTrue(String.valueOf(client.connection().say("SET k v")).startsWith("-OOM"));
        assertEquals(List.of("1", "+OK"), client.send(List.of("DEL large", "SET k v")));
    }

    /// The sessions fill the cache, so some are chosen before the first page exists. 100 of them have
    /// the size of 1,700 pages.
    @Test
    void chosenKeysStayOnceManyNewKeysRankBelowThem() {
        client.repeat(2_000, "SET session:# " + VALUE + " EX 86400");
        limit(stored(), "volatile-ttl");
        Await.eagerly("an eviction", () -> client.info("evicted_keys") > 0);
        client.repeat(8_000, "SET page:# v EX 600");
        long kept = client.present(2_000, "session:#");
        assertTrue(kept > 1_900, kept + " sessions");
    }

    @ParameterizedTest
    @ValueSource(strings = {"allkeys-lru", "allkeys-lfu"})
    void describingAKeyIsNoUseOfIt(String policy) throws IOException {
        countUses(policy);
        for (var kind : List.of("read", "touched", "scripted", "described", "other"))
            client.repeat(10, "SET " + kind + ":# " + VALUE);
        client.repeat(10, "GET read:#");
        client.say("CLIENT NO-TOUCH on");
        client.repeat(10, "TOUCH touched:#");
        script(10, "'TOUCH', 'scripted:' .. (i - 1)");
        client.repeat(10, "GET described:#");
        client.repeat(10, "MGET described:#");
        client.say("CLIENT NO-TOUCH off");
        for (var command : List.of("TTL", "PTTL", "EXPIRETIME", "TYPE", "EXISTS", "WATCH",
                "OBJECT ENCODING", "MEMORY USAGE"))
            client.repeat(10, command + " described:#");

        limit(36_000, policy);
        Await.eagerly("evictions", () -> stored() < 36_000);

        assertEquals(0, client.present(10, "described:#"));
        for (var kind : List.of("read", "touched", "scripted"))
            assertEquals(10, client.present(10, kind + ":#"), kind);
    }

    @Test
    void popularityFadesAlsoIfManyWritesShareARevision() throws IOException {
        countUses("allkeys-lfu");
        client.repeat(10, "SET old:# " + VALUE);
        client.repeat(10, "GET old:#");
        for (int round = 0; round < 30; round++)
            script(500, "'INCR', 'counter'");
        client.repeat(10, "SET new:# " + VALUE);

        limit(15_000, "allkeys-lfu");
        Await.eagerly("evictions", () -> stored() < 15_000);

        assertEquals(10, client.present(10, "new:#"));
    }

    @Test
    void aQueueThatGrowsInAFullCacheIsNeverEvicted() throws IOException {
        client.say("CONFIG SET redeliver-prefixes q");
        limit(50_000, "allkeys-random");
        client.repeat(100, "SET page:# " + VALUE);
        int jobs = 0;
        while (!String.valueOf(client.connection().say("RPUSH q " + VALUE)).startsWith("-OOM"))
            assertTrue(++jobs < 60);
        assertEquals(List.of("1", "" + jobs), client.send(List.of("DBSIZE", "LLEN q")));
    }

    @Test
    void keysThatASwapBringsIntoTheCacheAreEvicted() {
        client.repeat(100, "SET page:# " + VALUE);
        client.say("CONFIG SET maxmemory-databases 1");
        limit(110_000, "allkeys-lru");
        client.say("SELECT 1");
        client.repeat(50, "SET other:# " + VALUE);
        Await.eagerly("evictions", () -> stored() < 110_000);
        client.send(List.of("SWAPDB 0 1", "SELECT 0"));
        client.repeat(70, "SET kept:# " + VALUE);
        Await.eagerly("evictions", () -> stored() < 110_000);
        assertEquals(70, client.present(70, "kept:#"));
    }

    /// Redis 8.8 gives none of these the flag `denyoom`.
    @Test
    void movesAndExpiryTimesAreAcceptedAboveTheLimit() throws IOException {
        client.send(List.of("SADD todo job", "HSET h f v", "SET large " + VALUE.repeat(20)));
        limit(10_000, "noeviction");
        assertTrue(String.valueOf(client.connection().say("SADD todo more")).startsWith("-OOM"));
        for (var line : List.of("SMOVE todo done job", "RENAMENX done old", "MOVE old 1"))
            assertEquals(1L, client.connection().say(line), line);
        for (var line : List.of("HEXPIRE h 900", "HPEXPIRE h 800000", "HEXPIREAT h 9000000000",
                "HPEXPIREAT h 8000000000000"))
            assertEquals(List.of(1L), client.connection().say(line + " FIELDS 1 f"), line);
    }
}
