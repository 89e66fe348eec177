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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Whole clusters with random faults. `-Dsimulation.seeds=N` runs more seeds, `-Dsimulation.seed=S`
/// sets the first one.
class SimulationTest {
    static final long SEEDS = 30;
    private static final long MANY_SEEDS = 600;
    /// Must occur in [#MANY_SEEDS] seeds; otherwise the simulation does not test them. The profile `long` runs more.
    private static final List<FaultCounts.Kind> MUST_OCCUR = List.of(FaultCounts.Kind.ELECTIONS,
            FaultCounts.Kind.CRASHES, FaultCounts.Kind.POWER_LOSSES, FaultCounts.Kind.ALL_DOWN,
            FaultCounts.Kind.LOST_WRITES, FaultCounts.Kind.TORN_WRITES, FaultCounts.Kind.LOST_NAMES,
            FaultCounts.Kind.CRASHED_IN_DISK_TASK, FaultCounts.Kind.PAUSES,
            FaultCounts.Kind.CLOCK_JUMPS, FaultCounts.Kind.WALL_CLOCK_JUMPS,
            FaultCounts.Kind.STOPPED_WALL_CLOCKS, FaultCounts.Kind.DATES_PASSED,
            FaultCounts.Kind.UPGRADES, FaultCounts.Kind.PROGRAMS,
            FaultCounts.Kind.COLLECTION_REQUESTS, FaultCounts.Kind.LARGE_COLLECTIONS,
            FaultCounts.Kind.WAITS_SERVED, FaultCounts.Kind.WAITS_UNKNOWN,
            FaultCounts.Kind.COLLECTIONS_WITHOUT_SPACE, FaultCounts.Kind.STORED_RESULTS,
            FaultCounts.Kind.LONG_COMMANDS, FaultCounts.Kind.LOADED_DEEP_TREES,
            FaultCounts.Kind.LOADED_FIELD_TIMERS, FaultCounts.Kind.LOADED_LONG_STRINGS,
            FaultCounts.Kind.LOADED_UPLOADS, FaultCounts.Kind.ABANDONED_UPLOADS,
            FaultCounts.Kind.ENTRY_PIECES, FaultCounts.Kind.LOADED_ENTRY_PIECES,
            FaultCounts.Kind.PARTITIONS, FaultCounts.Kind.ONE_WAY_PARTITIONS,
            FaultCounts.Kind.REPLACED_LINKS,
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
            FaultCounts.Kind.LEASES_ON_TIME);

    @Test
    @Timeout(value = 20, unit = TimeUnit.HOURS)
    void invariantsHoldInAllRuns() {
        long first = Long.getLong("simulation.seed", 1);
        long seeds = Long.getLong("simulation.seeds", SEEDS);
        var summary = Simulations.run(first, seeds, Wiring.REAL);
        System.out.print(summary.describe());
        assertTrue(summary.isClean(), summary.describe());
        if (seeds < MANY_SEEDS) return;
        for (var what : MUST_OCCUR)
            assertTrue(summary.counts().get(what) > 0, what + " never happened");
    }

    /// In this run, a write changes nothing because its date has passed, and a read follows before
    /// the next entry.
    @Test
    void timeThatAWriteWithoutChangesHasSeenReachesTheLog() {
        var report = Simulation.run(1_005_614);
        assertTrue(report.isClean(), report::describe);
    }

    /// In this run, a node starts with a wall clock that is hours ahead, and leads at once. A client then
    /// repeats a write.
    @Test
    void aSkipOfTheClockForgetsNoOutcome() {
        var report = Simulation.run(2_612_281_002L);
        assertTrue(report.isClean(), report::describe);
    }

    /// In this run, the monotonic clock of the leader jumps ahead while a lease runs out.
    @Test
    void aJumpOfTheClockEndsNoLeaseEarly() {
        var report = Simulation.run(197);
        assertTrue(report.isClean(), report::describe);
    }

    /// In this run, a replica forwards writes between the upgrade from version 4 and the leader's last
    /// entries without receipts, and then the leader fails.
    @Test
    void aFailoverRightAfterAnUpgradeLosesNoOutcome() {
        var report = Simulation.run(2_706);
        assertTrue(report.isClean(), report::describe);
    }

    /// In this run, a preferred node's requests to lead time out in its own queue, behind the writes of clients.
    @Test
    void aBusyPreferredNodeTakesOver() {
        var report = Simulation.run(1_943);
        assertTrue(report.isClean(), report::describe);
    }

    @Test
    @Tag("long")
    void zonesSurviveLostDisksAndPartitions() {
        var summary = Simulations.run(Long.getLong("simulation.seed", 1), 12,
                Wiring.REAL.withScenario(Scenario.Kind.ZONES));
        assertTrue(summary.isClean(), summary.describe());
        assertTrue(summary.counts().get(FaultCounts.Kind.SUCCESSIONS) > 0, summary.describe());
    }

    @Test
    void seedReplaysTheSameRun() {
        var once = Simulation.run(7);
        var again = Simulation.run(7, Wiring.REAL, true);
        assertEquals(once.digest(), again.digest());
        assertEquals(once.events(), again.events());
        assertTrue(once.digest() != Simulation.run(8).digest(), "another seed gives another run");
    }

    /// Long entries run on real threads.
    @Test
    void seedWithCollectionsReplaysTheSameRun() {
        assertEquals(Simulation.run(14).digest(), Simulation.run(14).digest());
    }

    @Test
    @Tag("long")
    void seedReplaysTheSameRunInAnotherJvm() throws IOException, InterruptedException {
        // Seed 10 is a short run: without its compiler, Java needs up to a minute for the others.
        var seeds = Long.getLong("simulation.seeds", SEEDS) >= MANY_SEEDS
                ? List.of("3", "4", "10", "11")
                : List.of("10");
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
            var report = Simulation.run(seed);
            return "%d: %016x after %d%n".formatted(seed, report.digest(), report.events());
        }
    }
}
