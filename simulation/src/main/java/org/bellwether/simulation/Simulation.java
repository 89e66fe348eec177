package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Consistency;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.raft.Membership;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.clients.AbandonedLease;
import org.bellwether.simulation.clients.Accounts;
import org.bellwether.simulation.clients.CacheClients;
import org.bellwether.simulation.clients.CollectionClients;
import org.bellwether.simulation.clients.FailoverClients;
import org.bellwether.simulation.clients.FeedClients;
import org.bellwether.simulation.clients.JobClients;
import org.bellwether.simulation.clients.LeaseClients;
import org.bellwether.simulation.clients.MixedPipelines;
import org.bellwether.simulation.clients.NumberedClients;
import org.bellwether.simulation.clients.Pipelines;
import org.bellwether.simulation.clients.QuotaClients;
import org.bellwether.simulation.clients.ScriptWorkload;
import org.bellwether.simulation.clients.TicketClients;
import org.bellwether.simulation.clients.TxnClients;
import org.bellwether.simulation.clients.Workload;
import org.bellwether.simulation.cluster.BinaryVersions;
import org.bellwether.simulation.cluster.DiskCorruption;
import org.bellwether.simulation.cluster.FaultInjector;
import org.bellwether.simulation.cluster.SimulatedNetwork;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.history.Linearizability;
import org.bellwether.simulation.history.Operation;
import org.bellwether.simulation.history.RevisionOrder;
import org.bellwether.simulation.history.Verdict;
import org.bellwether.simulation.invariants.BlockRules;
import org.bellwether.simulation.invariants.Invariants;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.NodeDisks;
import org.bellwether.simulation.world.SimulatedDisk;
import org.bellwether.simulation.world.SimulatedLoop;
import org.bellwether.simulation.world.Trace;
import org.bellwether.simulation.world.WallClocks;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// One run of a whole cluster on virtual time. One number decides everything: the nodes, the faults
/// and the clients' requests. First faults are injected; then they end, and the cluster must
/// recover within a time limit. [Invariants] are checked after every event, and the clients'
/// histories at the end.
///
/// The idea comes from FoundationDB and TigerBeetle. The code under test is the real one, including
/// the log's files.
public final class Simulation {
    private static final long HEALING_MAX = 30 * World.SECOND;
    private static final long STEP = 10 * World.MILLI;
    private static final int LINES_KEPT = 120;
    private static final int APPLIED_MIN = 15;
    /// One of this many runs with collections goes on until abandoned uploads have expired.
    private static final int UPLOAD_SEEDS = 5;
    /// In one of this many runs with random faults, the nodes have zones and duties.
    private static final int ZONE_SEEDS = 10;
    private static final long UPLOAD_LIFETIME = 30 * World.SECOND;

    private final long seed;
    private final SimulationPlan plan;
    private final Trace trace;
    private final World world;
    private final SimulatedNetwork network;
    private final Invariants invariants;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final DiskCorruption corruption;
    private final FaultInjector faultInjector;
    private final Workload workload;
    private final Accounts accounts;
    private final Pipelines pipelines;
    private final WallClocks wallClocks;
    private final @Nullable ScriptWorkload scriptWorkload;
    private final @Nullable CollectionClients collectionClients;
    private final @Nullable CacheClients cacheClients;
    private final @Nullable QuotaClients quotaClients;
    private final @Nullable FailoverClients failoverClients;
    private final @Nullable MixedPipelines mixedPipelines;
    private final @Nullable TxnClients txnClients;
    private final @Nullable LeaseClients leaseClients;
    private final @Nullable JobClients jobClients;
    private final @Nullable TicketClients ticketClients;
    private final @Nullable FeedClients feedClients;
    private final @Nullable NumberedClients numberedClients;
    private final Set<ClientKind> clientKinds;
    private final ScriptedCluster scripted;
    private final boolean isHealthy;

