package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.ScriptedCluster.VALUE;

import org.bellwether.api.Command;
import org.bellwether.simulation.Scenario.Option;

/// Scenarios in which a node applies entries that its own log has not synced.
final class StalledLogScenarios {
    /// A leader answers a write while its log hangs, and all nodes lose power after its tables
    /// were due for a flush.
    static final Scenario POWER_LOSS = Scenario
            .of("power loss with tables ahead of the log", StalledLogScenarios::losePower)
            .with(Option.IMMEDIATE_COMPACTION).with(Option.LONG_DISK_TIMEOUT);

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
}
