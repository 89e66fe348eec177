package org.bellwether.simulation;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;

/// A script that forces a situation which random faults produce rarely. There are no other faults
/// meanwhile. The seed still decides the timing and the clients' requests, and the run ends with
/// the usual checks.
///
/// @param clients send requests while the script runs
/// @param script  begins when all nodes follow a leader
record Scenario(String name, int nodes, Set<ClientKind> clients, Set<Option> options,
        Consumer<ScriptedCluster> script) {
    /// A departure from the usual settings: a fast and reliable network, and complete logs.
    enum Option {
        /// The seed chooses the network, the limits and the clients, as for random faults.
        RANDOM_CONDITIONS,
        /// The timeouts and limits are the product's defaults, on a local network.
        DEFAULT_SETTINGS,
        /// A message takes several heartbeat intervals.
        SLOW_NETWORK,
        /// Logs are compacted as soon as the tables are durable.
        IMMEDIATE_COMPACTION,
        /// The same, but after two seconds if a node that is behind still needs the entries.
        DELAYED_COMPACTION,
        /// A disk that reports late does not silence its node before the scenario is over.
        LONG_DISK_TIMEOUT,
        /// The leader replaces a voter that is silent for a second.
        DEAD_VOTER_REPLACEMENT,
        /// The nodes start on the logs of a cluster with version 4.
        VERSION_4,
        /// The nodes have the placements of the [ZoneDrill].
        ZONES,
        /// The logs overlap their writes, and have room for that in each segment.
        PARALLEL_DISKS,
        /// The clients begin after the script.
        LATE_CLIENTS
    }

    /// Returns a scenario for three nodes without clients.
    static Scenario of(String name, Consumer<ScriptedCluster> script) {
        return new Scenario(name, 3, Set.of(), Set.of(), script);
    }

    Scenario withNodes(int count) {
        return new Scenario(name, count, clients, options, script);
    }

    Scenario withClients(ClientKind... kinds) {
        return new Scenario(name, nodes, Set.of(kinds), options, script);
    }

    Scenario with(Option option) {
        var all = EnumSet.of(option);
        all.addAll(options);
        return new Scenario(name, nodes, clients, all, script);
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    @Override
    public String toString() {
        return name;
    }
}