    /// Runs one seed.
    ///
    /// @param wiring    the parts that a test replaces
    /// @param keepTrace whether the whole trace is kept, not only its end
    public static Report run(long seed, Wiring wiring, boolean keepTrace) {
        return new Simulation(seed, wiring, keepTrace).run();
    }

    private Simulation(long seed, Wiring wiring, boolean keepTrace) {
        this.seed = seed;
        var chance = new Chance(seed);
        this.plan = SimulationPlan.of(chance.split(),
                wiring.scenario() == null && FullRangeDrill.isPlayedBy(seed)
                        ? FullRangeDrill.SCENARIO
                        : wiring.scenario());
        this.trace = new Trace(LINES_KEPT, keepTrace);
        this.world = new World(trace);
        var identities = chance.split();
        var ids = new NodeId[plan.nodes() + plan.outsiders()];
        var members = new ArrayList<Member>();
        for (int i = 0; i < plan.nodes(); i++) {
            ids[i] = new NodeId(new UUID(0x0190_0000_0000_7000L + i, identities.number()));
            members.add(new Member(ids[i], "n" + (i + 1), true,
                    new Address("10.0.0." + (i + 1), 7501),
                    new Address("10.0.0." + (i + 1), 7401)));
        }
        var cluster = new ClusterId(new UUID(identities.number(), identities.number()));
        for (int i = plan.nodes(); i < ids.length; i++)
            ids[i] = new NodeId(new UUID(-1, i));
        var bootstrap = new Membership(cluster, members).withLeaseReads(plan.leaseReads())
                .bootstrapEntry();
        this.network = new SimulatedNetwork(world, chance.split(), plan.weather(), ids);
        var firstEntries = plan.versions().firstEntries(bootstrap,
                SimulatedLoop.Clock.trueMillis(world));
        this.invariants = new Invariants(world, ids, plan.nodes(), firstEntries, wiring.blind());
        var newcomers = chance.split();
        long[] made = {plan.nodes()};
        var site = new SimulatedNode.Environment(world, network, invariants, wiring, plan.config(),
                plan.maintenance(), plan.limits(), plan.logConfig(), plan.versions(),
                () -> new NodeId(
                        new UUID(0x0190_0000_0000_7000L + made[0]++, newcomers.number())));
        var clocks = new ArrayList<SimulatedLoop.Clock>();
        for (int i = 0; i < ids.length; i++) {
            var machine = chance.split();
            var disk = new SimulatedDisk(world, machine.split(), i, plan.diskMicros());
            if (plan.hasParallelDisk(seed, i)) disk.serveInParallel();
            int perMille = 1000 + (i % 2 == 0 ? plan.clockDriftPerMille() : 0);
            var clock = new SimulatedLoop.Clock(world, perMille,
                    machine.between(0, 1000 * World.SECOND));
            var tables = new SimulatedDisk(world, machine.split(), i, plan.diskMicros());
            var node = new SimulatedNode(site, i, cluster, machine,
                    new NodeDisks(disk, tables), clock);
            if (i < plan.nodes()) node.bootstrap(JoinRecord.of(members.get(i)), firstEntries);
            if (plan.has(Option.ZONES)
                    || (plan.scenario() == null && Math.floorMod(seed, ZONE_SEEDS) == 8))
                node.place(ZoneDrill.placementOf(i));
            nodes.add(node);
            clocks.add(clock);
        }

        this.corruption = new DiskCorruption(world, new Chance(~seed), nodes, invariants);
        this.faultInjector = new FaultInjector(world, chance.split(), network, nodes, invariants,
                corruption,
                plan.meanNanosBetweenFaults());
        this.workload = new Workload(world, chance.split(), nodes, invariants, plan.mix());
        var language = wiring.language();
        this.clientKinds = ClientKind.of(seed, plan);
        if (language == null && has(ClientKind.SCRIPTS)) workload.useScripts();
        var ofAccounts = chance.split();
        this.pipelines = new Pipelines(world, chance.split(), nodes);
        this.wallClocks = new WallClocks(world, chance.split(), clocks,
                plan.scenario() == null && plan.versions().equals(BinaryVersions.NEWEST)
                        ? plan.nodes()
                        : 0);
        this.accounts = new Accounts(world, ofAccounts, nodes, invariants, wallClocks);
        this.scriptWorkload = language == null
                ? null
                : new ScriptWorkload(world, chance.split(), nodes, language);
        this.collectionClients = has(ClientKind.COLLECTIONS)
                ? new CollectionClients(world, chance.split(), nodes, invariants.tables(),
                        wallClocks)
                : null;
        this.cacheClients = has(ClientKind.CACHE)
                ? new CacheClients(world, chance.split(), nodes)
                : null;
        this.failoverClients = has(ClientKind.FAILOVER)
                ? new FailoverClients(world, chance.split(), nodes)
                : null;
        this.mixedPipelines = has(ClientKind.MIXED_PIPELINES)
                ? new MixedPipelines(world, chance.split(), nodes, has(ClientKind.SHORT_PATIENCE))
                : null;
        boolean hasTxns = has(ClientKind.TRANSACTIONS);
        this.txnClients = hasTxns ? new TxnClients(world, chance.split(), nodes) : null;
        this.leaseClients = hasTxns ? new LeaseClients(world, chance.split(), nodes) : null;
        this.isHealthy = has(ClientKind.HEALTHY_JOBS);
        boolean hasJobs = isHealthy || has(ClientKind.JOBS);
        this.jobClients = hasJobs ? new JobClients(world, chance.split(), nodes, isHealthy) : null;
        this.scripted = new ScriptedCluster(site, nodes, chance.split(), corruption,
                new ScriptedCluster.DirectedClients(workload, jobClients));
        this.quotaClients = has(ClientKind.QUOTAS)
                ? new QuotaClients(world, chance.split(), nodes)
                : null;
        this.ticketClients = has(ClientKind.TICKETS)
                ? new TicketClients(world, chance.split(), nodes, plan.config().tick())
                : null;
        this.feedClients = has(ClientKind.FEEDS)
                ? new FeedClients(world, chance.split(), nodes)
                : null;
        this.numberedClients = has(ClientKind.NUMBERED_WRITES)
                ? new NumberedClients(world, chance.split(), nodes)
                : null;
    }

