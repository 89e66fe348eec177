package org.bellwether.tests.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.KeyValue;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.SetArgs;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.bellwether.api.Address;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.PlainClient;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.SetParams;

/// Jedis and Lettuce use a cluster as if it was a Redis server.
@Timeout(300)
abstract class SingleServerCases {
    private static final String EVENT = "__keyevent@0__:";
    private static final int READS = 200;

    private final TestCluster cluster;

    SingleServerCases(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void jedis() {
        try (var first = ApplicationUser.jedis(cluster.resp(1));
                var second = ApplicationUser.jedis(cluster.resp(2))) {
            assertEquals("OK", first.set("jedis", "1"));
            assertEquals("1", second.get("jedis"));
            assertNull(second.set("jedis", "2", SetParams.setParams().nx()));
            assertEquals("OK", second.set("jedis", "2", SetParams.setParams().xx()));
            assertEquals("OK", second.mset("jedis:a", "x", "jedis:b", "y"));
            assertEquals(Arrays.asList("x", "y", null), first.mget("jedis:a", "jedis:b", "none"));
            assertEquals(2, first.exists("jedis:a", "jedis:b", "none"));
            assertEquals(2, first.del("jedis:a", "jedis:b"));
            var replies = new ArrayList<Response<String>>();
            try (var pipeline = first.pipelined()) {
                for (int i = 0; i < 500; i++) {
                    pipeline.set("jedis:p", "v" + i);
                    replies.add(pipeline.get("jedis:p"));
                }
            }
            for (int i = 0; i < replies.size(); i++)
                assertEquals("v" + i, replies.get(i).get());
        }
    }

    @Test
    void lettuce() {
        var client = io.lettuce.core.RedisClient
                .create(ApplicationUser.uri(cluster.resp(2)).build());
        try (var connection = client.connect()) {
            var redis = connection.sync();
            assertEquals("OK", redis.set("lettuce", "1"));
            assertEquals("1", redis.get("lettuce"));
            assertNull(redis.set("lettuce", "2", SetArgs.Builder.nx()));
            assertEquals(List.of(KeyValue.just("lettuce", "1"), KeyValue.empty("none")),
                    redis.mget("lettuce", "none"));
            assertEquals("string", redis.type("lettuce"));
            assertTrue(redis.waitForReplication(1, 1_000) >= 1);
            assertTrue(redis.role().getFirst().toString().matches("master|slave"));
        } finally {
            client.shutdown();
        }
    }

    /// The replica forwards the writes, and later reads on it see them.
    @Test
    void clientOfAReplicaSeesItsOwnWrites() {
        int leader = cluster.awaitLeader(cluster.nodes());
        var replica = cluster.resp(cluster.others(leader).getFirst());
        try (var jedis = ApplicationUser.connect(replica)) {
            assertEquals("OK", jedis.readonly());
            for (int i = 0; i < READS; i++) {
                assertEquals("OK", jedis.set("own", "v" + i));
                assertEquals("v" + i, jedis.get("own"));
            }
        }
    }

    /// Lettuce finds the replicas by `INFO replication`, and measures their latency.
    @Test
    void lettuceFindsReplicasAndReadsFromThem() {
        int leader = cluster.awaitLeader(cluster.nodes());
        var client = io.lettuce.core.RedisClient.create();
        var uri = ApplicationUser.uri(cluster.resp(leader)).build();
        try (var connection = MasterReplica.connect(client, StringCodec.UTF8, uri)) {
            connection.setReadFrom(ReadFrom.REPLICA);
            connection.sync().set("near", "1");
            assertEquals("1", connection.sync().get("near"));
            var served = new Served(cluster, cluster::resp);
            for (int i = 0; i < READS; i++)
                assertEquals("1", connection.sync().get("near"));
            served.expectByReplicas(leader, READS);
        } finally {
            client.shutdown();
        }
    }

    // Client-side caching.

    /// On every node, the client soon sees writes of others, and reads an unchanged key only once.
    @Test
    @Tag("long")
    void jedisCachesValues() {
        for (int node : cluster.nodes()) {
            try (var reader = PlainClient.jedisWithCache(cluster.resp(node),
                    ApplicationUser.jedisConfig());
                    var writer = ApplicationUser.jedis(cluster.resp(1 + node % 3))) {
                var cache = reader.getCache();
                writer.set("copied", "0");
                // A write that is applied during the read invalidates the copy right after the reply.
                cluster.awaitLevel();
                for (int i = 0; i < READS; i++)
                    assertEquals("0", reader.get("copied"));
                assertTrue(cache.getStats().getHitCount() >= READS - 1,
                        () -> cache.getStats().toString());
                for (int i = 1; i <= READS; i++) {
                    var value = Integer.toString(i);
                    writer.set("copied", value);
                    Await.until(() -> value + " by n" + node + ", " + cache.getStats(),
                            () -> reader.get("copied").equals(value));
                }
                writer.del("copied");
                Await.until("its end", () -> reader.get("copied") == null);
            }
        }
    }

    @Test
    @SuppressWarnings("deprecation") // Lettuce has no other cache, and applications use this one
    void lettuceCachesValues() {
        var library = io.lettuce.core.RedisClient.create();
        int node = cluster.others(cluster.awaitLeader(cluster.nodes())).getFirst();
        try (var connection = PlainClient.lettuce(library, ApplicationUser.uri(cluster.resp(node)));
                var writer = ApplicationUser.jedis(cluster.resp(1))) {
            var copies = new ConcurrentHashMap<String, String>();
            var cache = ClientSideCaching.enable(CacheAccessor.forMap(copies), connection,
                    TrackingArgs.Builder.enabled().noloop());
            for (int i = 0; i < READS; i++) {
                var value = Integer.toString(i);
                writer.set("copied by lettuce", value);
                Await.until(() -> value + " instead of " + copies,
                        () -> value.equals(cache.get("copied by lettuce")));
            }
        } finally {
            library.shutdown();
        }
    }

    // Publish and subscribe.

    /// Every subscriber gets a message, whatever nodes and ports the publisher and the subscriber use.
    @Test
    void messageReachesSubscribersOnEveryNode() {
        var heard = new ConcurrentLinkedQueue<String>();
        var library = io.lettuce.core.RedisClient.create();
        try {
            for (int node : cluster.nodes()) {
                listen(library, cluster.resp(node), node + " heard ", heard, "news");
                listen(library, cluster.respCluster(node), node + " in the cluster heard ", heard,
                        "news");
            }
            var expected = new TreeSet<String>();
            for (int node : cluster.nodes()) {
                try (var speaker = ApplicationUser.jedis(cluster.resp(node))) {
                    speaker.publish("news", "n" + node);
                }
                for (int other : cluster.nodes()) {
                    expected.add(other + " heard news n" + node);
                    expected.add(other + " in the cluster heard news n" + node);
                }
            }
            Await.until(() -> expected + " in " + heard, () -> heard.containsAll(expected));
            assertEquals(expected.size(), heard.size(), () -> "not once each: " + heard);
        } finally {
            library.shutdown();
        }
    }

    private static void listen(io.lettuce.core.RedisClient library, Address server, String who,
            Queue<String> heard, String pattern) {
        var connection = library.connectPubSub(ApplicationUser.uri(server).build());
        connection.addListener(new RedisPubSubAdapter<String, String>() {
            @Override
            public void message(String by, String channel, String message) {
                heard.add(who + channel + " " + message);
            }
        });
        connection.sync().psubscribe(pattern);
    }

    /// A replica reports changes that came through another node, and expired keys.
    @Test
    void replicaSendsKeyspaceNotifications() {
        int leader = cluster.awaitLeader(cluster.nodes());
        var heard = new ConcurrentLinkedQueue<String>();
        var library = io.lettuce.core.RedisClient.create();
        try (var speaker = ApplicationUser.jedis(cluster.resp(leader))) {
            int replica = cluster.others(leader).getFirst();
            listen(library, cluster.resp(replica), "", heard, "__key*__:*");
            try (var client = ApplicationUser.jedis(cluster.resp(replica))) {
                assertEquals("OK", client.configSet("notify-keyspace-events", "KEA"));
            }
            speaker.set("told", "1", SetParams.setParams().px(50));
            Await.until(() -> "its end in " + heard,
                    () -> heard.contains("__keyevent@0__:expired told"));
            speaker.incr("told");
            speaker.rename("told", "told:other");
            speaker.del("told:other");
            Await.until(() -> "the last in " + heard,
                    () -> heard.contains("__keyevent@0__:del told:other"));
            assertEquals(List.of("set told", "expire told", "expired told", "incrby told",
                    "rename_from told", "rename_to told:other", "del told:other"),
                    heard.stream().filter(each -> each.startsWith(EVENT))
                            .map(each -> each.substring(EVENT.length())).toList());
            assertEquals(heard.size() / 2,
                    heard.stream().filter(each -> each.startsWith("__keyspace@0__:told")).count());
            try (var client = ApplicationUser.jedis(cluster.resp(replica))) {
                assertEquals("OK", client.configSet("notify-keyspace-events", ""));
            }
        } finally {
            library.shutdown();
        }
    }
}
