package org.bellwether.simulation;

import java.util.function.IntConsumer;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Faults of a replica while its log has several flights under way.
final class FlightScenarios {
    static final Scenario POWER_LOSSES = withFlights("power losses during flights",
            (cluster, node) -> cluster.node(node).crash(true));

    static final Scenario FAILED_FLIGHTS = withFlights("failed flights", (cluster, node) -> {
        var disk = cluster.node(node).disks().log();
        if (cluster.chance.percent(50))
            disk.failWrite(0);
        else
            disk.failSync(0);
        cluster.pass(50 * World.MILLI);
        cluster.node(node).crash(true);
    });

    /// The file system copies on write, so that flights lack space.
    static final Scenario FULL_DISKS = withFlights("full disks during flights", (cluster, node) -> {
        var disks = cluster.node(node).disks();
        disks.log().fill(true, true);
        cluster.pass(cluster.chance.between(0, 30 * World.MILLI));
        disks.makeRoom();
        cluster.pass(cluster.chance.between(0, 300 * World.MILLI));
        cluster.node(node).crash(true);
    });

    private static final int ROUNDS = 8;

    private FlightScenarios() {}

    private interface Fault {
        void strike(ScriptedCluster cluster, int node);
    }

    private static Scenario withFlights(String name, Fault fault) {
        return Scenario.of(name, cluster -> repeat(cluster, node -> fault.strike(cluster, node)))
                .with(Option.PARALLEL_DISKS)
                .withClients(ClientKind.REGISTERS, ClientKind.ACCOUNTS, ClientKind.PIPELINES);
    }

    private static void repeat(ScriptedCluster cluster, IntConsumer fault) {
        var counts = cluster.world.counts();
        for (int i = 0; i < ROUNDS; i++) {
            int replica = cluster.after(cluster.awaitLeader());
            cluster.node(replica).disks().log().slowDown(4);
            long before = counts.get(FaultCounts.Kind.OVERLAPPING_FLIGHTS);
            cluster.await("flights overlap",
                    () -> counts.get(FaultCounts.Kind.OVERLAPPING_FLIGHTS) > before + 30);
            fault.accept(replica);
            cluster.node(replica).disks().heal();
            cluster.start(replica);
        }
    }
}