    private boolean has(ClientKind kind) {
        return clientKinds.contains(kind);
    }

    private Report run() {
        if (isHealthy) network.stopFaults();
        for (var node : nodes)
            world.after(node.index() * World.MILLI, node::start);
        var scenario = plan.scenario();
        String missedStep = null;
        if (scenario == null)
            injectRandomFaults();
        else
            missedStep = play(scenario);
        faultInjector.stop();
        corruption.finish();
        if (jobClients != null) jobClients.stop();
        wallClocks.stop();
        // Otherwise a field may expire only after a day.
        if (collectionClients != null) wallClocks.setToLatest();
        world.runUntil(world.now() + World.SECOND / 2);
        workload.stop();
        accounts.stop();
        pipelines.stop();
        if (failoverClients != null) failoverClients.stop();
        if (mixedPipelines != null) mixedPipelines.stop();
        if (scriptWorkload != null) scriptWorkload.stop();
        if (cacheClients != null) cacheClients.stop();
        if (quotaClients != null) quotaClients.stop();
        if (ticketClients != null) ticketClients.stop();
        if (txnClients != null) txnClients.stop();
        if (feedClients != null) feedClients.stop();
        if (numberedClients != null) numberedClients.stop();
        if (leaseClients != null) leaseClients.stop();
        if (collectionClients != null) collectionClients.stop();
        if (world.violation() == null) requireProgress();
        if (collectionClients != null) checkCollections(collectionClients);
        if (world.violation() == null) checkHistories();
        if (world.violation() == null && leaseClients != null)
            new AbandonedLease(world, new Chance(seed), nodes).check();
        long applied = world.counts().get(FaultCounts.Kind.WRITES_APPLIED);
        return new Report(seed, plan.toString(), world.violation(), missedStep,
                applied < APPLIED_MIN,
                trace.digest(), world.events(), world.now(), world.counts(), trace.lines());
    }

