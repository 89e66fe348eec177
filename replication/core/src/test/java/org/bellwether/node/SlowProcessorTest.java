package org.bellwether.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.ClusterView.Trouble;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A crowded host lets the leader's process run for a fifth of the time.
@Tag("integration")
class SlowProcessorTest {
    private static final Duration RUNNING = Duration.ofMillis(30);
    private static final long PAUSED_NANOS = Duration.ofMillis(120).toNanos();
    private static final ClusterConfig CONFIG = new ClusterConfig(Duration.ofMillis(10),
            Duration.ofMillis(40), Duration.ofMillis(400), Duration.ofMillis(50),
            Duration.ofSeconds(20), Duration.ZERO);

    @TempDir
    Path directory;

    private static void starve(RunningNode node, AtomicBoolean ended) {
        if (ended.get()) return;
        long end = System.nanoTime() + PAUSED_NANOS;
        for (long left = PAUSED_NANOS; left > 0; left = end - System.nanoTime())
            LockSupport.parkNanos(left);
        node.loop.schedule(RUNNING, () -> starve(node, ended));
    }

    private static boolean names(RunningNode leader, RunningNode starved) {
        return leader.store.cluster().join().members().stream()
                .anyMatch(peer -> peer.member().equals(starved.self)
                        && peer.troubles().contains(Trouble.SLOW_PROCESSOR));
    }

    @Test
    void leaderWithoutProcessorTimeIsNamedAndHandsOver() throws Exception {
        var ended = new AtomicBoolean();
        try (var cluster = new LocalCluster(directory, 3, CONFIG)) {
            cluster.awaitReady();
            var starved = cluster.leader();
            starved.loop.execute(() -> starve(starved, ended));
            Await.eagerly("another leader that names the trouble", () -> cluster.nodes().stream()
                    .anyMatch(node -> node != starved && node.view().leads()
                            && names(node, starved)));
            Await.eagerly("a warning that names both causes", () -> cluster.leader().store.cluster()
                    .join().warnings().stream()
                    .anyMatch(text -> text.contains("CPU") && text.contains("memory")));
            ended.set(true);
        }
    }
}
