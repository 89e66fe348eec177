package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Whole clusters with random faults. `-Dsimulation.seeds=N` runs more seeds, `-Dsimulation.seed=S`
/// sets the first one.
class SimulationTest {
    private static final long SEEDS = 10;
    private static final long MANY_SEEDS = 150;
    /// These force the events that fewer than one in twenty random runs has.
    private static final List<Scenario> RARE_EVENTS = List.of(ZoneDrill.SCENARIO,
            StorageScenarios.SNAPSHOT_OF_COLLECTIONS, StorageScenarios.FULL_DISKS,
            StorageScenarios.TIED_CHECKSUMS, JobScenarios.NODE_IS_LOST,
            JobScenarios.PLANNED_RESTART, ForwardingScenarios.FAILED_FORWARDS);
    /// The simulation tests only the events that occur.
    private static final List<FaultCounts.Kind> MUST_OCCUR = List.of(FaultCounts.Kind.ELECTIONS,
            FaultCounts.Kind.CRASHES, FaultCounts.Kind.POWER_LOSSES, FaultCounts.Kind.ALL_DOWN,
            FaultCounts.Kind.LOST_WRITES, FaultCounts.Kind.TORN_WRITES, FaultCounts.Kind.LOST_NAMES,
            FaultCounts.Kind.CRASHED_IN_DISK_TASK, FaultCounts.Kind.PAUSES,
            FaultCounts.Kind.CLOCK_JUMPS, FaultCounts.Kind.WALL_CLOCK_JUMPS,
            FaultCounts.Kind.STOPPED_WALL_CLOCKS, FaultCounts.Kind.WRONG_CLOCKS,
            FaultCounts.Kind.DATES_PASSED,
            FaultCounts.Kind.UPGRADES, FaultCounts.Kind.PROGRAMS,
            FaultCounts.Kind.COLLECTION_REQUESTS, FaultCounts.Kind.LARGE_COLLECTIONS,
            FaultCounts.Kind.WAITS_SERVED, FaultCounts.Kind.WAITS_UNKNOWN,
            FaultCounts.Kind.COLLECTIONS_WITHOUT_SPACE, FaultCounts.Kind.STORED_RESULTS,
            FaultCounts.Kind.LONG_COMMANDS, FaultCounts.Kind.LOADED_DEEP_TREES,
            FaultCounts.Kind.LOADED_FIELD_TIMERS, FaultCounts.Kind.LOADED_LONG_STRINGS,
            FaultCounts.Kind.LOADED_UPLOADS, FaultCounts.Kind.ABANDONED_UPLOADS,
            FaultCounts.Kind.ENTRY_PIECES, FaultCounts.Kind.LOADED_ENTRY_PIECES,
            FaultCounts.Kind.PARTITIONS, FaultCounts.Kind.ONE_WAY_PARTITIONS,
            FaultCounts.Kind.REPLACED_LINKS, FaultCounts.Kind.SLOW_LINKS,
            FaultCounts.Kind.BROKEN_LINKS, FaultCounts.Kind.SLOW_DISKS,
            FaultCounts.Kind.BLACKOUTS_IN_DISK_FAULT, FaultCounts.Kind.BLACKOUTS_IN_LINK_FAULT,
            FaultCounts.Kind.BLACKOUTS_IN_PAUSE,
            FaultCounts.Kind.LOST_MESSAGES, FaultCounts.Kind.DUPLICATED_MESSAGES,
            FaultCounts.Kind.REORDERED_MESSAGES, FaultCounts.Kind.HELD_MESSAGES,
            FaultCounts.Kind.FAILED_SYNCS,
            FaultCounts.Kind.FAILED_WRITES, FaultCounts.Kind.HANGING_DISKS,
            FaultCounts.Kind.FULL_DISKS,
            FaultCounts.Kind.REFUSED_FOR_SPACE, FaultCounts.Kind.HALTS, FaultCounts.Kind.TRANSFERS,
            FaultCounts.Kind.TRUNCATIONS, FaultCounts.Kind.WRITES_REFUSED,
            FaultCounts.Kind.WRITES_UNKNOWN,
            FaultCounts.Kind.STALLS, FaultCounts.Kind.LEASE_SWITCHES,
            FaultCounts.Kind.READS_BY_LEASE,
            FaultCounts.Kind.READS_LINEARIZABLE, FaultCounts.Kind.READS_LOCAL,
            FaultCounts.Kind.BATCHES,
            FaultCounts.Kind.JOINS, FaultCounts.Kind.JOINS_REPEATED, FaultCounts.Kind.PROMOTIONS,
            FaultCounts.Kind.DEMOTIONS, FaultCounts.Kind.REMOVALS, FaultCounts.Kind.HANDED_OVER,
            FaultCounts.Kind.FLUSHES, FaultCounts.Kind.COMPACTIONS, FaultCounts.Kind.LOG_RESTARTS,
            FaultCounts.Kind.SNAPSHOTS_INSTALLED, FaultCounts.Kind.CORRUPTED_TABLES,
            FaultCounts.Kind.REPAIRS,
            FaultCounts.Kind.UNDECIDED, FaultCounts.Kind.WIPES, FaultCounts.Kind.WIPED_REMOVED,
            FaultCounts.Kind.SUCCESSIONS, FaultCounts.Kind.ZONE_DRILLS,
            FaultCounts.Kind.DEAD_REPLACED, FaultCounts.Kind.CORRUPTED_SLICES,
            FaultCounts.Kind.SNAPSHOTS_REFUSED,
            FaultCounts.Kind.READ_AHEAD, FaultCounts.Kind.RESTORED_DISKS,
            FaultCounts.Kind.LOST_ACKNOWLEDGED, FaultCounts.Kind.ANSWERED_ACROSS_TERMS,
            FaultCounts.Kind.CONGESTED_COMMITS, FaultCounts.Kind.SLOW_COMMITS,
            FaultCounts.Kind.SLOW_PROCESSORS,
            FaultCounts.Kind.LATE_REPORTS, FaultCounts.Kind.SCENARIOS, FaultCounts.Kind.EVICTED,
            FaultCounts.Kind.JOBS_DROPPED, FaultCounts.Kind.PLANNED_RESTARTS,
            FaultCounts.Kind.PIPELINED, FaultCounts.Kind.TXNS_REPEATED, FaultCounts.Kind.OLD_RANGES,
            FaultCounts.Kind.WATCHED_CHANGES, FaultCounts.Kind.LEASES_ENDED,
            FaultCounts.Kind.LEASES_ON_TIME, FaultCounts.Kind.SEQUENCES_COMPLETED,
            FaultCounts.Kind.SEQUENCES_STOPPED, FaultCounts.Kind.SEQUENCES_UNKNOWN,
            FaultCounts.Kind.SEQUENCES_CHAINED, FaultCounts.Kind.STEPS_DECLINED,
            FaultCounts.Kind.PIPELINES_ENDED, FaultCounts.Kind.PIPELINES_RESUMED,
            FaultCounts.Kind.PIPELINES_CHECKED, FaultCounts.Kind.FORWARDS_DROPPED,
            FaultCounts.Kind.BAD_BLOCKS, FaultCounts.Kind.CORRUPT_TABLE_FILES,
            FaultCounts.Kind.PLACEHOLDERS, FaultCounts.Kind.DROPPED_TABLES,
            FaultCounts.Kind.DISTURBED_REPAIRS,
            FaultCounts.Kind.CORRUPT_LOGS, FaultCounts.Kind.SLOW_READERS,
            FaultCounts.Kind.HALF_CLOSES, FaultCounts.Kind.CLIENT_TIMEOUTS,
            FaultCounts.Kind.RECONNECTS, FaultCounts.Kind.TICKETS_TAKEN,
            FaultCounts.Kind.SETTLED_AS_RUN, FaultCounts.Kind.SETTLED_AS_NOT_RUN,
            FaultCounts.Kind.WRITES_FORGOTTEN, FaultCounts.Kind.LATE_ATTEMPTS_DROPPED);