    private void startClients() {
        if (has(ClientKind.REGISTERS)) workload.start();
        if (has(ClientKind.ACCOUNTS)) accounts.start();
        if (has(ClientKind.PIPELINES)) pipelines.start();
        if (collectionClients != null) collectionClients.start(faultInjector::largeWriteBegins);
        if (failoverClients != null) failoverClients.start();
        if (mixedPipelines != null) mixedPipelines.start();
        if (scriptWorkload != null) scriptWorkload.start();
        if (cacheClients != null) cacheClients.start();
        if (quotaClients != null) quotaClients.start();
        if (ticketClients != null) ticketClients.start();
        if (txnClients != null) txnClients.start();
        if (feedClients != null) feedClients.start();
        if (numberedClients != null) numberedClients.start();
        if (leaseClients != null) leaseClients.start();
        if (jobClients != null) jobClients.start();
        world.runUntil(world.now() + World.SECOND);
    }

    private void injectRandomFaults() {
        startClients();
        var minority = wallClocks.minority();
        if (minority != null) {
            faultInjector.keepVotersAndClocks();
            minority.start(invariants.tables()::hasDates);
            invariants.tables().onStamp(stamp -> minority.check(stamp, plan.clockDriftPerMille()));
        }
        if (!isHealthy) faultInjector.start();
        if (jobClients != null) jobClients.disturb();
        // Runs with collections are shorter, so that they take no more processor time.
        int thirds = collectionClients == null ? 3 : 2;
        world.runUntil(World.SECOND + plan.faultNanos() * thirds / 3);
    }

    /// Returns the step that the script did not reach, or null.
    private @Nullable String play(Scenario scenario) {
        if (plan.isControlled()) wallClocks.stop();
        if (!scenario.has(Option.LATE_CLIENTS)) startClients();
        String missedStep = scripted.play(scenario);
        if (scenario.has(Option.LATE_CLIENTS)) startClients();
        return missedStep;
    }

    private void requireProgress() {
        long deadline = world.now() + HEALING_MAX;
        await(deadline, "all joining nodes are members, and all wiped nodes are removed",
                faultInjector::isMembershipSettled);
        await(deadline, "all corrupt tables are replaced", corruption::isRepaired);
        awaitApplied(deadline, "a write through every node is applied",
                (node, done) -> workload.writeThrough(node, "last" + node.index(), done));
        awaitApplied(deadline, "a linearizable read on every node is answered",
                (node, done) -> workload.readThrough(node, "last" + node.index(), done));
        await(deadline, "all requests are answered",
                () -> workload.isIdle() && accounts.isIdle() && pipelines.isIdle());
        if (failoverClients != null)
            await(deadline, "all patient clients are answered", failoverClients::isIdle);
        if (mixedPipelines != null)
            await(deadline, "all mixed pipelines are answered", mixedPipelines::isIdle);
        if (scriptWorkload != null)
            await(deadline, "all programs are answered", scriptWorkload::isIdle);
        if (txnClients != null) {
            await(deadline, "all transactions are answered and watched", txnClients::isIdle);
            if (world.violation() == null) txnClients.judge();
        }
        if (feedClients != null) {
            await(deadline, "all changes of feeds are acknowledged", feedClients::isIdle);
            if (world.violation() == null) feedClients.judge();
            await(deadline, "all pages of feeds are deleted",
                    () -> !FeedClients.havePages(invariants.tables().rows()));
        }
        if (numberedClients != null)
            await(deadline, "all numbered writes have ended", numberedClients::isIdle);
        if (leaseClients != null) await(deadline, "all leases have ended", leaseClients::isIdle);
        if (jobClients != null) {
            await(deadline, "all jobs have started, and no pop is kept",
                    () -> jobClients.finish(invariants.tables().rows()));
        }
        if (ticketClients != null) checkTickets(ticketClients, deadline);
        await(deadline, "all Redis connections have ended, and have released what they held",
                () -> nodes.stream().allMatch(SimulatedNode::hasIdlePorts));
        await(deadline, "all expired keys are gone",
                () -> !invariants.tables().isAnythingExpiring());
        await(deadline, "all nodes have applied all committed entries, and have equal tables",
                this::haveCaughtUp);
        await(deadline, "all nodes are ready", () -> nodes.stream()
                .allMatch(node -> node.servesClients() || !mustMakeProgress(node)));
        pipelines.judge();
        await(deadline, "the values of all pipelines are read", pipelines::isJudged);
        if (mixedPipelines != null) {
            mixedPipelines.checkStoredData();
            await(deadline, "the values of all mixed pipelines are read",
                    mixedPipelines::isChecked);
        }
        for (var node : nodes) {
            if (!mustMakeProgress(node)) continue;
            for (var key : workload.activeKeys())
                workload.read(plan.mix().clients() + node.index(), node, key,
                        Consistency.LINEARIZABLE);
        }
        await(deadline, "all final reads are answered", workload::isIdle);
    }

