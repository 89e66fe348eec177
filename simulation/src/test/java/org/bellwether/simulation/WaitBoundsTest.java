package org.bellwether.simulation;

import static org.bellwether.simulation.world.World.MILLI;
import static org.bellwether.simulation.world.World.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.TimedClients.RequestType;
import org.bellwether.simulation.TimedClients.WaitBound;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.FaultCounts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How long clients wait, in virtual time, while one of three nodes with default settings is sick.
/// Each run ends with a power loss of all nodes during the fault, and with the usual checks of
/// safety. `-Dwaits.seeds=N` runs more seeds.
@Tag("integration")
class WaitBoundsTest {
    /// Any turn of a simulated loop may start 20 ms late.
    private static final WaitBound HEALTHY = new WaitBound(15, 100);
    private static final WaitBound HALF_A_SECOND = new WaitBound(15, 500);
    private static final WaitBound FAILOVER = new WaitBound(15, 600);
    private static final long SLOW = 200 * MILLI;
    /// Only a leader that has been punctual for this long is suspected early.
    private static final long PUNCTUAL = 10 * SECOND;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void slowDiskDelaysNoClient(boolean onLeader) {
        play(run -> {
            run.slowDisks(run.victim(onLeader));
            run.clients.require(onLeader ? HALF_A_SECOND : HEALTHY, 7 * SECOND, _ -> true);
        });
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void stalledDiskCausesNoError(boolean onLeader, boolean withTables) {
        play(run -> {
            run.cluster.hangLog(run.victim(onLeader), 9 * SECOND);
            if (withTables) run.cluster.hangTables(run.victim(onLeader), 9 * SECOND);
            run.clients.require(HALF_A_SECOND, 8 * SECOND, _ -> true);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void diskThatStallsBeyondItsTimeoutStopsNoNodeAndRepeatsOnlyJobsInFlight(boolean onLeader) {
        play(run -> {
            var cluster = run.cluster;
            run.clients.stop();
            var jobs = Objects.requireNonNull(cluster.clients.jobs());
            jobs.prefer(cluster.node(run.victim(onLeader)));

            cluster.pass(4 * SECOND);
            long timeout = cluster.config.diskTimeout().toNanos();
            cluster.hangLog(run.victim(onLeader), timeout + 2 * SECOND);
            cluster.pass(timeout + SECOND);
            // A worker that leaves after a failure would rightly return its last job.
            jobs.stop();
            cluster.await("the node serves again",
                    cluster.node(run.victim(onLeader))::servesClients);
            cluster.pass(6 * SECOND);
            cluster.expect("the node has waited", cluster.node(run.victim(onLeader)).starts() == 1);
            // Each of five workers has one pop, and one whose confirmation may be on its way.
            int repeated = jobs.repeatedPops();
            cluster.expect("at most 10 pops are repeated, not " + repeated, repeated <= 10);
        }, ClientKind.JOBS);
    }

    @Test
    void leaderWithSlowLinksIsReplacedWithinTenSeconds() {
        play(run -> {
            run.slowLinks(run.leader, SLOW);
            run.cluster.pass(10 * SECOND);
            run.clients.require(HEALTHY, 2 * SECOND, request -> request.node != run.leader);
        });
    }

    @Test
    void replicaWithSlowLinksDelaysOnlyItsOwnClients() {
        play(run -> {
            run.slowLinks(run.replica, SLOW);
            run.clients.require(HEALTHY, 8 * SECOND, request -> request.node != run.replica);
            run.requireSameLeader();
        });
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, true, false", "true, false, false",
            "false, true, false"})
    void brokenLinkIsAvoidedWithinFiveSeconds(boolean fromLeader, boolean toLeader,
            boolean isReset) {
        play(run -> {
            var network = run.cluster.network;
            if (fromLeader) network.block(run.leader, run.replica);
            if (toLeader) network.block(run.replica, run.leader);
            if (isReset) network.closeBlocked();
            run.cluster.pass(5 * SECOND);
            run.clients.require(HEALTHY, 2 * SECOND, _ -> true);
        });
    }

    @Test
    void frozenReplicaHoldsUpNoQueue() {
        play(run -> {
            var served = new CompletableFuture<Outcome>();
            run.clients.pop(run.replica, "shared", _ -> {
            });
            run.cluster.pass(100 * MILLI);
            run.clients.pop(run.leader, "shared", served::complete);
            run.cluster.pass(100 * MILLI);
            run.cluster.node(run.replica).stopFor(3 * SECOND);
            run.clients.push(run.leader, "shared");
            run.clients.push(run.leader, "shared");
            run.cluster.pass(100 * MILLI);
            run.cluster.expect("the second worker has a job",
                    served.isDone() && served.join() instanceof Outcome.Applied);
            run.clients.require(HEALTHY, 2 * SECOND, request -> request.node != run.replica);
        });
    }

    @Test
    void frozenLeaderIsReplacedBeforeTheElectionTimeout() {
        play(run -> {
            run.cluster.pass(PUNCTUAL);
            run.cluster.node(run.leader).stopFor(4 * SECOND);
            run.clients.require(FAILOVER, 3 * SECOND, request -> request.node != run.leader);
        });
    }

    @Test
    void isolatedLeaderIsReplacedBeforeTheElectionTimeout() {
        play(run -> {
            run.cluster.pass(PUNCTUAL);
            run.cluster.isolate(run.leader);
            run.clients.require(FAILOVER, 3 * SECOND, request -> request.node != run.leader);
        });
    }

    @Test
    void isolatedLeaderWithALeaseServesNoStaleRead() {
        play(run -> {
            run.cluster.write(run.leader, new Command.SetLeaseReads(true));
            run.cluster.pass(PUNCTUAL);
            run.cluster.isolate(run.leader);
            var registers = run.cluster.clients.registers();
            for (int client = 100; client < 200; client++) {
                registers.read(client, run.cluster.node(run.leader),
                        registers.activeKeys().getFirst(), Consistency.LEASE);
                run.cluster.pass(10 * MILLI);
            }
            run.cluster.expect("the lease is used",
                    run.cluster.world.counts().get(FaultCounts.Kind.READS_BY_LEASE) > 0);
            run.cluster.awaitLeaderBut(run.leader);
        });
    }

    @Test
    void leaderStaysIfAllDisksStall() {
        play(run -> {
            run.cluster.running().forEach(node -> run.cluster.hangLog(node, 4 * SECOND));
            run.cluster.pass(10 * SECOND);
            run.requireSameLeader();
        });
    }

    @Test
    void leaderStaysIfAllDisksAreSlow() {
        play(run -> {
            run.cluster.running().forEach(run::slowDisks);
            run.cluster.pass(20 * SECOND);
            run.requireSameLeader();
        });
    }

    @Test
    void leaderStaysIfAllNodesAreFarApart() {
        play(run -> {
            run.cluster.running().forEach(node -> run.slowLinks(node, SLOW));
            run.cluster.pass(20 * SECOND);
            run.requireSameLeader();
        });
    }

    @Test
    void readOnAReplicaTakesOneRoundTrip() {
        play(run -> {
            // A pop reads too, and a read waits for the node's request that is in flight.
            run.clients.stop(RequestType.POP);
            run.cluster.pass(100 * MILLI);
            run.cluster.running().forEach(node -> run.slowLinks(node, 10 * MILLI));
            run.clients.require(new WaitBound(25, 100), 2 * SECOND,
                    request -> request.type == RequestType.READ && request.node != run.leader);
        });
    }

    private static void play(Consumer<TimedRun> script, ClientKind... otherClients) {
        var scenario = Scenario.of("sick node", cluster -> new TimedRun(cluster).play(script))
                .with(Option.DEFAULT_SETTINGS).with(Option.DELAYED_COMPACTION)
                .withClients(otherClients);
        var failures = new ArrayList<String>();
        for (long seed = 1; seed <= Long.getLong("waits.seeds", 1); seed++) {
            var report = Simulation.run(seed, Wiring.REAL.withScenario(scenario), false);
            String failure = report.isClean() ? report.missedStep() : report.violation();
            if (failure != null) failures.add("seed " + seed + ": " + failure);
        }
        assertEquals(List.of(), failures);
    }

    /// A cluster with its clients, and the roles of its nodes before the fault.
    private static final class TimedRun {
        final ScriptedCluster cluster;
        final TimedClients clients;
        final int leader;
        final int replica;
        private final long term;

        TimedRun(ScriptedCluster cluster) {
            this.cluster = cluster;
            clients = new TimedClients(cluster);
            leader = cluster.awaitLeader();
            replica = cluster.after(leader);
            term = cluster.raft(leader).term();
        }

        void play(Consumer<TimedRun> script) {
            cluster.nodes.forEach(SimulatedNode::cacheAllKeys);
            cluster.pass(2 * SECOND);
            clients.start();
            try {
                clients.require(HEALTHY, SECOND, _ -> true);
                script.accept(this);
                cluster.nodes.forEach(node -> node.crash(true));
            } finally {
                clients.stop();
            }
        }

        int victim(boolean isLeader) {
            return isLeader ? leader : replica;
        }

        void slowDisks(int node) {
            cluster.node(node).disks().both().forEach(disk -> disk.delay(SLOW));
        }

        void slowLinks(int node, long nanos) {
            cluster.running().forEach(peer -> {
                cluster.network.slowDown(node, peer, nanos);
                cluster.network.slowDown(peer, node, nanos);
            });
        }

        void requireSameLeader() {
            cluster.expect("the leader stays",
                    cluster.node(leader).leads() && cluster.raft(leader).term() == term);
        }
    }
}
