package org.bellwether.tests.soak;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// A job queue on a list with redelivery, as Sidekiq has it. No acknowledged job may be lost.
final class ListQueue implements SoakApplication {
    private static final String KEY = "queue:jobs";

    private final SoakRun run;
    private final RoamingRedis producer;
    private final List<RoamingRedis> workers;
    private final Set<String> missing = ConcurrentHashMap.newKeySet();
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final LostJobCheck lost = new LostJobCheck();
    private int pushed;

    ListQueue(SoakRun run, SharedCluster cluster) {
        this.run = run;
        this.producer = RoamingRedis.of(run, cluster, "producer");
        this.workers = Stream.of("worker0", "worker1")
                .map(name -> RoamingRedis.of(run, cluster, name)).toList();
    }

    @Override
    public void start() {
        run.retry(() -> producer.call(redis -> redis.configSet("redeliver-prefixes", KEY)));
        run.repeat("push", Duration.ofMillis(300), _ -> push());
        for (var worker : workers)
            run.repeat("pop" + workers.indexOf(worker), Duration.ZERO, _ -> pop(worker));
        run.repeat("queue-check", Duration.ofSeconds(10), _ -> check());
    }

    private void push() {
        var job = "job" + ++pushed;
        producer.call(redis -> redis.lpush(KEY, job));
        missing.add(job);
    }

    private void pop(RoamingRedis worker) {
        worker.call(redis -> Optional.ofNullable(redis.brpop(1, KEY)))
                .ifPresent(popped -> done.add(popped.getLast()));
    }

    private boolean check() {
        missing.removeIf(done::contains);
        return lost.check(List.copyOf(missing), run.elapsed());
    }

    @Override
    public void finish() {
        while (!check())
            run.retry(() -> pop(workers.getFirst()));
    }
}
