package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import redis.clients.jedis.params.SetParams;

/// Keys that expire together, inside a prefix that etcd's clients list and watch.
final class ExpiryBursts implements SoakApplication {
    private static final int KEYS = 500;
    private static final Duration TTL = Duration.ofSeconds(5);
    /// The cluster's clock is estimated across a change of the leader.
    private static final Duration EARLIEST = TTL.minusSeconds(1);
    private static final Duration LATEST = TTL.plusMinutes(1);

    private final SoakRun run;
    private final RoamingRedis client;
    private int bursts;

    ExpiryBursts(SoakRun run, SharedCluster cluster) {
        this.run = run;
        this.client = RoamingRedis.of(run, cluster, "expiry");
    }

    @Override
    public void start() {
        run.repeat("expiry", Duration.ofSeconds(20), _ -> burst());
    }

    private void burst() {
        var keys = RoamingRedis.keys(Informer.BUSY_PREFIX + "burst" + ++bursts + "/", KEYS);
        var sent = run.elapsed();
        client.setAll(keys, _ -> "soon gone", new SetParams().px(TTL.toMillis()));
        var stored = run.elapsed();
        for (long left = KEYS; left > 0 && run.pause(Duration.ofSeconds(1));) {
            var asked = run.elapsed();
            left = client.call(redis -> redis.exists(keys.toArray(String[]::new)));
            check(left, asked.minus(stored), run.elapsed().minus(sent));
        }
    }

    static void check(long left, Duration ageMin, Duration ageMax) {
        assertTrue(left == KEYS || ageMax.compareTo(EARLIEST) > 0,
                "keys have expired early, after " + ageMax);
        assertTrue(left == 0 || ageMin.compareTo(LATEST) < 0,
                "keys have not expired after " + ageMin);
    }
}
