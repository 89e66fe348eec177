package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.failover.QueueApplication;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.tests.redis.LoadBalancer;
import org.bellwether.tests.redis.QueueLibrary;

/// A producer and a worker of BullMQ behind a load balancer. No acknowledged job may be lost.
final class BullQueue implements SoakApplication {
    private static final List<String> KINDS = List.of("plain", "plain", "delayed", "retried");

    private final SoakRun run;
    private final QueueApplication queue;
    private final LostJobCheck lost = new LostJobCheck();
    private int requested;

    BullQueue(SoakRun run, SharedCluster cluster) throws IOException, InterruptedException {
        this.run = run;
        var balancer = run.own(new LoadBalancer(cluster.nodes.others(cluster.longLived).stream()
                .map(cluster.nodes::resp).toList()));
        var settings = Files.writeString(cluster.dir.resolve("connection.js"), """
                module.exports = { host: '127.0.0.1', port: %s, username: 'admin', password: '%s',
                  tls: { ca: require('node:fs').readFileSync('%s') } };
                """.formatted(balancer.port(), TestCluster.ADMIN_PASSWORD, cluster.caFile));
        this.queue = run.own(new QueueApplication("BullMQ", QueueLibrary.BULLMQ,
                QueueLibrary.BULLMQ.program(), settings));
    }

    @Override
    public void start() {
        queue.awaitReady();
        run.repeat("bullmq", Duration.ofSeconds(1),
                random -> queue.requestJob(KINDS.get(random.nextInt(KINDS.size())) + ++requested));
        run.repeat("bullmq-check", Duration.ofSeconds(10), _ -> check());
    }

    private boolean check() {
        queue.supervise();
        return lost.check(queue.missing(""), run.elapsed());
    }

    @Override
    public void finish() {
        Await.within(SoakRun.TIMEOUT.multipliedBy(2), () -> "the last jobs", this::check);
        assertTrue(queue.runs() > requested / 2,
                queue.runs() + " of " + requested + " jobs have run");
    }
}
