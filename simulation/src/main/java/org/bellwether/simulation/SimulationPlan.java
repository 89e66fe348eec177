package org.bellwether.simulation;

import java.time.Duration;
import org.bellwether.api.Limits;
import org.bellwether.disk.Disk;
import org.bellwether.log.LogConfig;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.node.config.Slicing;

/// The settings that a seed chooses before a run begins. Times and sizes are small, so a short run
/// reaches states that a real cluster reaches in weeks: every buffer overflows, and every file
/// ends.
///
/// @param nodes      founding nodes of the cluster
/// @param outsiders  nodes that may join later
/// @param leaseReads whether lease reads are on from the beginning
/// @param scenario   played instead of random faults; usually NONE
record SimulationPlan(int nodes, int outsiders, long faultNanos, long meanNanosBetweenFaults,
        ClusterConfig config, MaintenanceConfig maintenance,
        Limits limits, LogConfig logConfig, SimulatedNetwork.Weather weather, Workload.Mix mix,
        int diskMicros, int clockDriftPerMille, boolean leaseReads,
        ProgramVersions versions, Scenario.Kind scenario) {
    private static final int KIB = 1024;
    private static final int VALUE_BYTES_MAX = 2 * KIB;
    private static final int FAR_MICROS = 35_000;

    /// @param wanted the scenario; with NONE, one in twenty runs plays a random one
    static SimulationPlan of(Chance chance, Scenario.Kind wanted) {
        var scenarios = Scenario.Kind.values();
        var scenario = wanted == Scenario.Kind.NONE && chance.percent(5)
                ? scenarios[chance.between(1, scenarios.length - 1)]
                : wanted;
        boolean plays = scenario != Scenario.Kind.NONE;
        int nodes = plays ? scenario.nodes : nodes(chance);
        var weather = weather(chance);
        int slowness = weather.delayMicrosMax() < FAR_MICROS ? 1 : 4;
        long harm = (long) slowness * chance.between(3, 9) * World.SECOND;
        long between = (long) slowness * chance.between(60, 900) * World.MILLI;
        var versions = plays ? ProgramVersions.NEWEST : ProgramVersions.of(chance);
        var maintenance = plays ? maintenanceOf(scenario) : maintenance(chance);
        if (versions.upgrades()) {
            maintenance = maintenance
                    .withUpgradeAfter(Duration.ofMillis(chance.between(100, 1_000)));
        }
        return new SimulationPlan(nodes,
                plays || chance.percent(50) ? 0 : chance.between(1, 3), harm,
                between, config(chance, scenario),
                maintenance, limits(chance), logConfig(chance), weather, mix(chance),
                chance.between(50, 1_500), chance.percent(30) ? chance.between(-60, 60) : 0,
                chance.percent(50), versions, scenario);
    }

    /// Half of the processes run nearly all work on collections off the loop, and send writes of some
    /// hundred bytes in pieces, so checksums compare both ways. Slices end by their rows, because the
    /// real clock would make a run depend on more than its seed.
    static Slicing slicing(Chance chance) {
        return chance.percent(50)
                ? new Slicing(Limits.TURN_CALL_STEPS, 1_000, Duration.ofMinutes(1), 16 * KIB)
                : new Slicing(150, 3, Duration.ofMinutes(1), 96);
    }

    private static int nodes(Chance chance) {
        return switch (chance.below(50)) {
            case 0, 1 -> 1;
            case 2, 3, 4 -> 2;
            case 5, 6, 7, 8 -> 4;
            case 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19 -> 5;
            case 20 -> 7;
            default -> 3;
        };
    }

    private static ClusterConfig config(Chance chance, Scenario.Kind scenario) {
        // A disk that reports late must not stop its node before the scenario is over.
        int patienceFactor = scenario == Scenario.Kind.LATE_SYNC_REPORT ? 10 : 1;
        return new ClusterConfig(Duration.ofMillis(10),
                Duration.ofMillis(chance.between(2, 5) * 10L),
                Duration.ofMillis(chance.between(25, 40) * 10L),
                Duration.ofMillis(chance.between(1, 6) * 10L),
                Duration.ofMillis((long) patienceFactor * chance.between(1_500, 4_000)),
                chance.percent(50) || scenario == Scenario.Kind.ZONES
                        ? Duration.ZERO
                        : Duration.ofMillis(chance.between(500, 3_000)));
    }

    /// In a third of the runs, logs are not compacted.
    private static MaintenanceConfig maintenance(Chance chance) {
        var markerEvery = Duration.ofMillis(chance.between(50, 600));
        if (chance.percent(33)) return MaintenanceConfig.DEFAULT.withMarkerEvery(markerEvery);
        return new MaintenanceConfig((long) chance.between(2, 48) * KIB,
                Duration.ofMillis(chance.between(50, 2_000)),
                (long) (chance.percent(60) ? 0 : chance.between(0, 32)) * KIB,
                Duration.ofMillis(chance.percent(50) ? 0 : chance.between(10, 1_000)), 256 * KIB,
                markerEvery,
                chance.between(64, 4 * KIB),
                chance.percent(50) ? 0 : (long) chance.between(20, 400) * KIB);
    }

    /// Logs are compacted soon: at once, or after two seconds if a node that is behind still needs
    /// the entries.
    private static MaintenanceConfig maintenanceOf(Scenario.Kind scenario) {
        var keepTime = scenario == Scenario.Kind.SNAPSHOT_OVERTAKEN
                ? Duration.ZERO
                : Duration.ofSeconds(2);
        return new MaintenanceConfig(4 * KIB, Duration.ofMillis(100), 0, keepTime, 16 * KIB * KIB,
                Duration.ofMillis(60), KIB, 0);
    }

    private static Limits limits(Chance chance) {
        int batchBytes = 4 * (VALUE_BYTES_MAX + 64);
        int entryBytes = batchBytes + 4 * 64 + chance.between(0, 8 * KIB);
        int appendBytes = chance.between(256, 8 * KIB);
        int frameBytes = entryBytes + appendBytes + 64 * KIB;
        int small = chance.percent(20) ? chance.between(2, 8) : 256;
        return new Limits(64, VALUE_BYTES_MAX, 4, batchBytes, 10_000, small, 64 * KIB, small,
                small, chance.between(1, 3), entryBytes,
                2 * entryBytes + chance.between(0, 16 * KIB),
                chance.percent(50) ? chance.between(0, 4 * KIB) : 64 * KIB, appendBytes,
                chance.between(1, 8), frameBytes, 2 * frameBytes, 1, 1, 256, 16);
    }

    private static LogConfig logConfig(Chance chance) {
        return new LogConfig(
                chance.between(2, 12) * Disk.BLOCK_BYTES * (chance.percent(20) ? 4 : 1), 4 * KIB,
                chance.between(1, 16) * 512 * 2);
    }

    /// In a tenth of the clusters the nodes are far apart: a message takes several heartbeat
    /// intervals.
    private static SimulatedNetwork.Weather weather(Chance chance) {
        boolean likeTcp = chance.percent(35);
        int delayMicros = chance.percent(10)
                ? chance.between(FAR_MICROS, 3 * FAR_MICROS)
                : chance.between(200, chance.percent(20) ? 30_000 : 4_000);
        return new SimulatedNetwork.Weather(likeTcp ? 0 : chance.between(0, 80_000),
                likeTcp ? 0 : chance.between(0, 40_000), likeTcp ? 0 : chance.between(0, 150_000),
                delayMicros);
    }

    private static Workload.Mix mix(Chance chance) {
        return new Workload.Mix(chance.between(2, 5), chance.between(1, 4),
                chance.between(4_000, 40_000), chance.between(20, 60), chance.between(0, 50),
                chance.between(2, 25), chance.between(0, 25), VALUE_BYTES_MAX,
                chance.between(300, 2_500));
    }
}
