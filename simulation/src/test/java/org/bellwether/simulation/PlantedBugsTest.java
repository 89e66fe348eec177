package org.bellwether.simulation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A simulation that never finds a bug proves nothing.
@Tag("integration")
class PlantedBugsTest {
    private static PatchedProgram patched;

    @BeforeAll
    static void patch(@TempDir Path directory) throws IOException {
        patched = new PatchedProgram(directory);
    }

    @ParameterizedTest
    @MethodSource("org.bellwether.simulation.PlantedBug#all")
    void plantedBugIsFound(PlantedBug bug) {
        ScenarioRuns.assertFound(bug);
    }

    @ParameterizedTest
    @FieldSource("org.bellwether.simulation.PatchedBug#ALL")
    void patchedBugIsFound(PatchedBug bug) throws ReflectiveOperationException {
        patched.run(PatchedBug.Search.class, bug);
    }

    @ParameterizedTest
    @FieldSource("org.bellwether.simulation.PatchedBug#OF_RESERVE")
    @Tag("long")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void randomRunsFindABugAgainstEachRuleOfTheReserve(PatchedBug bug)
            throws ReflectiveOperationException {
        patched.run(PatchedBug.RandomSearch.class, bug);
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void realCodePasses(Scenario scenario) {
        ScenarioRuns.assertRealCodePasses(scenario);
    }

    static Stream<Scenario> scenarios() {
        return Stream.of(SimulationPlan.SCENARIOS.stream(),
                Stream.of(FullRangeDrill.SCENARIO, FullRangeDrill.IMPORT),
                PlantedBug.all().stream().map(PlantedBug::scenario))
                .flatMap(Function.identity()).distinct();
    }

    @Test
    void jobsOfSortedSetsAndProgramsSurviveTheirNode() {
        JobScenarios.OTHER_TAKES.forEach(ScenarioRuns::assertRealCodePasses);
    }

    @Test
    void jobsSurviveDeadWorkersAndFullDisks() {
        ScenarioRuns.assertRealCodePasses(JobScenarios.WORKERS_VANISH);
        ScenarioRuns.assertRealCodePasses(JobScenarios.DISKS_FILL);
    }

    @ParameterizedTest
    @FieldSource("org.bellwether.simulation.JobScenarios#DEPARTURES")
    void departureAfterASilentFailureLosesNoJob(Scenario scenario) {
        ScenarioRuns.assertRealCodePasses(scenario);
    }

    @Test
    void silentFailureUnderAStarvedLeaderLosesNoJob() {
        ScenarioRuns.assertRealCodePasses(JobScenarios.LEADER_STARVES);
    }

    @Test
    void departureFromAHealthyClusterRepeatsNoJob() {
        JobScenarios.PLANNED_REMOVALS.forEach(ScenarioRuns::assertRealCodePasses);
    }

    /// The clients' answers and the final tables are enough to find these bugs.
    @ParameterizedTest
    @MethodSource("visibleBugs")
    void bugIsFoundWithoutTheInvariants(PlantedBug bug) {
        ScenarioRuns.assertFound(bug);
    }

    static List<PlantedBug> visibleBugs() {
        return List.of(
                blind("stale read", ReadScenarios.PAUSED_LEADER, "is not linearizable"),
                blind("ack before commit", ReplicationScenarios.RESTORED_DISKS,
                        "is not linearizable|contradict each other|has lost entries"),
                blind("apply skipped on one node", StorageScenarios.DISTINCT_KEYS,
                        "have equal tables"));
    }

    private static PlantedBug blind(String name, Scenario scenario, String verdict) {
        var bug = PlantedBug.all().stream().filter(it -> it.name().equals(name)).findFirst()
                .orElseThrow();
        return new PlantedBug(name, scenario, verdict, bug.wiring().withBlindInvariants());
    }
}