    private void checkTickets(TicketClients clients, long deadline) {
        BooleanSupplier isIdle = () -> clients.isIdle(invariants.tables().rows());
        await(deadline, "all tickets are confirmed or have returned", isIdle);
        clients.readAllLists();
        await(deadline, "all lists of tickets are read", isIdle);
        if (world.violation() == null) clients.checkHistories(this::checkVerdict);
    }

    private void checkCollections(CollectionClients clients) {
        long deadline = world.now() + HEALING_MAX;
        await(deadline, "all requests on collections are answered", clients::isIdle);
        if (world.violation() != null) return;
        clients.readAllKeys(nodes.stream()
                .filter(node -> node.isReady() && mustMakeProgress(node)).toList());
        await(deadline, "all collections are read", clients::isIdle);
        var tables = invariants.tables();
        if (plan.isControlled() || Math.floorMod(seed, UPLOAD_SEEDS) == 1)
            deadline += awaitRemovalOfUploads();
        await(deadline, "deleted collections are gone, and all nodes have equal tables",
                () -> !tables.isAnythingExpiring() && !BlockRules.hasGarbage(tables.rows())
                        && haveCaughtUp());
        if (world.violation() != null) return;
        clients.checkHistories(this::checkVerdict);
        String why = BlockRules.check(tables.rows(), world.counts());
        if (why != null) world.violated(why);
    }

    /// Returns how long it took.
    private long awaitRemovalOfUploads() {
        long began = world.now();
        BooleanSupplier areGone = () -> invariants.tables().rows().keySet().stream()
                .noneMatch(BlockRules::isUpload);
        if (!areGone.getAsBoolean()) world.counts().count(FaultCounts.Kind.ABANDONED_UPLOADS);
        await(began + UPLOAD_LIFETIME + HEALING_MAX, "abandoned uploads are gone", areGone);
        return world.now() - began;
    }

    /// A node that was removed while it was down cannot learn this if all members that it knows are
    /// gone as well.
    private boolean mustMakeProgress(SimulatedNode node) {
        var raft = node.raft();
        if (!node.isMember() || node.id() == null || raft == null
                || !invariants.wasRemoved(node.id())) {
            return node.isMember();
        }
        var known = raft.membership().members().stream().map(Member::id).toList();
        return nodes.stream().anyMatch(other -> other != node && other.isMember()
                && known.contains(other.id()));
    }