    @Test
    @Timeout(value = 20, unit = TimeUnit.HOURS)
    void invariantsHoldInAllRuns() {
        long first = Long.getLong("simulation.seed", 1);
        long seeds = Long.getLong("simulation.seeds", SEEDS);
        var summary = Simulations.run(first, seeds, Wiring.REAL);
        System.out.print(summary.describe());
        // Among a few runs, the share of those with too few writes is a matter of luck.
        assertTrue(seeds < MANY_SEEDS ? summary.failures().isEmpty() : summary.isClean(),
                summary.describe());
    }

    @Test
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void invariantsHoldWhileEveryKindOfEventOccurs() {
        var summary = Simulations.run(SEEDS + 1, MANY_SEEDS, Wiring.REAL);
        System.out.print(summary.describe());
        assertTrue(summary.isClean(), summary.describe());
        var counts = summary.counts();
        for (var scenario : RARE_EVENTS)
            counts.add(ScenarioRuns.assertRealCodePasses(scenario));
        assertEquals(List.of(), MUST_OCCUR.stream().filter(kind -> counts.get(kind) == 0).toList(),
                "events that never occurred");
    }

    @Test
    void timeThatAWriteWithoutChangesHasSeenReachesTheLog() {
        ScenarioRuns.assertRealCodePasses(TimeScenarios.PASSED_DATE);
    }

    @Test
    void aSkipOfTheClockForgetsNoOutcome() {
        ScenarioRuns.assertRealCodePasses(TimeScenarios.CLOCK_SKIP);
    }

