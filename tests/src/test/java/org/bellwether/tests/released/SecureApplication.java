package org.bellwether.tests.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.testing.Await;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/// The Redis clients of the user `app` in a secure cluster. They load a script and a function once,
/// and with these they push jobs to clients that wait in `BLPOP`.
final class SecureApplication {
    static final String USER = "app";
    private static final String SCRIPT = "return redis.call('RPUSH', KEYS[1], ARGV[1])";
    private static final String LIBRARY = """
            #!lua name=jobs
            redis.register_function('push', function(keys, args)
                return redis.call('RPUSH', keys[1], args[1])
            end)""";

    private final IntFunction<Address> addresses;
    private final ClientTls tls;
    private final String password;
    private final String sha;
    private int pops;

    /// @param addresses the address for Redis clients of each node
    SecureApplication(IntFunction<Address> addresses, ClientTls tls, String password) {
        this.addresses = addresses;
        this.tls = tls;
        this.password = password;
        try (var client = connect(1)) {
            sha = client.scriptLoad(SCRIPT);
            client.functionLoad(LIBRARY);
        }
    }

    Jedis connect(int node) {
        var address = addresses.apply(node);
        return new Jedis(() -> {
            try {
                var socket = tls.context().getSocketFactory().createSocket(address.host(),
                        address.port());
                socket.setSoTimeout(Await.TIMEOUT_MILLIS);
                return socket;
            } catch (IOException down) {
                throw new JedisConnectionException(down);
            }
        }, DefaultJedisClientConfig.builder().user(USER).password(password).build());
    }

    /// Lets a client wait on each of the nodes during a change, and expects each to get its job.
    ///
    /// @param producer the node that runs the script and the function after the change
    void expectPopsToOutlast(List<Integer> nodes, int producer, Runnable change) {
        Map<String, CompletableFuture<List<String>>> waiting = new TreeMap<>();
        for (int node : nodes) {
            var key = "app:jobs:" + pops++;
            waiting.put(key, startPop(node, key));
        }
        change.run();
        awaitWrite(producer);
        try (var client = connect(producer)) {
            waiting.forEach((key, pop) -> {
                client.evalsha(sha, List.of(key), List.of("first"));
                client.fcall("push", List.of(key), List.of("second"));
                Await.until("the pop of " + key, pop::isDone);
                assertEquals(List.of(key, "first"), pop.join());
                assertEquals(List.of("second"), client.lrange(key, 0, -1));
            });
        }
    }

    /// Returns when the node counts the client as blocked.
    private CompletableFuture<List<String>> startPop(int node, String key) {
        awaitWrite(node);
        var pop = CompletableFuture.supplyAsync(() -> {
            try (var client = connect(node)) {
                return client.blpop(0, key);
            }
        }, Thread::startVirtualThread);
        try (var client = connect(node)) {
            Await.until("a blocked client on n" + node,
                    () -> client.info("clients").contains("blocked_clients:1"));
        }
        return pop;
    }

    private void awaitWrite(int node) {
        Await.until("a write through n" + node, () -> {
            try (var client = connect(node)) {
                return client.incr("app:writes") > 0;
            } catch (JedisException notYet) {
                return false;
            }
        });
    }
}
