package org.bellwether.tests.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.net.Socket;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.PlainClient;
import org.bellwether.tests.harness.TestCluster;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

/// The user `app` of `docs/installing.md`, which has all keys and is no administrator. The clients
/// for Java authenticate by themselves, and need nodes with `--resp-plain`.
final class ApplicationUser {
    static final String NAME = "app";
    static final String PASSWORD = "password-of-app";
    private static final String OK = "+OK\r\n";

    private ApplicationUser() {}

    static DefaultJedisClientConfig.Builder jedisConfig() {
        return DefaultJedisClientConfig.builder().user(NAME).password(PASSWORD);
    }

    /// Returns a client with a pool of connections.
    static RedisClient jedis(Address node) {
        return PlainClient.jedis(node, jedisConfig());
    }

    static Jedis connect(Address node) {
        return new Jedis(node.host(), node.port(),
                jedisConfig().serverDefaultProtocol().timeoutMillis(Await.TIMEOUT_MILLIS).build());
    }

    static RedisURI.Builder uri(Address node) {
        return RedisURI.Builder.redis(node.host(), node.port()).withAuthentication(NAME, PASSWORD);
    }

    /// Returns a dialer that adds TLS and authentication to the connections of a program.
    static LoadBalancer.Dialer dialer(TestCluster cluster)
            throws IOException, InterruptedException {
        var sockets = ClientTls.trusting(cluster.get(1, "/v1/ca.pem")).context().getSocketFactory();
        return node -> authenticate(sockets.createSocket(node.host(), node.port()));
    }

    /// Closes the socket if the authentication fails.
    static Socket authenticate(Socket socket) throws IOException {
        try {
            socket.getOutputStream()
                    .write("AUTH %s %s\r\n".formatted(NAME, PASSWORD).getBytes(UTF_8));
            var reply = new String(socket.getInputStream().readNBytes(OK.length()), UTF_8);
            if (!reply.equals(OK)) throw new IOException("the login failed: " + reply);
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }
}
