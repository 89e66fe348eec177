package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.ScriptedCluster.VALUE;

import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// Scenarios with full disks that need a reliable network. [DiskScenarios] has the others.
final class FullDiskScenarios {
    /// The leader's disk fills, and its own clients notice only a pause.
    static final Scenario FULL_LEADER = Scenario.of("full leader", cluster -> {
        int leader = cluster.awaitLeader();
        cluster.pass(World.SECOND);
        cluster.node(leader).disks().fill(cluster.chance.percent(50), false);
        for (int i = 0; i < 200 && cluster.node(leader).leads(); i++) {
            cluster.require(
                    !DiskScenarios.isRejected(cluster.ask(leader, new Command.Put(KEY, VALUE))),
                    "a write is rejected beside two nodes with space");
        }
        cluster.require(!cluster.node(leader).leads(), "the full leader stays");
    });

    /// No handover helps, so there is none.
    static final Scenario EQUAL_DISKS = Scenario.of("equal disks", cluster -> {
        int leader = cluster.awaitLeader();
        cluster.running().forEach(node -> cluster.node(node).disks().fill(false, false));
        cluster.startWriting(leader);
        long elections = cluster.world.counts().get(FaultCounts.Kind.ELECTIONS);
        cluster.pass(10 * World.SECOND);
        cluster.stopWriting();
        cluster.require(cluster.world.counts().get(FaultCounts.Kind.ELECTIONS) <= elections + 1,
                "leadership bounces between full disks");
    });

    /// The outdated tables of a full node are the only intact ones.
    static final Scenario LAST_INTACT_TABLES = Scenario
            .of("last intact tables", FullDiskScenarios::corruptOthers)
            .with(Option.IMMEDIATE_COMPACTION);

    private FullDiskScenarios() {}

    private static void corruptOthers(ScriptedCluster cluster) {
        int returning = DiskScenarios.outliveBacklog(cluster);
        // A node whose transfer has met its bad block would offer no snapshot for a while.
        cluster.drop((from, to, message) -> message instanceof PeerMessage.OfSnapshot
                && from != returning && to != returning);
        for (int node : List.of(cluster.after(returning), cluster.after(cluster.after(returning))))
            cluster.corruption.corruptBlockWithoutSource(cluster.node(node));
        cluster.pass(5 * World.SECOND);
        cluster.start(returning);
        cluster.awaitMessage("the full node asks for a permit",
                (_, _, message) -> message instanceof PeerMessage.DropRequest);
        cluster.pass(10 * World.SECOND);
        cluster.heal();
    }
}
