package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.ScriptedCluster.VALUE;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Scenarios with full disks, which no operator frees in time.
final class DiskScenarios {
    /// Any minority fills for good, and the others go on.
    static final Scenario MINORITY_FILLS = Scenario
            .of("a minority of full disks", DiskScenarios::fillMinority)
            .withClients(ClientKind.REGISTERS, ClientKind.JOBS).with(Option.DELAYED_COMPACTION);

    /// All disks fill, and then any majority of them gets space.
    static final Scenario ALL_FILL = Scenario.of("all disks fill", DiskScenarios::fillAll)
            .withClients(ClientKind.REGISTERS);

    /// A node returns to less data than it has, and has no space for a second copy.
    static final Scenario OLD_TABLES_IN_THE_WAY = Scenario
            .of("old tables in the way", DiskScenarios::returnToLessData)
            .with(Option.IMMEDIATE_COMPACTION).with(Option.LATE_CLIENTS)
            .withClients(ClientKind.REGISTERS);

    private static final long PROGRESS_MAX = 30 * World.SECOND;
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(10);
    /// More than the files that a log has prepared can take.
    private static final int WRITES = 100;
    private static final int BACKLOG_KEYS = 40;
    private static final Bytes BACKLOG_VALUE = Bytes.utf8("-".repeat(900));

    private DiskScenarios() {}

    private static void fill(ScriptedCluster cluster, int node) {
        cluster.node(node).disks().fill(cluster.chance.percent(50), false);
    }

    private static void fillMinority(ScriptedCluster cluster) {
        int count = cluster.nodes.size();
        int leader = cluster.awaitLeader();
        int first = cluster.chance.percent(70) ? leader : cluster.chance.below(count);
        int full = cluster.chance.between(1, count / 2);
        for (int i = 0; i < full; i++)
            fill(cluster, (first + i) % count);
        requireProgress(cluster,
                IntStream.range(full, count).mapToObj(i -> (first + i) % count).toList());
    }

    private static void fillAll(ScriptedCluster cluster) {
        int count = cluster.nodes.size();
        int leader = cluster.awaitLeader();
        cluster.running().forEach(node -> fill(cluster, node));
        demand(cluster, "a write is rejected",
                () -> isRejected(put(cluster, leader)));
        int first = cluster.chance.below(count);
        var freed = IntStream.range(0, cluster.chance.between(count / 2 + 1, count))
                .mapToObj(i -> (first + i) % count).toList();
        freed.forEach(node -> cluster.node(node).disks().makeRoom());
        requireProgress(cluster, freed);
    }

    /// On a slow network, a write may wait for seconds behind the large ones of other clients.
    private static Outcome put(ScriptedCluster cluster, int node) {
        var outcome = cluster.send(node, new Command.Put(KEY, VALUE), WRITE_TIMEOUT);
        cluster.expect("a write is answered", cluster.holdsWithin(PROGRESS_MAX, outcome::isDone));
        return outcome.join();
    }

    static boolean isRejected(Outcome outcome) {
        return outcome instanceof Outcome.Refused(Refusal.StorageFull _);
    }

    private static void requireProgress(ScriptedCluster cluster, List<Integer> withSpace) {
        // On a slow network, all writes would leave a backlog for which the run has no time.
        long end = cluster.world.now() + PROGRESS_MAX;
        for (int i = 0; i < WRITES && cluster.world.now() < end; i++) {
            int node = withSpace.get(i % withSpace.size());
            demand(cluster, "a write is applied",
                    () -> put(cluster, node) instanceof Outcome.Applied);
        }
    }

    private static void demand(ScriptedCluster cluster, String what, BooleanSupplier holds) {
        long deadline = cluster.world.now() + PROGRESS_MAX;
        while (!holds.getAsBoolean()) {
            cluster.require(cluster.world.now() < deadline,
                    "no progress with full disks: it is not true that " + what);
            cluster.pass(2 * World.MILLI);
        }
    }

    private static void returnToLessData(ScriptedCluster cluster) {
        int returning = outliveBacklog(cluster);
        cluster.start(returning);
        if (cluster.chance.percent(50)) {
            cluster.await(FaultCounts.Kind.DROPPED_TABLES);
            cluster.pass(cluster.chance.between(0, 100 * World.MILLI));
            cluster.node(returning).crash(cluster.chance.percent(70));
        }
        long committed = cluster.invariants.committedThrough();
        demand(cluster, "the returning node has saved new tables",
                () -> cluster.invariants.appliedBy(returning) >= committed
                        && !cluster.node(returning).decay().isDropped());
    }

    /// Stops a replica, deletes most of the data, and fills the disk of that replica's tables.
    ///
    /// @return the replica
    static int outliveBacklog(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        int replica = cluster.after(leader);
        cluster.network.stopFaults();
        var keys = IntStream.range(0, BACKLOG_KEYS).mapToObj(i -> Bytes.utf8("backlog" + i))
                .toList();
        for (var key : keys)
            cluster.write(leader, new Command.Put(key, BACKLOG_VALUE));
        cluster.pass(World.SECOND);
        long last = cluster.raft(replica).last().index();
        cluster.stop(replica);
        for (var key : keys)
            cluster.write(leader, new Command.Delete(key));
        cluster.startWriting(leader);
        cluster.await("no other log continues the replica's",
                () -> cluster.running().allMatch(node -> cluster.raft(node).base().index() > last));
        cluster.stopWriting();
        cluster.node(replica).disks().tables().fill(false, false);
        return replica;
    }
}
