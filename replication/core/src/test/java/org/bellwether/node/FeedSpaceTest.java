package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Expiry;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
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
            var node = withSmallHeap(cluster);
            var key = Bytes.utf8("a/1");
            write(node, new FeedEdit.Create("search", List.of(key)));
            var put = new Command.Put(key, Bytes.wrap(new byte[MIB / 2]));

            long backlogBytes = 0;
            while (feedsOn(node).backlogBytes() >= backlogBytes) {
                backlogBytes = feedsOn(node).backlogBytes();
                write(node, put);
            }

            assertTrue(feedsOn(node).deadBytes() > backlogBytes / 2, feedsOn(node)::toString);
            for (int i = 0; i < 80; i++)
                write(node, put);
        }
    }

    @Test
    void writeWaitsUntilTheLastDeadPagesHaveLeftTheTables(@TempDir Path directory)
            throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = withSmallHeap(cluster);
            var key = Bytes.utf8("a/1");
            write(node, new FeedEdit.Create("search", List.of(key)));
            write(node, new Command.Put(key, Bytes.wrap(new byte[400_000])));
            write(node, new FeedEdit.Create("other", List.of(Bytes.utf8("c"))));
            write(node, new Command.Put(Bytes.utf8("c"), key));
            for (int i = 0; node.ask(node.storage::hasRoom); i++)
                write(node, new Command.Put(Bytes.utf8("b/" + i), Bytes.wrap(new byte[300_000])));
            write(node, new FeedEdit.Delete("search"));
            assertFalse(node.ask(node.storage::hasRoom));

            var disk = node.holdDisk();
            cluster.pass(Duration.ofMillis(200));
            var put = node.store.write(new Command.Put(Bytes.utf8("c"), key), LocalCluster.TIMEOUT);
            cluster.pass(Duration.ofMillis(50));
            disk.countDown();
            put.join().orThrow();
            assertTrue(feedsOn(node).live().stream().noneMatch(
                    feed -> feed.hasLostAfter(feed.acknowledged())));
        }
    }

    /// Each expired key adds a page, so there is always something to give up.
    @Test
    void writeIsRefusedIfNoBacklogHelps_alsoWhileKeysExpire(@TempDir Path directory)
            throws Exception {
        try (var cluster = new VirtualCluster(directory, 3)) {
            var leader = cluster.leader();
            for (var name : List.of("first", "second"))
                write(leader, new FeedEdit.Create(name, List.of(Bytes.EMPTY)));
            write(leader,
                    new Command.Batch(IntStream
                            .range(1, 600).<Command.Single>mapToObj(
                                    i -> new Command.Put(Bytes.utf8("k" + i), Bytes.EMPTY,
                                            new Expiry.In(100L * i)))
                            .toList()));
            cluster.nodes().forEach(node -> node.storage.lacksRoom = true);
            cluster.pass(Duration.ofSeconds(1));
            leader.storage.lacksRoom = false;

            var key = Bytes.utf8("k599");
            var outcome = leader.store.write(new Command.Put(key, key), LocalCluster.TIMEOUT)
                    .join();
            assertTrue(outcome instanceof Outcome.Refused(Refusal.StorageFull _),
                    outcome::toString);
            write(leader, new Command.Delete(key));
        }
    }

    /// Deletes may use the reserve, but tables that they have filled would accept no further entry.
    @Test
    void copiesOfDeletesDoNotFillTheTables(@TempDir Path directory) throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = withSmallHeap(cluster);
            var writes = new ArrayList<Command>();
            var keys = IntStream.range(0, 500).mapToObj(i -> Bytes.utf8("%04000d".formatted(i)))
                    .toList();
            keys.forEach(key -> writes.add(new Command.Put(key, Bytes.EMPTY)));
            for (int i = 0; i < 32; i++)
                writes.add(new FeedEdit.Create("f" + i, List.of(Bytes.EMPTY)));
            keys.forEach(key -> writes.add(new Command.Delete(key)));
            writes.add(new Command.Put(keys.getFirst(), Bytes.EMPTY));

            writes.forEach(command -> write(node, command));
        }
    }

    private static LocalCluster.RunningNode withSmallHeap(VirtualCluster cluster) throws Exception {
        var first = cluster.leader();
        first.stop();
        cluster.heapBytes = 64 * MIB;
        var node = cluster.start(first.self);
        cluster.awaitReady();
        return node;
    }

    private static void write(LocalCluster.RunningNode node, Command command) {
        node.store.write(command, LocalCluster.TIMEOUT).join().orThrow();
    }

    private static FeedStates feedsOn(LocalCluster.RunningNode node) {
        return node.ask(() -> node.machine.catalog().feeds());
    }
}
