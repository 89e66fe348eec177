package org.bellwether.tests.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.CommandObjects;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisProtocol;

/// Redis Cluster clients find the leader, read from replicas, and fail over to the next leader by themselves.
@Timeout(300)
abstract class RedisClusterCases {
    private static final int CLIENTS = 3;
    private static final int READS = 200;

    private final TestCluster cluster;

    RedisClusterCases(TestCluster cluster) {
        this.cluster = cluster;
    }

    private redis.clients.jedis.RedisClusterClient jedis(
            DefaultJedisClientConfig.Builder config) {
        var nodes = cluster.nodes().stream()
                .map(node -> new HostAndPort("127.0.0.1", cluster.respCluster(node).port()))
                .collect(Collectors.toSet());
        return redis.clients.jedis.RedisClusterClient.builder().nodes(nodes)
                .clientConfig(config.timeoutMillis(6_000).build()).build();
    }

    @Test
    @Tag("long")
    void jedisFailsOverToTheNextLeader() throws Exception {
        var clients = new ArrayList<redis.clients.jedis.RedisClusterClient>();
        try {
            List<Supplier<Long>> counting = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                var client = jedis(ApplicationUser.jedisConfig());
                clients.add(client);
                counting.add(() -> client.incr("jedis:counter"));
            }
            assertEquals(3, clients.getFirst().getClusterNodes().size());
            // After a lost connection, Jedis sends the command again, although it may have been applied.
            cluster.restart(Counting.throughFailover(cluster, counting,
                    () -> clients.getFirst().get("jedis:counter"), CLIENTS));
        } finally {
            clients.forEach(redis.clients.jedis.RedisClusterClient::close);
        }
    }

    @Test
    void jedisReadsFromReplicas() {
        int leader = cluster.awaitLeader(cluster.nodes());
        var get = new CommandObjects(RedisProtocol.RESP3).get("jedis:near");
        try (var client = jedis(
                ApplicationUser.jedisConfig().readOnlyForRedisClusterReplicas())) {
            assertEquals("OK", client.set("jedis:near", "1"));
            cluster.awaitLevel();
            assertEquals("1", client.executeCommandToReplica(get));
            var served = new Served(cluster, cluster::respCluster);
            for (int i = 0; i < READS; i++)
                assertEquals("1", client.executeCommandToReplica(get));
            served.expectByReplicas(leader, READS);
        }
    }

    /// Some client libraries never ask again after an answer without slots.
    @Test
    void slotsAlwaysHaveANode() {
        int leader = cluster.awaitLeader(cluster.nodes());
        long before = cluster.respCluster(leader).port();
        var others = cluster.nodes().stream().filter(node -> node != leader).toList();
        cluster.kill(leader);
        for (int node : others) {
            try (var client = ApplicationUser.connect(cluster.respCluster(node))) {
                Await.until("another leader's slots", () -> {
                    var shards = (List<?>) client.sendCommand(Protocol.Command.CLUSTER, "SLOTS");
                    var master = (List<?>) ((List<?>) shards.getFirst()).get(2);
                    return (long) master.get(1) != before;
                });
            }
        }
        cluster.restart(leader);
    }

    @Test
    @Tag("long")
    void lettuceReadsFromReplicasAndFailsOver() throws Exception {
        var uris = cluster.nodes().stream()
                .map(node -> ApplicationUser.uri(cluster.respCluster(node))
                        .withTimeout(Duration.ofSeconds(6)).build())
                .toList();
        var library = RedisClusterClient.create(uris);
        library.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .adaptiveRefreshTriggersTimeout(Duration.ofMillis(200)).build())
                .build());
        try {
            List<StatefulRedisClusterConnection<String, String>> clients = new ArrayList<>();
            List<Supplier<Long>> counting = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                var client = library.connect();
                clients.add(client);
                counting.add(() -> client.sync().incr("lettuce:counter"));
            }
            readFromReplicas(clients.getFirst());
            cluster.restart(Counting.throughFailover(cluster, counting,
                    () -> clients.getFirst().sync().get("lettuce:counter"), 0));
        } finally {
            library.shutdown();
        }
    }

    private void readFromReplicas(StatefulRedisClusterConnection<String, String> client) {
        int leader = cluster.awaitLeader(cluster.nodes());
        var redis = client.sync();
        assertEquals("OK", redis.set("lettuce:near", "1"));
        assertEquals(3, client.getPartitions().size());
        client.setReadFrom(ReadFrom.REPLICA);
        Await.until("the write on a replica", () -> "1".equals(redis.get("lettuce:near")));
        cluster.awaitLevel();
        assertTrue(redis.clusterInfo().contains("cluster_state:ok"));
        var served = new Served(cluster, cluster::respCluster);
        for (int i = 0; i < READS; i++)
            assertEquals("1", redis.get("lettuce:near"));
        served.expectByReplicas(leader, READS);
        client.setReadFrom(ReadFrom.UPSTREAM);
    }
}
