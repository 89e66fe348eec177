package org.bellwether.bench.run;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// A web process whose virtual threads share one connection of Lettuce. Its keys and requests are
/// those of `bench/web.js`. Only its limiter differs: it is a script, because a `MULTI` would take
/// in the commands of other threads.
final class LettuceWebProcess {
    private static final int AT_ONCE = 100;
    private static final VirtualClients THREADS = new VirtualClients(AT_ONCE);
    private static final int SESSIONS = 10_000;
    private static final int PAGES = 1_000;
    private static final int VALUE_BYTES = 1_000;
    private static final int REQUESTS_PER_MISS = 10;
    private static final int REQUESTS_PER_JOB = 10;
    /// Nothing expires during a run, because that work would fall into another system's turn.
    private static final Duration TTL = Duration.ofDays(1);

    private final RedisCommands<String, String> redis;
    private final String limiter;
    private final UUID id = UUID.randomUUID();
    private final String queue = "web:jobs:" + id;
    private final AtomicLongArray counts = new AtomicLongArray(SESSIONS);
    private final AtomicLong misses = new AtomicLong();
    private final AtomicLong jobs = new AtomicLong();

    private LettuceWebProcess(RedisCommands<String, String> redis) {
        this.redis = redis;
        this.limiter = redis.scriptLoad(RedisLoads.LIMITER);
    }

    /// @throws RuntimeException if a reply is an error, is wrong, or takes a minute
    static Load.Speed runTurn(int port, @Nullable TlsLogin login, Duration time) {
        var uri = RedisURI.Builder.redis("127.0.0.1", port);
        // Reconnecting would hide a failure.
        var options = ClientOptions.builder().autoReconnect(false);
        if (login != null) {
            uri.withSsl(true).withAuthentication(TlsLogin.USER, login.password());
            options.sslOptions(SslOptions.builder().trustManager(login.ca().toFile()).build());
        }
        try (var client = RedisClient.create(uri.build())) {
            client.setOptions(options.build());
            var web = new LettuceWebProcess(client.connect().sync());
            web.fill();
            var speed = THREADS.repeat(time, _ -> web.serveRequest());
            web.checkAndDeleteJobs();
            return speed;
        }
    }

    private void fill() {
        if (redis.exists("web:filled") == 1) return;
        THREADS.runOnEach(thread -> {
            for (int i = thread; i < SESSIONS; i += AT_ONCE)
                store("web:session:" + i);
            for (int i = thread; i < PAGES; i += AT_ONCE)
                store("web:page:" + i);
        });
        redis.set("web:filled", "yes", SetArgs.Builder.ex(TTL.dividedBy(2)));
    }

    private void serveRequest() {
        int user = random(SESSIONS);
        var session = "web:session:" + user;
        limit(user);
        expect("GET", redis.get(session), valueOf(session));
        readCache();
        if (random(REQUESTS_PER_JOB) == 0) addJob(session);
        expect("EXPIRE", redis.expire(session, TTL), true);
    }

    private void limit(int user) {
        long before = counts.get(user);
        long count = redis.<Long>evalsha(limiter, ScriptOutputType.INTEGER,
                new String[]{"web:limit:" + user}, Long.toString(TTL.toMillis()));
        if (count <= before)
            throw new IllegalStateException("the limiter returned " + count + " after " + before);
        counts.set(user, count);
    }

    /// A miss asks for a new key. With expiring keys, a faster server would get a better hit rate.
    private void readCache() {
        boolean isMiss = random(REQUESTS_PER_MISS) == 0;
        var key = "web:page:" + (isMiss ? id + ":" + misses.getAndIncrement() : random(PAGES));
        expect("GET", redis.get(key), isMiss ? null : valueOf(key));
        if (isMiss) store(key);
    }

    private void addJob(String session) {
        jobs.incrementAndGet();
        redis.lpush(queue, valueOf(session));
        expect("PUBLISH", redis.publish("web:events", session), 0L);
    }

    private void checkAndDeleteJobs() {
        expect("LLEN", redis.llen(queue), jobs.get());
        redis.del(queue);
    }

    private void store(String key) {
        expect("SET", redis.set(key, valueOf(key), SetArgs.Builder.ex(TTL)), "OK");
    }

    /// A value names its key, so a reply to another request is noticed.
    private static String valueOf(String key) {
        return key + ".".repeat(VALUE_BYTES - key.length());
    }

    private static void expect(String command, @Nullable Object reply, @Nullable Object expected) {
        if (!Objects.equals(reply, expected))
            throw new IllegalStateException(command + " returned " + reply + ", not " + expected);
    }

    private static int random(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
