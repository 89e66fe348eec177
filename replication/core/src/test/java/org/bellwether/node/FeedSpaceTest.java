package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.FeedEdit;
import org.bellwether.machine.history.FeedStates;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeedSpaceTest {
    private static final int MIB = 1024 * 1024;

    /// All later writes wait too, and a backlog of 1 GiB takes two thousand entries to delete.
    @Test
    void writeThatLacksMemoryWaitsOnlyForThePagesWhoseSpaceItNeeds(@TempDir Path directory)
            throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var first = cluster.leader();
            first.stop();
            cluster.heapBytes = 64 * MIB;
            var node = cluster.start(first.self);
            cluster.awaitReady();
            var key = Bytes.utf8("a/1");
            node.store.write(new FeedEdit.Create("search", List.of(key)), LocalCluster.TIMEOUT)
                    .join().orThrow();
            var put = new Command.Put(key, Bytes.wrap(new byte[MIB / 2]));

            long backlogBytes = 0;
            while (feedsOn(node).backlogBytes() >= backlogBytes) {
                backlogBytes = feedsOn(node).backlogBytes();
                node.store.write(put, LocalCluster.TIMEOUT).join().orThrow();
            }

            assertTrue(feedsOn(node).deadBytes() > backlogBytes / 2, feedsOn(node)::toString);
            for (int i = 0; i < 80; i++)
                node.store.write(put, LocalCluster.TIMEOUT).join().orThrow();
        }
    }

    private static FeedStates feedsOn(LocalCluster.RunningNode node) {
        return node.ask(() -> node.machine.catalog().feeds());
    }
}
