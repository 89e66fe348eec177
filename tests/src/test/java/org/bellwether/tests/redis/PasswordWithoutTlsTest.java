package org.bellwether.tests.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.bellwether.api.Address;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.exceptions.JedisDataException;

/// A secure cluster serves applications that have a password, no TLS, and no password for Sentinel.
@Tag("integration")
@Timeout(180)
class PasswordWithoutTlsTest {
    private static final String PASSWORD = "password-of-app";
    private static final int TIMEOUT_MILLIS = 60_000;

    @Test
    void redisClientsNeedOnlyThePassword_andOtherPortsStayProtected(@TempDir Path dir)
            throws Exception {
        var file = Files.writeString(dir.resolve("password"), PASSWORD);
        var config = Files.writeString(dir.resolve("bell.conf"),
                "resp-plain = true\nopen-sentinel = true\nresp-password-file = " + file);
        try (var cluster = TestCluster.secureWithEtcd(dir, 1, "--config", config.toString())) {
            cluster.awaitReady(1);
            assertEquals(1, countWithJedis(cluster.resp(1)));
            assertEquals(2, countWithLettuce(cluster.resp(1)));
            for (var port : List.of(cluster.resp(1), cluster.respCluster(1))) {
                try (var client = new Jedis(port.host(), port.port(), TIMEOUT_MILLIS)) {
                    assertEquals("NOAUTH Authentication required.",
                            assertThrows(JedisDataException.class, () -> client.get("k"))
                                    .getMessage());
                    client.auth(PASSWORD);
                    assertEquals("2", client.get("k"));
                }
            }
            for (var port : List.of(cluster.http(1), cluster.etcd(1), cluster.peer(1)))
                assertRequiresTls(port);
        }
    }

    private static DefaultJedisClientConfig.Builder patient() {
        return DefaultJedisClientConfig.builder().timeoutMillis(TIMEOUT_MILLIS);
    }

    private static long countWithJedis(Address sentinel) {
        try (var client = RedisSentinelClient.builder().masterName("mymaster")
                .sentinels(Set.of(new HostAndPort(sentinel.host(), sentinel.port())))
                .clientConfig(patient().password(PASSWORD).build())
                .sentinelClientConfig(patient().build()).build()) {
            return client.incr("k");
        }
    }

    private static long countWithLettuce(Address sentinel) {
        var uri = RedisURI.Builder.sentinel(sentinel.host(), sentinel.port(), "mymaster")
                .withPassword(PASSWORD.toCharArray()).build();
        try (var library = RedisClient.create();
                var client = MasterReplica.connect(library, StringCodec.UTF8, uri)) {
            return client.sync().incr("k");
        }
    }

    private static void assertRequiresTls(Address port) throws IOException {
        try (var socket = new Socket(port.host(), port.port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("GET /v1/kv/k HTTP/1.0\r\n\r\n".getBytes(ISO_8859_1));
            var reply = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            assertTrue(reply.contains("TLS"), reply);
        }
    }
}
