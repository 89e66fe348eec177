package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends random commands to a real Redis and to a node. Every reply must be the same, except for the differences that
/// `docs/redis-compatibility.md` lists. `-Dbellwether.differential.sequences=N` sets the number of sequences,
/// `-Dbellwether.differential.seed=S` the seed.
@NeedsRedis
@Timeout(600)
class DifferentialTest {
    private static final int SEQUENCES = Integer.getInteger("bellwether.differential.sequences",
            400);
    /// Fewer than the other sequences, because consecutive writes wait for a real disk.
    private static final int PIPELINES = Integer.getInteger("bellwether.differential.pipelines",
            SEQUENCES / 5);
    private static final long SEED = Long.getLong("bellwether.differential.seed", 1);
    private static final int DIFFERENCES_MAX = 5;

    /// Runs the commands of one seed.
    @FunctionalInterface
    private interface Attempt {
        /// @return null if all replies are equal; else the conversation up to the difference
        @Nullable
        String with(long seed) throws Exception;
    }

    @TempDir
    Path dir;

    /// Uses two clients that take turns and a subscriber.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void everyReplyIsTheSame(int protocol) throws Exception {
        try (var redis = new RealRedis(dir);
                var node = new RealNode();
                var a = new RespPair("A", redis.connect(), node.connect());
                var b = new RespPair("B", redis.connect(), node.connect());
                var listener = new RespPair("L", redis.connect(), node.connect())) {
            expectNoDifference(SEQUENCES,
                    seed -> new Talk(seed, protocol, List.of(a, b), listener).hold());
        }
    }

    /// Sends all commands at once to a node with a log on a real disk.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void everyReplyToAPipelineIsTheSame(int protocol) throws Exception {
        try (var redis = new RealRedis(dir);
                var node = new RealNode(dir.resolve("node"));
                var client = new RespPair("A", redis.connect(), node.connect())) {
            expectNoDifference(PIPELINES, seed -> new Pipeline(seed, protocol).hold(client));
        }
    }

    private static void expectNoDifference(int count, Attempt attempt) throws Exception {
        var differences = new ArrayList<String>();
        for (long seed = SEED; seed < SEED + count
                && differences.size() < DIFFERENCES_MAX; seed++) {
            var difference = attempt.with(seed);
            if (difference != null) differences.add("seed " + seed + "\n" + difference);
        }
        assertEquals(List.of(), differences, () -> String.join("\n\n", differences));
    }
}
