package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.ScriptedCluster.VALUE;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.raft.Entry;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Scenarios in which a node applies entries that its own log has not synced.
final class StalledLogScenarios {
    /// A leader answers a write while its log hangs, and all nodes lose power after its tables
    /// were due for a flush.
    static final Scenario POWER_LOSS = Scenario
            .of("power loss with tables ahead of the log", StalledLogScenarios::losePower)
            .with(Option.IMMEDIATE_COMPACTION).with(Option.LONG_DISK_TIMEOUT);

    /// A backup reads the log of a former leader, whose disk still has entries that were replaced.
    static final Scenario REPLACED_ENTRIES = Scenario
            .of("replaced entries on a stalled disk", StalledLogScenarios::readReplacedEntries)
            .with(Option.DEFAULT_SETTINGS);

    /// A node replaces its wrong tables, and needs entries that have not reached its disk.
    static final Scenario REPAIR = Scenario
            .of("repair with a stalled log", StalledLogScenarios::repair)
            .with(Option.LONG_DISK_TIMEOUT);

    static final Scenario STALLED_REPLICA = Scenario
            .of("replica with a stalled log", cluster -> {
                int replica = cluster.after(cluster.awaitLeader());
                checkClaimsAboutDisk(cluster, replica);
            }).with(Option.DEFAULT_SETTINGS);

    static final Scenario STALLED_LEADER = Scenario
            .of("leader with a stalled log", cluster -> {
                int leader = cluster.awaitLeader();
                checkLeaderAck(cluster, leader);
                checkClaimsAboutDisk(cluster, leader);
            }).with(Option.DEFAULT_SETTINGS);

    private static final Command PUT = new Command.Put(KEY, KEY);

    private StalledLogScenarios() {}

    private static void losePower(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        cluster.write(leader, new Command.Put(KEY, VALUE));
        cluster.hangLog(leader, 2 * World.SECOND);
        cluster.write(leader, new Command.Put(KEY, KEY));
        cluster.pass(World.SECOND);
        cluster.expect("the tables are ahead of the log",
                cluster.invariants.appliedBy(leader) > cluster.raft(leader).syncedIndex());
        cluster.nodes.forEach(node -> node.crash(true));
        cluster.awaitLeader();
    }

    private static void readReplacedEntries(ScriptedCluster cluster) {
        int former = cluster.awaitLeader();
        cluster.write(former, PUT);
        long shared = cluster.raft(former).commitIndex();
        cluster.isolate(former);
        var _ = cluster.send(former, PUT);
        cluster.await("a lost entry is synced", () -> cluster.raft(former).syncedIndex() > shared);
        cluster.hangLog(former, ScriptedCluster.STEP_MAX);
        // While this write hangs, its replacement is not submitted, so the reads overtake that.
        var _ = cluster.send(former, PUT);
        int leader = cluster.awaitLeaderBut(former);
        cluster.heal();
        cluster.await("its replacement is applied",
                () -> cluster.invariants.appliedBy(former) > shared);
        var reads = List.of(readLog(cluster, former, shared), readLog(cluster, former, shared + 1));
        cluster.pass(10 * World.MILLI);
        cluster.hangLog(former, 0);
        for (var read : reads) {
            cluster.await("the log is read", read::isDone);
            if (read.join().isEmpty()) cluster.world.violated("a backup gets no entry");
            for (var entry : read.join()) {
                if (entry.position().term() != cluster.raft(leader).termAt(entry.index()))
                    cluster.world.violated("a backup gets the replaced entry " + entry.position());
            }
        }
    }

    private static CompletableFuture<List<Entry>> readLog(ScriptedCluster cluster, int node,
            long index) {
        var entries = new CompletableFuture<List<Entry>>();
        cluster.node(node).onLoop(it -> it.store().committedLog().read(index, entries::complete));
        return entries;
    }

    private static void repair(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int wrong = cluster.after(leader);
        cluster.node(wrong).corruptTables();
        cluster.write(leader, PUT);
        cluster.await("the node finds its tables wrong", () -> cluster.invariants.isSuspect(wrong));
        cluster.hangLog(wrong, ScriptedCluster.STEP_MAX);
        cluster.write(leader, PUT);
        cluster.write(leader, PUT);
        cluster.await("the node fetches a snapshot", cluster.node(wrong)::isFetching);
        cluster.hangTables(wrong, 50 * World.MILLI);
        cluster.write(leader, PUT);
        cluster.await(FaultCounts.Kind.SNAPSHOTS_INSTALLED);
        cluster.pass(100 * World.MILLI);
        cluster.expect("the snapshot is older than the delivered entries",
                cluster.invariants.appliedBy(wrong) < cluster.raft(wrong).appliedIndex());
        cluster.hangLog(wrong, 0);
    }

    private static void checkLeaderAck(ScriptedCluster cluster, int leader) {
        cluster.running().forEach(node -> cluster.hangLog(node, 100 * World.MILLI));
        var outcome = send(cluster, leader, Ack.LEADER);
        if (cluster.holdsWithin(90 * World.MILLI, outcome::isDone))
            cluster.world.violated("ack=leader is answered before any sync");
        cluster.await("the write is answered", outcome::isDone);
    }

    /// `WAITAOF` and the choice of a successor rely on the positions that are checked here.
    private static void checkClaimsAboutDisk(ScriptedCluster cluster, int stalled) {
        var world = cluster.world;
        cluster.hangLog(stalled, 600 * World.MILLI);
        var onAllVoters = send(cluster, stalled, Ack.ALL);
        var written = cluster.write(cluster.after(stalled), PUT).at();
        cluster.pass(400 * World.MILLI);
        long synced = cluster.raft(stalled).syncedIndex();
        cluster.expect("the tables are ahead of the log",
                cluster.invariants.appliedBy(stalled) > synced);
        if (onAllVoters.isDone()) world.violated("ack=all is answered before the last sync");
        cluster.node(stalled).onLoop(it -> {
            if (it.store().syncedRevision().compareTo(written) >= 0)
                world.violated("an applied revision is taken for synced");
        });
        var id = cluster.node(stalled).id();
        cluster.node(cluster.after(stalled)).onLoop(it -> {
            for (var peer : it.store().cluster().members()) {
                if (peer.member().id().equals(id) && peer.appliedIndex() > synced)
                    world.violated("a stalled node is taken for caught up");
            }
        });
        cluster.await("all voters have the write", onAllVoters::isDone);
    }

    private static CompletableFuture<Outcome> send(ScriptedCluster cluster, int node, Ack ack) {
        var outcome = new CompletableFuture<Outcome>();
        cluster.node(node)
                .onLoop(it -> it.store().write(PUT, ack, Duration.ofSeconds(5), outcome::complete));
        return outcome;
    }
}
