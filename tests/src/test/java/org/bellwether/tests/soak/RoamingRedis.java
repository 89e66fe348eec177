package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.TestCluster;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/// A Redis connection that moves to any node after an outage. For one thread at a time.
final class RoamingRedis implements AutoCloseable {
    private static final Pattern OUTAGE = Pattern.compile("UNKNOWN|CLUSTERDOWN|TRYAGAIN|LOADING");
    /// Otherwise all connections would end up on the node that is never restarted.
    private static final int CALLS_PER_CONNECTION = 300;

    private final SharedCluster cluster;
    private final Random random;
    private @Nullable Jedis connection;
    private int calls;

    private RoamingRedis(SharedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
    }

    static RoamingRedis of(SoakRun run, SharedCluster cluster, String name) {
        return run.own(new RoamingRedis(cluster, run.randomFor(name)));
    }

    /// @throws OutageException if a fault explains the failure
    <T> T call(Function<Jedis, T> commands) {
        if (++calls % CALLS_PER_CONNECTION == 0) close();
        try {
            if (connection == null) connection = connect();
            return commands.apply(connection);
        } catch (JedisException failed) {
            close();
            if (failed instanceof JedisConnectionException
                    || OUTAGE.matcher(String.valueOf(failed.getMessage())).lookingAt())
                throw new OutageException(failed);
            throw failed;
        }
    }

    /// Sends `SET`s in one pipeline.
    void setAll(List<String> keys, UnaryOperator<String> valueOf, SetParams options) {
        call(redis -> {
            var pipeline = redis.pipelined();
            var replies = keys.stream().map(key -> pipeline.set(key, valueOf.apply(key), options))
                    .toList();
            pipeline.sync();
            replies.forEach(reply -> assertEquals("OK", reply.get()));
            return replies;
        });
    }

    static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    @SuppressWarnings("deprecation") // The replacement takes no SSLContext.
    private Jedis connect() {
        var address = cluster.nodes.resp(cluster.anyNode(random));
        return new Jedis(address.host(), address.port(),
                DefaultJedisClientConfig.builder().serverDefaultProtocol().ssl(true)
                        .sslSocketFactory(cluster.tls.context().getSocketFactory()).user("admin")
                        .password(TestCluster.ADMIN_PASSWORD)
                        .timeoutMillis(Await.TIMEOUT_MILLIS)
                        .blockingSocketTimeoutMillis(Await.TIMEOUT_MILLIS).build());
    }

    @Override
    public void close() {
        try (var _ = connection) {
            connection = null;
        } catch (JedisConnectionException ignored) {
            // The node has closed it first.
        }
    }
}
