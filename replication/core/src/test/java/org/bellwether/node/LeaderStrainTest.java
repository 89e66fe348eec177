package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.testing.Await;
import org.bellwether.transport.PeerMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("integration")
class LeaderStrainTest {
    @Test
    void aLeaderWithLargeRequestsGetsMoreThanTheLongestElectionTimeout_andIsThenReplaced(
            @TempDir Path directory) throws Exception {
        try (var cluster = new LocalCluster(directory, 3, ClusterConfig.DEFAULT)) {
            cluster.awaitReady();
            var leader = cluster.leader();
            var replica = cluster.replica();
            var warnings = new CopyOnWriteArrayList<Long>();
            // It falls silent after three warnings to each follower.
            leader.transport.sendFilter = message -> {
                if (warnings.size() == 6) return Optional.empty();
                if (message instanceof PeerMessage.Strained) warnings.add(System.nanoTime());
                return Optional.of(message);
            };

            leader.loop.execute(() -> leader.node.memory().newReservation().resize(32 << 20));

            Await.eagerly("another leader", () -> {
                var known = replica.knownLeader();
                return known != null && !known.equals(leader.self.id());
            });
            // A busy machine only makes this longer.
            var waited = Duration.ofNanos(System.nanoTime() - warnings.getFirst());
            assertTrue(waited.dividedBy(ClusterConfig.DEFAULT.electionTimeout()) >= 3,
                    waited::toString);
        }
    }
}
