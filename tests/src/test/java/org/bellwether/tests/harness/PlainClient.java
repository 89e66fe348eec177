package org.bellwether.tests.harness;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.bellwether.api.Address;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.csc.CacheConfig;

/// A Redis client that is connected to one server.
public interface PlainClient extends AutoCloseable {
    /// Longer than the 5 s after which a node answers that it found no leader.
    int TIMEOUT_MILLIS = 6_000;

    String set(String key, String value);

    long incr(String key);

    @Override
    void close();

    static RedisClient jedis(Address server) {
        return jedis(server, DefaultJedisClientConfig.builder());
    }

    static RedisClient jedis(Address server, DefaultJedisClientConfig.Builder config) {
        return RedisClient.builder().hostAndPort(new HostAndPort(server.host(), server.port()))
                .clientConfig(config.timeoutMillis(TIMEOUT_MILLIS).build()).build();
    }

    /// Returns a client that caches the values it reads (`CLIENT TRACKING`).
    static RedisClient jedisWithCache(Address server, DefaultJedisClientConfig.Builder config) {
        return RedisClient.builder().hostAndPort(new HostAndPort(server.host(), server.port()))
                .clientConfig(config.timeoutMillis(TIMEOUT_MILLIS)
                        .protocol(RedisProtocol.RESP3).build())
                .cacheConfig(CacheConfig.builder().build()).build();
    }

    record OfJedis(RedisClient client) implements PlainClient {
        @Override
        public String set(String key, String value) {
            return client.set(key, value);
        }

        @Override
        public long incr(String key) {
            return client.incr(key);
        }

        @Override
        public void close() {
            client.close();
        }
    }

    static StatefulRedisConnection<String, String> lettuce(io.lettuce.core.RedisClient library,
            RedisURI.Builder server) {
        library.setOptions(ClientOptions.builder()
                // Otherwise a command waits until its server is back, and is sent again.
                .autoReconnect(false).build());
        return library.connect(server.withTimeout(Duration.ofMillis(TIMEOUT_MILLIS)).build());
    }

    record OfLettuce(StatefulRedisConnection<String, String> connection) implements PlainClient {
        @Override
        public String set(String key, String value) {
            return connection.sync().set(key, value);
        }

        @Override
        public long incr(String key) {
            return connection.sync().incr(key);
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    /// A client for several servers. After an error it uses the next server.
    final class Roaming {
        private final List<PlainClient> clients;
        private int use;

        /// @param first index of the first server to use
        public Roaming(List<PlainClient> clients, int first) {
            this.clients = clients;
            this.use = first;
        }

        public <T> T ask(Function<PlainClient, T> question) {
            try {
                return question.apply(clients.get(use % clients.size()));
            } catch (RuntimeException unsure) {
                use++;
                throw unsure;
            }
        }
    }
}
