package org.bellwether.tests.redis;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.sync.RedisCommands;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node closes a connection whose pipeline has a failed write. With their default settings,
/// ioredis and Lettuce then resend each command that has no reply, so none of those may have run.
///
/// Each key is a list with a connection of its own, which reports lines of the form `KEY EVENT`.
/// The events are `acknowledged JOB`, `failed JOB ERROR`, `reconnected` and `finished`.
@Tag("long")
@Timeout(300)
class ResendingClientsTest {
    private static final List<String> KEYS = List.of("ioredis-plain", "ioredis-mixed",
            "ioredis-multi", "ioredis-pipeline", "lettuce-plain", "lettuce-mixed", "lettuce-multi");
    /// Longer than the timeout of a request.
    private static final Duration OUTAGE_MIN = Duration.ofSeconds(7);
    /// Lettuce itself reorders commands that it gets while a connection closes, so its jobs end
    /// this long into the outage. Those of ioredis continue.
    private static final Duration LETTUCE_SENDING = Duration.ofSeconds(2);

    private final Queue<String> lettuceLines = new ConcurrentLinkedQueue<>();
    private volatile boolean stopsLettuce;

    @ParameterizedTest(name = "through the leader: {0}")
    @ValueSource(booleans = {false, true})
    void jobsAreStoredOnceAndInOrderAcrossALossOfQuorum(boolean usesLeader, @TempDir Path dir)
            throws Exception {
        var script = ApplicationCluster.node("resending.js");
        try (var cluster = TestCluster.withRedis(dir)) {
            int leader = cluster.awaitLeader(cluster.nodes());
            int node = usesLeader ? leader : cluster.others(leader).getFirst();
            try (var ioredis = BellProcess.startAs(script, "" + cluster.resp(node).port());
                    var lettuce = RedisClient.create("redis://" + cluster.resp(node))) {
                KEYS.stream().filter(key -> key.startsWith("lettuce")).forEach(
                        key -> Thread.ofPlatform().daemon().start(() -> produce(lettuce, key)));
                awaitEach(ioredis, "acknowledged");

                cluster.others(node).forEach(other -> cluster.signal(other, "STOP"));
                Thread.sleep(LETTUCE_SENDING);
                stopsLettuce = true;
                Thread.sleep(OUTAGE_MIN.minus(LETTUCE_SENDING));
                awaitEach(ioredis, "failed");
                awaitEach(ioredis, "reconnected");
                cluster.others(node).forEach(other -> cluster.signal(other, "CONT"));
                for (var key : KEYS)
                    Await.until("the recovery of " + key, () -> key.startsWith("lettuce")
                            || events(ioredis, key, "").getLast().startsWith("acknowledged"));
                ioredis.type("stop");
                awaitEach(ioredis, "finished");

                var reader = lettuce.connect().sync();
                assertAll(KEYS.stream().map(key -> () -> check(ioredis, reader, key)));
            } finally {
                stopsLettuce = true;
            }
        }
    }

    private void check(BellProcess ioredis, RedisCommands<String, String> reader, String key) {
        var list = reader.lrange(key, 0, -1);
        var stored = Set.copyOf(list);
        assertEquals(0, list.size() - stored.size(), key + " has duplicates");
        for (int i = 1; i < list.size(); i++)
            assertTrue(Integer.parseInt(list.get(i - 1)) < Integer.parseInt(list.get(i)),
                    key + " is out of order: " + list.subList(i - 1, i + 1));
        for (var job : events(ioredis, key, "acknowledged "))
            assertTrue(stored.contains(job), key + " has lost " + job);
        for (var failure : events(ioredis, key, "failed "))
            assertFalse(stored.contains(failure.split(" ", 2)[0]) && !failure.contains("UNKNOWN"),
                    key + " has stored " + failure);
        if (key.endsWith("multi"))
            assertTrue(list.equals(reader.lrange(key + "-copy", 0, -1)),
                    key + " has half of a transaction");
    }

    /// Returns the rest of each line that reports this event.
    private List<String> events(BellProcess ioredis, String key, String event) {
        var prefix = key + " " + event;
        return Stream.concat(ioredis.lines().stream(), lettuceLines.stream())
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length())).toList();
    }

    private void awaitEach(BellProcess ioredis, String event) {
        for (var key : KEYS)
            Await.until(key + " " + event, () -> !events(ioredis, key, event).isEmpty());
    }

    /// Does with Lettuce what `resending.js` does with ioredis.
    private void produce(RedisClient lettuce, String key) {
        var connection = lettuce.connect();
        connection.addListener(new RedisConnectionStateListener() {
            @Override
            public void onRedisConnected(RedisChannelHandler<?, ?> handler, SocketAddress address) {
                lettuceLines.add(key + " reconnected");
            }
        });
        var reported = new ArrayList<CompletableFuture<?>>();
        while (!stopsLettuce) {
            var job = Integer.toString(reported.size());
            reported.add(push(connection.async(), key, job)
                    .handle((_, error) -> lettuceLines.add(error == null
                            ? key + " acknowledged " + job
                            : key + " failed " + job + " " + error))
                    .toCompletableFuture());
            if (reported.size() % 20 == 0) LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        reported.forEach(CompletableFuture::join);
        lettuceLines.add(key + " finished");
    }

    private static CompletionStage<?> push(RedisAsyncCommands<String, String> redis, String key,
            String job) {
        if (key.endsWith("multi")) {
            var _ = redis.multi();
            var _ = redis.rpush(key, job);
            var _ = redis.rpush(key + "-copy", job);
            return redis.exec();
        }
        if (key.endsWith("mixed")) {
            var _ = redis.llen(key);
        }
        return redis.rpush(key, job);
    }
}
