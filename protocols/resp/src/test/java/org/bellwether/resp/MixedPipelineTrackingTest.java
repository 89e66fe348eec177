package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A client caches what its mixed pipelines read, while another client writes the same keys. Extra
/// invalidations are allowed, but no cached value may stay stale.
@Timeout(120)
class MixedPipelineTrackingTest {
    private static final int SEEDS = Integer.getInteger("bellwether.pipelines.seeds", 10);
    private static final int KEYS = 6;
    /// Each changes its key, which is the last word.
    private static final List<String> WRITES = List.of("INCR #", "INCR #", "GETDEL #",
            "MULTI; INCR #; EXEC", "EVAL return(redis.call('incr',KEYS[1])) 1 #");

    @Test
    void noCachedValueStaysStale(@TempDir Path dir) throws Exception {
        try (var ports = new RespCluster(dir)) {
            var other = ports.connect(ports.cluster.leader());
            for (var node : ports.leaderAndReplica()) {
                for (var mode : List.of("on", "on OPTIN", "on NOLOOP", "on BCAST")) {
                    try (var client = ports.connect(node)) {
                        var cache = new TrackedCache(client, mode);
                        int checked = 0;
                        for (int seed = 0; seed < SEEDS; seed++)
                            checked += run(seed, cache, other);
                        assertTrue(checked > 0, "nothing was cached with " + mode);
                    }
                }
            }
        }
    }

    /// Returns the number of values that were cached after the pipeline.
    private static int run(int seed, TrackedCache cache, RespClient other) throws IOException {
        var random = new SplittableRandom(seed);
        var lines = new ArrayList<String>();
        for (int i = 0; i < 20; i++) {
            var line = random.nextBoolean() ? "GET #" : WRITES.get(random.nextInt(WRITES.size()));
            lines.add(line.replace("#", "k" + random.nextInt(KEYS)));
        }
        var where = "seed " + seed + ", tracking " + cache.mode + ": " + lines;
        other.line("INCR k" + random.nextInt(KEYS));
        cache.run(String.join("; ", lines));
        other.read();
        cache.awaitInvalidations(other);
        int cached = cache.values.size();
        for (var entry : cache.values.entrySet()) {
            assertEquals(entry.getValue(), other.say("GETSET " + entry.getKey() + " " + -seed),
                    entry.getKey() + " with " + where);
        }
        cache.awaitInvalidations(other);
        assertEquals(Map.of(), cache.values, where);
        return cached;
    }

    private static final class TrackedCache {
        final Map<String, Object> values = new HashMap<>();
        final String mode;
        private final RespClient client;

        TrackedCache(RespClient client, String mode) throws IOException {
            this.client = client;
            this.mode = mode;
            assertEquals("+OK", client.sayAll("HELLO 3; CLIENT TRACKING " + mode).getLast());
        }

        void run(String pipeline) throws IOException {
            var sent = mode.contains("OPTIN")
                    ? pipeline.replace("GET ", "CLIENT CACHING yes; GET ")
                    : pipeline;
            client.lines(sent);
            for (var line : RespClient.split(sent)) {
                var reply = client.read();
                while (invalidates(reply))
                    reply = client.read();
                var key = line.substring(line.lastIndexOf(' ') + 1);
                if (line.startsWith("GET "))
                    values.put(key, reply);
                else if (mode.contains("NOLOOP")) values.remove(key);
            }
        }

        /// Invalidations arrive in the order of their writes, so that of a new write is the last.
        void awaitInvalidations(RespClient other) throws IOException {
            run("GET barrier");
            other.say("INCR barrier");
            while (values.containsKey("barrier"))
                assertTrue(invalidates(client.read()));
        }

        private boolean invalidates(Object reply) {
            if (!(reply instanceof List<?> push && push.getFirst().equals("push"))) return false;
            if (push.getLast() instanceof List<?> keys)
                keys.forEach(values::remove);
            else
                values.clear();
            return true;
        }
    }
}
