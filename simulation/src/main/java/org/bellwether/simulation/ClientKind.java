package org.bellwether.simulation;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.simulation.cluster.BinaryVersions;

/// The groups of clients that can take part in a run.
enum ClientKind {
    /// See `Workload`.
    REGISTERS,
    /// The `Workload` sends half of its writes as scripts.
    SCRIPTS,
    /// See `Accounts`.
    ACCOUNTS,
    /// See `Pipelines`.
    PIPELINES,
    /// See `MixedPipelines`.
    MIXED_PIPELINES,
    /// All `MixedPipelines` have the shortest timeout, so that many of their writes fail.
    SHORT_PATIENCE,
    /// See `CollectionClients`.
    COLLECTIONS,
    /// See `CacheClients`.
    CACHE,
    /// See `QuotaClients`.
    QUOTAS,
    /// See `FailoverClients`.
    FAILOVER,
    /// See `TxnClients` and `LeaseClients`.
    TRANSACTIONS,
    /// See `FeedClients`.
    FEEDS,
    /// See `NumberedClients`.
    NUMBERED_WRITES,
    /// See `TicketClients`.
    TICKETS,
    /// See `JobClients`.
    JOBS,
    /// The same in a run without faults, where each job must start only once.
    HEALTHY_JOBS;

    // One in this many seeds has such clients, unless it has others that exclude them.
    private static final int SCRIPT_SEEDS = 6;
    private static final int COLLECTION_SEEDS = 8;
    private static final int CACHE_SEEDS = 7;
    private static final int TXN_SEEDS = 5;
    private static final int JOB_SEEDS = 11;
    private static final int FAILOVER_SEEDS = 3;
    private static final int MIXED_PIPELINE_SEEDS = 3;
    private static final int SHORT_PATIENCE_SEEDS = 5 * MIXED_PIPELINE_SEEDS;
    private static final int MIXED_SEEDS = 19;
    private static final int QUOTA_SEEDS = 13;
    private static final int FEED_SEEDS = 4;

    /// Returns the clients of a run.
    static Set<ClientKind> of(long seed, SimulationPlan plan) {
        var scenario = plan.scenario();
        if (scenario != null && plan.isControlled()) return scenario.clients();
        var kinds = EnumSet.of(REGISTERS);
        if (Math.floorMod(seed, SCRIPT_SEEDS) == 5) kinds.add(SCRIPTS);
        if (Math.floorMod(seed, COLLECTION_SEEDS) == 6) {
            kinds.add(COLLECTIONS);
            return kinds;
        }
        kinds.addAll(List.of(ACCOUNTS, PIPELINES));
        boolean isNewest = plan.versions().equals(BinaryVersions.NEWEST);
        if (scenario == null && plan.versions().last() >= RulesVersion.V11
                && Math.floorMod(seed, FEED_SEEDS) == 3)
            kinds.addAll(List.of(FEEDS, NUMBERED_WRITES));
        if (scenario == null && isNewest && Math.floorMod(seed, MIXED_SEEDS) == 17) {
            kinds.addAll(List.of(CACHE, TRANSACTIONS, JOBS));
        } else if (Math.floorMod(seed, CACHE_SEEDS) == 3) {
            kinds.add(CACHE);
        } else {
            if (scenario == null && isNewest && Math.floorMod(seed, QUOTA_SEEDS) >= 11)
                kinds.add(QUOTAS);
            if (Math.floorMod(seed, FAILOVER_SEEDS) == 0) kinds.add(FAILOVER);
            if (Math.floorMod(seed, MIXED_PIPELINE_SEEDS) == 1) kinds.add(MIXED_PIPELINES);
            if (Math.floorMod(seed, SHORT_PATIENCE_SEEDS) == 1) kinds.add(SHORT_PATIENCE);
            if (isNewest && Math.floorMod(seed, TXN_SEEDS) == 2)
                kinds.add(TRANSACTIONS);
            else if (scenario == null && Math.floorMod(seed, JOB_SEEDS) == 9)
                kinds.add(seed % 3 == 0 ? HEALTHY_JOBS : JOBS);
            else if (scenario == null && isNewest && Math.floorMod(seed, JOB_SEEDS) % 5 == 2)
                kinds.add(TICKETS);
        }
        return kinds;
    }
}
