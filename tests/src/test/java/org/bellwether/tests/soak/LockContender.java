package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.CandidateRequest;
import org.bellwether.etcd.proto.HeaderOnly;
import org.bellwether.etcd.proto.LeaseGrantRequest;
import org.bellwether.etcd.proto.LeaseRequest;
import org.bellwether.etcd.proto.LeaseResponse;
import org.bellwether.etcd.proto.LockResponse;
import org.bellwether.etcd.proto.UnlockRequest;

/// Takes a lock of etcd again and again, and sometimes dies with it. No other client may hold it
/// meanwhile, and its lease must end neither early nor much too late.
final class LockContender implements SoakApplication {
    private static final Duration TTL = Duration.ofSeconds(8);
    /// Within one term. The simulation checks a tight bound, which a busy machine does not allow.
    private static final Duration LIFE_MAX = TTL.plusSeconds(30);

    private final SoakRun run;
    private final String name;
    private final RoamingEtcd etcd;
    private final LockTenures tenures;
    /// 0 for none. After an outage, the call for the lock is repeated with the same lease.
    private long lease;
    private Duration aliveUntil = Duration.ZERO;

    LockContender(SoakRun run, SharedCluster cluster, String name, LockTenures tenures) {
        this.run = run;
        this.name = name;
        this.etcd = RoamingEtcd.of(run, cluster, name);
        this.tenures = tenures;
    }

    @Override
    public void start() {
        run.repeat(name, Duration.ofMillis(300), this::hold);
    }

    private void hold(Random random) throws InterruptedException {
        if (lease == 0 || !renew()) grant();
        var held = etcd.call("lock/lock",
                CandidateRequest.newBuilder().setName(Gateway.bytes("/locks/job"))
                        .setLease(lease).build(),
                LockResponse.getDefaultInstance());
        var since = run.elapsed();
        boolean hasUnlocked = false;
        try {
            run.pause(Duration.ofMillis(random.nextInt(1_500)));
            run.retry(this::renew);
            if (random.nextInt(15) == 0) {
                tenures.add(since, aliveUntil);
                run.retry(this::awaitEnd);
            } else {
                tenures.add(since, Collections.min(List.of(aliveUntil, run.elapsed())));
                if (random.nextBoolean()) {
                    call("revoke");
                } else {
                    etcd.call("lock/unlock",
                            UnlockRequest.newBuilder().setKey(held.getKey()).build(),
                            HeaderOnly.getDefaultInstance());
                    hasUnlocked = true;
                }
            }
        } finally {
            // An unanswered unlock may still run, and would release the next lock of its lease.
            if (!hasUnlocked) lease = 0;
        }
    }

    private void grant() throws InterruptedException {
        var sent = run.elapsed();
        lease = etcd
                .call("lease/grant", LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build(),
                        LeaseResponse.getDefaultInstance())
                .getID();
        aliveUntil = sent.plus(TTL);
    }

    private LeaseResponse call(String method) throws InterruptedException {
        return etcd.call("lease/" + method, LeaseRequest.newBuilder().setID(lease).build(),
                LeaseResponse.getDefaultInstance());
    }

    private boolean renew() throws InterruptedException {
        var sent = run.elapsed();
        boolean isAlive = call("keepalive").getTTL() > 0;
        if (isAlive)
            aliveUntil = sent.plus(TTL);
        else
            checkEnded(aliveUntil.minus(run.elapsed()));
        return isAlive;
    }

    private void awaitEnd() throws InterruptedException {
        var termsSince = new HashMap<Long, Duration>();
        while (run.pause(Duration.ofMillis(500))) {
            var state = call("timetolive");
            var now = run.elapsed();
            if (state.getTTL() < 0) {
                checkEnded(aliveUntil.minus(now));
                return;
            }
            checkAlive(now
                    .minus(termsSince.computeIfAbsent(state.getHeader().getRaftTerm(), _ -> now)));
        }
    }

    static void checkEnded(Duration left) {
        assertFalse(left.isPositive(), "a lease has ended early, by " + left);
    }

    static void checkAlive(Duration unrenewed) {
        assertTrue(unrenewed.compareTo(LIFE_MAX) < 0, "a lease has not ended after " + unrenewed);
    }

    @Override
    public void finish() {
        assertTrue(tenures.count() > 0, "the lock was never held");
    }
}
