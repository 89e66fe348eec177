package org.bellwether.resp;

import static org.bellwether.resp.CacheClient.VALUE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Setting;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays one seeded trace against Redis and against a node under each policy, and compares which
/// classes of keys survive. It prints their shares.
@Tag("long")
@Timeout(300)
@NeedsRedis
class EvictionDifferentialTest {
    private static final long SEED = Long.getLong("bellwether.differential.seed", 1);
    private static final int KEYS = 1_000;
    /// In percent of a class. Both servers choose by samples.
    private static final int NOISE = 5;
    /// Redis prefers one class to another if it keeps so much more of it.
    private static final int PREFERENCE = 25;

    private final Random random = new Random(SEED);

    /// In the order in which they are written.
    private enum KeyClass {
        /// Read often, but long ago.
        FREQUENT(86_400),
        /// Read once, just before the cache overflows.
        RECENT(86_400),
        /// Never read, and without an expiry time.
        LASTING(0),
        /// Visited by `TTL`, `TYPE` and `EXISTS`, just before the cache overflows.
        DESCRIBED(86_400),
        /// Never read, and expiring soon.
        SHORT(3_600),
        /// Never read; these fill the cache.
        IDLE(7_200),
        /// Each of these needs an eviction.
        NEW(7_200);

        final int seconds;

        KeyClass(int seconds) {
            this.seconds = seconds;
        }

        int count() {
            return this == NEW ? 3 * KEYS : this == IDLE ? 2 * KEYS : KEYS;
        }

        /// The classes alternate in key order.
        String key() {
            return "#:" + name().charAt(0);
        }
    }

    static Stream<String> policies() {
        return Setting.POLICIES.stream().filter(policy -> !policy.equals("noeviction"));
    }

    @ParameterizedTest
    @MethodSource("policies")
    void theSameClassesOfKeysSurvive(String policy, @TempDir Path dir) throws Exception {
        assumeTrue(RealRedis.hasVersion8() || !policy.endsWith("lrm"), "Redis 7 has no LRM");
        try (var redis = new RealRedis(dir,
                Objects.requireNonNullElse(RealRedis.version8(), RealRedis.version7()));
                var node = new RealNode(Files.createDirectory(dir.resolve("node")));
                var theirs = new CacheClient(redis.connect());
                var ours = new CacheClient(node.connect())) {
            ours.awaitReady();
            // Otherwise the result depends on when a minute of the wall clock ends.
            theirs.say("CONFIG SET lfu-decay-time 0");
            replay(policy, theirs, ours);
            var expected = survivors(theirs);
            var actual = survivors(ours);
            var report = policy + ", seed " + SEED + ": " + actual + ", Redis " + expected;
            System.out.println(report);
            assertSameChoice(expected, actual, report);
            if (policy.startsWith("volatile")) assertEquals(100, actual.get(KeyClass.LASTING));
        }
    }

    /// Redis blurs the border between the classes that go and those that stay, so the shares of the
    /// classes at that border differ.
    private static void assertSameChoice(Map<KeyClass, Long> redis, Map<KeyClass, Long> ours,
            String report) {
        assertEquals(total(redis), total(ours), total(redis) * NOISE / 100, report);
        redis.forEach((keys, percent) -> {
            long kept = ours.getOrDefault(keys, 0L);
            if (percent >= 100 - NOISE) assertTrue(kept >= 100 - NOISE, report);
            redis.forEach((other, less) -> assertTrue(percent - less < PREFERENCE
                    || kept + NOISE >= ours.getOrDefault(other, 0L), report));
        });
    }

    private static double total(Map<KeyClass, Long> percents) {
        return percents.entrySet().stream()
                .mapToDouble(each -> each.getKey().count() * each.getValue() / 100.0).sum();
    }

    private void replay(String policy, CacheClient theirs, CacheClient ours) {
        var phases = List.of(
                List.of("CONFIG SET maxmemory 1gb maxmemory-policy " + policy),
                join(writes(KeyClass.FREQUENT), lines("GET %s", KeyClass.FREQUENT, 10)),
                writes(KeyClass.RECENT), writes(KeyClass.LASTING), writes(KeyClass.DESCRIBED),
                writes(KeyClass.SHORT), writes(KeyClass.IDLE),
                join(lines("GET %s", KeyClass.RECENT, 1),
                        Stream.of("TTL %s", "TYPE %s", "EXISTS %s")
                                .flatMap(look -> lines(look, KeyClass.DESCRIBED, 1).stream())
                                .toList()));
        for (var phase : phases) {
            theirs.send(phase);
            long clock = theirs.info("lru_clock");
            ours.send(phase);
            // Redis notes the time of a use in whole seconds.
            if (policy.contains("-lr"))
                Await.eagerly("Redis's clock", () -> theirs.info("lru_clock") != clock);
        }
        long limit = ours.info("used_memory_dataset");
        ours.say("CONFIG SET maxmemory " + limit);
        theirs.say("CONFIG SET maxmemory " + theirs.info("used_memory"));
        var overflow = writes(KeyClass.NEW);
        theirs.send(overflow);
        ours.send(overflow);
        Await.eagerly("evictions", () -> ours.info("used_memory_dataset") <= limit);
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private List<String> writes(KeyClass keys) {
        return lines("SET %s " + VALUE + (keys.seconds == 0 ? "" : " EX " + keys.seconds), keys, 1);
    }

    private List<String> lines(String format, KeyClass keys, int times) {
        var line = format.replace("%s", keys.key());
        var lines = new ArrayList<>(IntStream.range(0, times * keys.count())
                .mapToObj(i -> line.replace("#", Integer.toString(i / times))).toList());
        Collections.shuffle(lines, random);
        return lines;
    }

    /// In percent.
    private static Map<KeyClass, Long> survivors(CacheClient server) {
        var survivors = new EnumMap<KeyClass, Long>(KeyClass.class);
        for (var keys : KeyClass.values())
            survivors.put(keys, 100 * server.present(keys.count(), keys.key()) / keys.count());
        return survivors;
    }
}
