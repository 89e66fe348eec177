package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.ScriptedCluster.VALUE;

import java.util.UUID;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Upload;
import org.bellwether.redis.RedisCommands;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Scenarios for what the tables hold after crashes, snapshots and corruption.
final class StorageScenarios {
    /// No write replaces an earlier one, so the final tables show each of them.
    static final Scenario DISTINCT_KEYS = Scenario.of("distinct keys", cluster -> {
        for (int i = 0; i < 35; i++)
            cluster.write(cluster.awaitLeader(), new Command.Put(Bytes.utf8("key" + i), KEY));
    });
    /// The leader has wrong tables, and repairs them.
    static final Scenario CORRUPTED_LEADER = Scenario.of("corrupted leader",
            cluster -> corruptLeader(cluster, FaultCounts.Kind.REPAIRS));
    /// The tables of two voters differ, so no majority can tell which are correct.
    static final Scenario TIED_CHECKSUMS = Scenario
            .of("tied checksums", cluster -> corruptLeader(cluster, FaultCounts.Kind.UNDECIDED))
            .withNodes(2);
    /// A follower restarts from tables that became durable right after a write in pieces.
    static final Scenario CRASH_AFTER_LARGE_WRITE = Scenario
            .of("crash after a large write", StorageScenarios::crashAfterLargeWrite)
            .with(Option.IMMEDIATE_COMPACTION);
    /// A follower installs a snapshot that was taken right after a write in pieces.
    static final Scenario SNAPSHOT_AFTER_LARGE_WRITE = Scenario
            .of("snapshot after a large write", StorageScenarios::snapshotAfterLargeWrite)
            .with(Option.IMMEDIATE_COMPACTION);
    /// A leader crashes after the first piece of a write, and the next one writes pieces too.
    static final Scenario UNFINISHED_LARGE_WRITE = Scenario.of("unfinished large write",
            StorageScenarios::interruptLargeWrite);
    /// A snapshot holds the rare kinds of rows, and its first transfer is corrupted.
    static final Scenario SNAPSHOT_OF_COLLECTIONS = Scenario
            .of("snapshot of collections", StorageScenarios::transferCollections)
            .withClients(ClientKind.COLLECTIONS).with(Option.IMMEDIATE_COMPACTION)
            .with(Option.LATE_CLIENTS);
    /// All disks fill up while clients write collections.
    static final Scenario FULL_DISKS = Scenario.of("full disks", StorageScenarios::fillDisks)
            .withClients(ClientKind.COLLECTIONS);

    private StorageScenarios() {}

    private static void corruptLeader(ScriptedCluster cluster, FaultCounts.Kind consequence) {
        int leader = cluster.awaitLeader();
        cluster.node(leader).corruptTables();
        var _ = cluster.send(leader, new Command.Put(KEY, KEY));
        cluster.await(consequence);
    }

    /// Returns the largest batch that the limits of a run allow.
    private static Command largeWrite(String prefix) {
        var value = Bytes.utf8("-".repeat(SimulationPlan.VALUE_BYTES_MAX));
        return new Command.Batch(IntStream
                .range(0, 4).<Command.Single>mapToObj(
                        i -> new Command.Put(Bytes.utf8(prefix + i), value))
                .toList());
    }

    private static void writeInPieces(ScriptedCluster cluster, int leader, String prefix) {
        var outcome = cluster.send(leader, largeWrite(prefix));
        cluster.await(FaultCounts.Kind.ENTRY_PIECES);
        cluster.await("the large write is applied",
                () -> outcome.getNow(null) instanceof Outcome.Applied);
    }

    private static void crashAfterLargeWrite(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        writeInPieces(cluster, leader, "large");
        cluster.await(FaultCounts.Kind.FLUSHES);
        cluster.pass(World.SECOND / 2);
        cluster.node(cluster.after(leader)).crash(true);
        cluster.await(FaultCounts.Kind.RESTARTS);
    }

    private static void snapshotAfterLargeWrite(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int follower = cluster.after(leader);
        cluster.network.stopFaults();
        cluster.stop(follower);
        for (int i = 0; i < 4; i++)
            writeInPieces(cluster, leader, "large" + i);
        cluster.pass(World.SECOND);
        cluster.start(follower);
        cluster.await(FaultCounts.Kind.SNAPSHOTS_INSTALLED);
    }

    private static void interruptLargeWrite(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        long secondPiece = cluster.raft(old).last().index() + 2;
        cluster.network.intercept(
                (_, _, message) -> Appends.withoutEntriesFrom(secondPiece, message));
        var _ = cluster.send(old, largeWrite("unfinished"));
        cluster.await(FaultCounts.Kind.ENTRY_PIECES);
        cluster.stop(old);
        cluster.heal();
        writeInPieces(cluster, cluster.awaitLeader(), "large");
    }

    private static void transferCollections(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int follower = cluster.after(leader);
        cluster.stop(follower);
        // Each element takes a block, which makes a tree of three levels.
        for (int i = 0; i < 120; i++)
            cluster.write(leader, call("RPUSH", "deep", "e".repeat(970) + i));
        cluster.write(leader, call("HSETEX", "timed", "EX", "10", "FIELDS", "1", "field", "value"));
        cluster.write(leader, new Command.Put(KEY, Bytes.utf8("long".repeat(5_000))));
        cluster.write(leader, new Upload.Piece(new UUID(1, 1), 0, VALUE));
        cluster.start(follower);
        // Among this many slices, the network corrupts one.
        cluster.await(FaultCounts.Kind.SNAPSHOTS_REFUSED);
        cluster.network.stopFaults();
        cluster.await(FaultCounts.Kind.SNAPSHOTS_INSTALLED);
    }

    private static Command call(String... words) {
        return new Command.DefinedCall(RedisCommands.call(words));
    }

    private static void fillDisks(ScriptedCluster cluster) {
        cluster.nodes.forEach(node -> node.disks().fill(false, false));
        cluster.await(FaultCounts.Kind.COLLECTIONS_WITHOUT_SPACE);
    }
}
