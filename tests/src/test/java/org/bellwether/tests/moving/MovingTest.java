package org.bellwether.tests.moving;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/// Moves in from a server under load and out again, while processes are killed.
@Tag("long")
@Timeout(600)
class MovingTest {
    @Test
    void dataMovesInAndOutUnderLoad(@TempDir Path dir) throws Exception {
        moveInAndOut(SourceServer.USUAL, dir);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TEST_REDIS_6", "TEST_REDIS_8", "TEST_VALKEY_9"})
    void soItDoesWithOtherServers(String variable, @TempDir Path dir) throws Exception {
        moveInAndOut(SourceServer.named(variable), dir);
    }

    @Test
    void importedJobsAreRedelivered_andThoseThatTheSourceHasPoppedAreNot(@TempDir Path dir)
            throws Exception {
        try (var source = SourceServer.start(SourceServer.USUAL, dir);
                var cluster = new MovingCluster(dir);
                var redis = source.connect()) {
            cluster.run(0, "config", "redeliver-prefixes", "q");
            redis.rpush("q", "done", "dropped", "waiting");
            cluster.follow(source.url());
            redis.blpop(0, "q");
            cluster.run(0, "import", "finish");
            try (var worker = cluster.connect()) {
                assertEquals("dropped", worker.lpop("q"));
                cluster.nodes.kill(1);
            }
            try (var node = cluster.connect()) {
                Await.until("the job to return", () -> node.llen("q") > 1);
                assertEquals(List.of("dropped", "waiting"), node.lrange("q", 0, -1));
            }
        }
    }

    private static void moveInAndOut(String program, Path dir) throws Exception {
        int writes = 2_500;
        try (var source = SourceServer.start(program, dir);
                var cluster = new MovingCluster(dir);
                var redis = source.connect()) {
            var load = new RandomWrites();
            load.write(redis, 2 * writes);
            restoreEachKey(redis, cluster);
            followThroughFailures(source, cluster, load, writes);
            finishWhileAClientCounts(source, cluster);
            followBack(source, cluster, load, writes);
            exportAndImport(program, source, cluster);
        }
    }

    private static void restoreEachKey(Jedis redis, MovingCluster cluster) {
        try (var node = cluster.connect()) {
            for (var key : Contents.list(redis, "KEYS", "*"))
                Contents.say(node, "RESTORE", key, 0,
                        Objects.requireNonNull(Contents.say(redis, "DUMP", key)));
            Contents.assertSame(Contents.valuesOf(redis, redis), Contents.valuesOf(node, redis));
            node.flushAll();
            if (!Contents.knows(redis, "function")) return;
            redis.functionLoadReplace(
                    "#!lua name=two\nredis.register_function('two', function() return 2 end)");
            node.functionRestore(redis.functionDump());
            assertEquals(2L, Contents.say(node, "FCALL", "two", 0));
            node.functionFlush();
        }
    }

    private static void followThroughFailures(SourceServer source, MovingCluster cluster,
            RandomWrites load, int writes) {
        try (var redis = source.connect()) {
            load.start(source::connect);
            var first = cluster.follow(source.url());
            load.awaitMore(writes);
            first.signal("KILL");
            first.awaitExit();
            load.awaitMore(writes);
            var second = cluster.follow(source.url());
            cluster.killAndRestartLeader();
            Contents.say(redis, "CLIENT", "KILL", "TYPE", "replica");
            load.awaitMore(writes);
            load.stop();

            redis.incr("awaited");
            assertEquals(1, redis.waitReplicas(1, Await.TIMEOUT_MILLIS), second::text);
            assertTrue(redis.info("stats").contains("sync_full:1\r"), second::text);
            try (var node = cluster.connect()) {
                assertTrue(assertThrows(JedisDataException.class, () -> node.set("other", "writer"))
                        .toString().contains("READONLY"));
                // The source may take a moment to remove what has expired.
                Contents.awaitSame(redis, node);
            }
        }
    }

    private static void finishWhileAClientCounts(SourceServer source, MovingCluster cluster) {
        var counted = CompletableFuture.supplyAsync(() -> {
            long count = 0;
            try (var client = source.connect()) {
                while (true) {
                    count = client.incr("counter");
                    LockSupport.parkNanos(1_000_000);
                }
            } catch (JedisException fenced) {
                return count;
            }
        }, task -> Thread.ofPlatform().daemon().start(task));

        var output = cluster.run(0, "import", "finish");

        assertFalse(output.contains("differed"), output);
        try (var redis = source.connect(); var node = cluster.connect()) {
            assertEquals("" + counted.join(), node.get("counter"));
            Contents.assertSame(redis, node);
        }
    }

    private static void followBack(SourceServer source, MovingCluster cluster, RandomWrites load,
            int writes) {
        try (var redis = source.connect()) {
            redis.replicaof(cluster.resp().host(), cluster.resp().port());
            cluster.awaitReplica();
            try (var node = cluster.connect()) {
                Contents.assertSame(redis, node);
                for (var command : List.of("PING", "SWAPDB 0 2", "FLUSHDB", "FLUSHALL")) {
                    Contents.say(node, (Object[]) command.split(" ", -1));
                    load.write(node, command.equals("PING") ? 2 * writes : writes / 4);
                    cluster.awaitReplica();
                    Contents.awaitSame(redis, node);
                }
            }
            assertEquals(1, source.log().split("Full resync from", -1).length - 1, source::log);
            cluster.nodes.kill(1);
            cluster.nodes.restart(1);
            cluster.awaitReplica();
            redis.replicaofNoOne();
            try (var node = cluster.connect()) {
                Contents.assertSame(redis, node);
            }
        }
    }

    private static void exportAndImport(String program, SourceServer source, MovingCluster cluster)
            throws IOException {
        var file = source.dir.resolve("export.rdb");
        try (var redis = source.connect(); var node = cluster.connect()) {
            var format = !Contents.knows(redis, "function")
                    ? "redis-6.2"
                    : !Contents.knows(redis, "hpexpire")
                            ? "redis-7.0"
                            : program.contains("valkey") ? "valkey-9" : "redis-7.4";
            cluster.run(0, "export", file.toString(), "--for", format);
            try (var loaded = SourceServer.startFrom(program, source.dir, file);
                    var client = loaded.connect()) {
                Contents.assertSame(client, node);
            }

            redis.save();
            cluster.run(0, "import", source.dir.resolve("dump.rdb").toString(), "--flush");
            Contents.assertSame(redis, node);
        }
    }
}
