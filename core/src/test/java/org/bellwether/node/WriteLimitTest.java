package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.node.LocalCluster.RunningNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The limit of a write follows the smallest heap in the cluster.
class WriteLimitTest {
    private static final long GIB = 1 << 30;

    private static int limitAt(RunningNode node) {
        return CompletableFuture
                .supplyAsync(() -> node.node.store().writeLimits().batchBytesMax(), node.loop)
                .join();
    }

    private static void awaitLimit(LocalCluster cluster, long bytes) {
        LocalCluster.await("a limit of " + bytes + " on all nodes",
                () -> cluster.nodes().stream().allMatch(node -> limitAt(node) == bytes));
    }

    @Test
    void aSmallMemberLowersTheLimit_alsoWhileItIsDown_untilItIsRemoved(@TempDir Path folder)
            throws Exception {
        try (var cluster = new LocalCluster(folder, 3)) {
            awaitLimit(cluster, Limits.WRITE_BYTES_MAX);

            cluster.heapBytes = GIB;
            var small = cluster.join(cluster.leader(), "small");
            awaitLimit(cluster, GIB / 16);

            small.stop();
            var former = cluster.leader();
            former.store.write(new Command.Transfer(null), LocalCluster.TIMEOUT).join().orThrow();
            assertEquals(GIB / 16, limitAt(cluster.leader()));

            cluster.leader().store.write(new Command.Remove(small.self.id()), LocalCluster.TIMEOUT)
                    .join().orThrow();
            awaitLimit(cluster, Limits.WRITE_BYTES_MAX);
        }
    }
}