    private void awaitApplied(long deadline, String what,
            BiConsumer<SimulatedNode, Consumer<Outcome>> request) {
        boolean[] applied = new boolean[nodes.size()];
        for (var node : nodes)
            repeatUntilApplied(node, request, applied, deadline);
        await(deadline, what,
                () -> nodes.stream()
                        .allMatch(node -> applied[node.index()] || !mustMakeProgress(node)));
    }

    private void repeatUntilApplied(SimulatedNode node,
            BiConsumer<SimulatedNode, Consumer<Outcome>> request, boolean[] applied,
            long deadline) {
        if (world.now() > extended(deadline) || !mustMakeProgress(node)) return;
        if (!node.isUp() || node.isStopped()) {
            world.after(20 * World.MILLI,
                    () -> repeatUntilApplied(node, request, applied, deadline));
            return;
        }
        request.accept(node, outcome -> {
            if (outcome instanceof Outcome.Applied)
                applied[node.index()] = true;
            else
                world.after(50 * World.MILLI,
                        () -> repeatUntilApplied(node, request, applied, deadline));
        });
    }

    private boolean haveCaughtUp() {
        long digest = 0;
        for (var node : nodes) {
            if (!mustMakeProgress(node)) continue;
            if (digest == 0) digest = node.digest();
            if (!node.isReady() || invariants.appliedBy(node.index()) != invariants
                    .committedThrough()) {
                return false;
            }
            if (!invariants.wrongTablesMayStay()
                    && (node.digest() != digest || node.hasWrongTables())) {
                return false;
            }
        }
        return true;
    }

    /// The time to recover begins again as long as a snapshot or a backlog of pipelined requests
    /// makes progress. With the smallest limits, a replica forwards one write per round trip.
    private long extended(long deadline) {
        long progress = Math.max(network.snapshotProgressNanos(),
                mixedPipelines == null ? 0 : mixedPipelines.lastReplyNanos());
        return Math.max(deadline, progress + HEALING_MAX);
    }

    private void await(long deadline, String what, BooleanSupplier holds) {
        while (world.violation() == null && !holds.getAsBoolean()) {
            if (world.now() >= extended(deadline)) {
                world.violated("no progress: %d s after all faults ended it is not true that %s; %s"
                        .formatted(HEALING_MAX / World.SECOND, what, describeNodes()));
                return;
            }
            world.runUntil(world.now() + STEP);
        }
    }

    private String describeNodes() {
        var text = new StringBuilder("committed ").append(invariants.committedThrough());
        for (var node : nodes) {
            var raft = node.raft();
            text.append("; n").append(node.index() + 1).append(raft == null
                    ? (node.isUp()
                            ? " is starting"
                            : node.isMember() ? " is down" : " is not a member")
                    : "%s in term %d, last %s, committed %d, applied %d".formatted(
                            raft.leads() ? " leads" : " follows", raft.term(), raft.last(),
                            raft.commitIndex(), invariants.appliedBy(node.index())));
        }
        return text.append("; unanswered: ").append(workload.describePending()).toString();
    }

    private void checkHistories() {
        workload.histories().forEach(this::checkHistory);
        if (numberedClients != null) numberedClients.judge(invariants.tables().rows());
        if (scriptWorkload != null) scriptWorkload.histories().forEach(this::checkHistory);
        String why = problem(
                RevisionOrder.check(workload.claims(), workload.unknownDeletes()));
        if (why != null) world.violated("the revisions contradict each other: " + why);
    }

    private void checkHistory(String key, List<Operation> operations) {
        checkVerdict(key, Linearizability.check(operations));
    }

    private void checkVerdict(String key, Verdict verdict) {
        String why = problem(verdict);
        if (why != null) world.violated("the history of " + key + " is not linearizable: " + why);
    }

    private static @Nullable String problem(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Ok() -> null;
            case Verdict.Illegal(var why) -> why;
            case Verdict.Unknown(var why) -> "unknown, " + why;
        };
    }
}