    @Test
    void downtimeCountsOnceAMajorityAgrees_unlessThatEndsALaterTtl() {
        ScenarioRuns.assertRealCodePasses(TimeScenarios.LATE_DOWNTIME);
        ScenarioRuns.assertRealCodePasses(TimeScenarios.TTL_BEFORE_AGREEMENT);
    }

    @Test
    void aStepOfAllClocksIsNoDowntime_alsoBeforeTheFirstHeartbeat() {
        ScenarioRuns.assertRealCodePasses(TimeScenarios.EARLY_STEP);
        // Only in some runs does a follower get the leader's time before its first heartbeat.
        var summary = Simulations.run(1, ScenarioRuns.SEEDS_MAX,
                Wiring.REAL.withScenario(TimeScenarios.EARLY_STEP));
        assertTrue(summary.failures().isEmpty(), summary.describe());
    }

    @Test
    void aWrongClockIsOutvotedAndReported() {
        ScenarioRuns.assertRealCodePasses(TimeScenarios.FAST_LEADER);
    }

    @Test
    void aCorrectedClockExpiresNoKeyOfASingleNode() {
        ScenarioRuns.assertRealCodePasses(TimeScenarios.CORRECTED_CLOCK);
    }

    @Test
    void aJumpOfTheClockEndsNoLeaseEarly() {
        ScenarioRuns.assertRealCodePasses(TimeScenarios.CLOCK_JUMPS);
    }

    @Test
    void theNextLeaderRaisesAnOldClusterToTheFloor() {
        ScenarioRuns.assertRealCodePasses(RolloutScenarios.FAILOVER_BELOW_FLOOR);
    }

    @Test
    void mixedPipelinesKeepTheirOrderThroughFailovers() {
        ScenarioRuns.assertRealCodePasses(ForwardingScenarios.INTERRUPTED_SEQUENCES);
    }

    @Test
    void aBusyPreferredNodeTakesOver() {
        ScenarioRuns.assertRealCodePasses(RolloutScenarios.BUSY_PREFERRED_NODE);
    }

    @Test
    @Tag("long")
    void zonesSurviveLostDisksAndPartitions() {
        var summary = Simulations.run(Long.getLong("simulation.seed", 1), 12,
                Wiring.REAL.withScenario(ZoneDrill.SCENARIO.with(Option.RANDOM_CONDITIONS)));
        assertTrue(summary.isClean(), summary.describe());
        assertTrue(summary.counts().get(FaultCounts.Kind.SUCCESSIONS) > 0, summary.describe());
    }

    @Test
    void seedReplaysTheSameRun() {
        var once = Simulation.run(7, Wiring.REAL, false);
        var again = Simulation.run(7, Wiring.REAL, true);
        assertEquals(once.digest(), again.digest());
        assertEquals(once.events(), again.events());
        assertTrue(once.digest() != Simulation.run(8, Wiring.REAL, false).digest(),
                "another seed gives another run");
    }

    /// Slow entries run on real threads.
    @Test
    void seedWithCollectionsReplaysTheSameRun() {
        var wiring = Wiring.REAL.withScenario(Scenario
                .of("long command", cluster -> cluster.await(FaultCounts.Kind.LONG_COMMANDS))
                .withClients(ClientKind.COLLECTIONS));
        var once = LongStream.rangeClosed(1, ScenarioRuns.SEEDS_MAX)
                .mapToObj(seed -> Simulation.run(seed, wiring, false))
                .filter(report -> report.missedStep() == null).findFirst().orElseThrow();
        assertEquals(once.digest(), Simulation.run(once.seed(), wiring, false).digest());
    }

    @Test
    @Tag("long")
    void seedReplaysTheSameRunInAnotherJvm() throws IOException, InterruptedException {
        // Without its compiler, Java needs up to a minute for a run.
        var seeds = List.of(System.getProperty("simulation.seed", "1"));
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xint",
                "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
                Digests.class.getName()));
        command.addAll(seeds);
        var child = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output;
        try {
            output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(child.waitFor(5, TimeUnit.MINUTES), "the other JVM hangs");
        } finally {
            child.destroyForcibly();
        }
        assertEquals(seeds.stream().map(seed -> Digests.of(Long.parseLong(seed)))
                .collect(Collectors.joining()), output);
    }

    /// Runs in another JVM without a compiler, because neither the compiler nor hash codes may
    /// influence a run.
    static final class Digests {
        private Digests() {}

        public static void main(String[] seeds) {
            for (var seed : seeds)
                System.out.print(of(Long.parseLong(seed)));
        }

        static String of(long seed) {
            var report = Simulation.run(seed, Wiring.REAL, false);
            return "%d: %016x after %d%n".formatted(seed, report.digest(), report.events());
        }
    }
}
