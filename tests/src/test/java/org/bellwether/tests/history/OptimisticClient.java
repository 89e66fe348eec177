package org.bellwether.tests.history;

import static org.bellwether.tests.history.OptimisticHistory.ABSENT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.bellwether.api.Address;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.Compare;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.TxnRequest;
import org.bellwether.etcd.proto.TxnResponse;
import org.bellwether.testing.Await;
import redis.clients.jedis.Jedis;

/// A client that runs optimistic transactions through one node. It deletes a key that it finds, and
/// creates one that it misses, so that the keys come and go.
final class OptimisticClient implements AutoCloseable {
    private final int number;
    private final Random random;
    private final Jedis redis;
    private final Gateway etcd;
    private final Address http;
    private int values;

    OptimisticClient(int number, long seed, Address resp, Address etcd, Address http) {
        this.number = number;
        this.random = new Random(seed);
        this.redis = new Jedis(resp.host(), resp.port(), Await.TIMEOUT_MILLIS);
        this.etcd = new Gateway(etcd);
        this.http = http;
    }

    void runTransaction(List<String> keys, OptimisticHistory history) {
        var key = keys.get(random.nextInt(keys.size()));
        switch (random.nextInt(6)) {
            case 0 -> byEtcd(key, history);
            case 1 -> byHttp(key, history);
            case 2 -> {
                var value = successorOf(ABSENT);
                history.write(key, value, () -> redis.set(key, value));
                history.write(key, ABSENT, () -> redis.del(key));
            }
            default -> byRedis(key, keys.get(random.nextInt(keys.size())), history);
        }
    }

    private String successorOf(String seen) {
        return seen.equals(ABSENT) ? number + "-" + values++ : ABSENT;
    }

    /// An application with a pool may read on another connection than the one that watches.
    private void byRedis(String watched, String key, OptimisticHistory history) {
        history.watch(number, watched, () -> redis.watch(watched));
        var value = successorOf(history.read(key, () -> random.nextBoolean()
                ? Objects.requireNonNullElse(redis.get(key), ABSENT)
                : rangeOf(key).getValue().toStringUtf8()));
        history.exec(number, key, value, () -> {
            var transaction = redis.multi();
            if (value.equals(ABSENT))
                transaction.del(key);
            else if (random.nextBoolean())
                transaction.set(key, value);
            else
                transaction.eval("redis.call('set', KEYS[1], ARGV[1])", 1, key, value);
            return transaction.exec() != null;
        });
    }

    private KeyValue rangeOf(String key) {
        return etcd.range(RangeRequest.newBuilder().setKey(Gateway.bytes(key)).build()).getKvsList()
                .stream().findFirst().orElse(KeyValue.getDefaultInstance());
    }

    private void byEtcd(String key, OptimisticHistory history) {
        var txn = TxnRequest.newBuilder();
        var seen = history.read(key, () -> {
            var found = rangeOf(key);
            txn.addCompareBuilder().setKey(Gateway.bytes(key)).setTarget(Compare.Target.MOD)
                    .setModRevision(found.getModRevision());
            return found.getValue().toStringUtf8();
        });
        var value = successorOf(seen);
        var write = txn.addSuccessBuilder();
        if (value.equals(ABSENT))
            write.getRequestDeleteRangeBuilder().setKey(Gateway.bytes(key));
        else
            write.getRequestPutBuilder().setKey(Gateway.bytes(key)).setValue(Gateway.bytes(value));
        history.writeIf(key, seen, value, () -> etcd
                .call("kv/txn", txn.build(), TxnResponse.getDefaultInstance()).getSucceeded());
    }

    private void byHttp(String key, OptimisticHistory history) {
        var uri = URI.create("http://" + http + "/v1/kv/" + key);
        var write = HttpRequest.newBuilder(uri);
        var seen = history.read(key, () -> {
            var response = send(HttpRequest.newBuilder(uri), 404);
            if (response.statusCode() == 404) return ABSENT;
            write.header("If-Match", response.headers().firstValue("ETag").orElseThrow());
            return response.body();
        });
        var value = successorOf(seen);
        if (value.equals(ABSENT))
            write.DELETE();
        else
            write.header("If-None-Match", "*").PUT(HttpRequest.BodyPublishers.ofString(value));
        history.writeIf(key, seen, value, () -> send(write, 412).statusCode() != 412);
    }

    private HttpResponse<String> send(HttpRequest.Builder request, int allowedError) {
        var response = etcd.send(request, HttpResponse.BodyHandlers.ofString());
        assertTrue(response.statusCode() / 100 == 2 || response.statusCode() == allowedError,
                response::body);
        return response;
    }

    @Override
    public void close() {
        redis.close();
        etcd.close();
    }
}
