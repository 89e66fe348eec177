package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

/// A cache above `maxmemory`, which now and then deletes 20 MB at once. The sessions beside it are its
/// oldest keys, and none may be evicted.
final class PageCache implements SoakApplication {
    static final List<String> SESSIONS = RoamingRedis.keys("session:", 300);
    private static final String RENDER = """
            for _, key in ipairs(KEYS) do redis.call('SET', key, key:rep(math.floor(ARGV[1] / #key))) end
            return 0""";
    private static final int KEYS_PER_SCRIPT = 20;
    private static final int LIMIT_BYTES = 32 << 20;
    private static final int PAGE_BYTES = 16_000;
    private static final int PAGES_THAT_FIT = LIMIT_BYTES / PAGE_BYTES;
    private static final List<String> PAGES = RoamingRedis.keys("cache:page:", 4 * PAGES_THAT_FIT);
    private static final List<String> REPORTS = RoamingRedis.keys("cache:report:", 200);

    private final SoakRun run;
    private final RoamingRedis visitor;
    private final RoamingRedis batch;

    PageCache(SoakRun run, SharedCluster cluster) {
        this.run = run;
        this.visitor = RoamingRedis.of(run, cluster, "visitor");
        this.batch = RoamingRedis.of(run, cluster, "batch");
    }

    @Override
    public void start() {
        run.retry(() -> {
            batch.call(redis -> redis.configSet(Map.of("maxmemory", Integer.toString(LIMIT_BYTES),
                    "maxmemory-policy", "allkeys-lru", "maxmemory-prefixes", "cache:")));
            batch.setAll(SESSIONS, key -> key, new SetParams());
            render(PAGES.subList(0, PAGES_THAT_FIT * 9 / 8), PAGE_BYTES);
        });
        run.repeat("cache", Duration.ofMillis(500), this::visit);
        run.repeat("cache-purge", Duration.ofMinutes(4), _ -> purge());
    }

    /// A script makes the values, because the test's own JVM encrypts slowly.
    private void render(List<String> keys, int bytes) {
        for (int from = 0; from < keys.size(); from += KEYS_PER_SCRIPT) {
            var part = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_SCRIPT));
            run.retry(() -> batch
                    .call(redis -> redis.eval(RENDER, part, List.of(Integer.toString(bytes)))));
        }
    }

    private static String contentOf(String page) {
        return page.repeat(PAGE_BYTES / page.length());
    }

    private void visit(Random random) {
        var keys = random.ints(5, 0, PAGES.size()).mapToObj(PAGES::get).toList();
        var pages = visitor.call(redis -> redis.mget(keys.toArray(String[]::new)));
        var misses = new ArrayList<String>();
        for (int i = 0; i < keys.size(); i++) {
            if (pages.get(i) == null)
                misses.add(keys.get(i));
            else
                assertTrue(pages.get(i).equals(contentOf(keys.get(i))),
                        keys.get(i) + " is corrupt");
        }
        visitor.setAll(misses, PageCache::contentOf, new SetParams());
    }

    private void purge() {
        run.pause(Duration.ofSeconds(45));
        run.retry(() -> {
            checkSize();
            render(REPORTS, 100_000);
            batch.call(redis -> redis.unlink(REPORTS.toArray(String[]::new)));
            checkSessions(batch.call(PageCache::readSessions));
        });
    }

    /// The limit is soft, so only a lasting excess fails.
    private void checkSize() {
        int pages = batch.call(redis -> redis.keys("cache:page:*")).size();
        if (pages > PAGES_THAT_FIT * 11 / 10)
            throw new OutageException(pages + " pages exceed maxmemory");
    }

    static List<String> readSessions(Jedis redis) {
        return redis.mget(SESSIONS.toArray(String[]::new));
    }

    static void checkSessions(List<String> values) {
        assertEquals(List.of(), SESSIONS.stream().filter(key -> !values.contains(key)).toList(),
                "protected keys are gone");
    }

    @Override
    public void finish() {
        run.retry(this::checkSize);
        run.retry(() -> checkSessions(batch.call(PageCache::readSessions)));
    }
}
