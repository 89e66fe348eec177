package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A simulation that never finds a bug proves nothing.
class PlantedBugsTest {
    private static final int SEEDS_MAX = 2_000;
    /// A change of the core changes all runs. Then the recorded seed may not find the bug any
    /// longer, but one of the next seeds must. `mvn -P convict verify` prints the first seed of
    /// each bug, which can be recorded again.
    private static final int DRIFT_MAX = 60;

    @ParameterizedTest
    @MethodSource("org.bellwether.simulation.PlantedBug#all")
    @Tag("long")
    void plantedBugIsFoundAndTheRealCodePasses(PlantedBug bug) {
        long seed = bug.seed();
        var planted = Simulation.run(seed, bug.wiring(), false);
        while (planted.violation() == null && seed < bug.seed() + DRIFT_MAX)
            planted = Simulation.run(++seed, bug.wiring(), false);
        String verdict = planted.violation();
        assertNotNull(verdict, bug + " was not found by seeds " + bug.seed() + " to " + seed);
        assertTrue(Pattern.compile(bug.verdict()).matcher(verdict).find(), verdict);
        // SimulationTest runs the real code with these seeds.
        if (seed <= SimulationTest.SEEDS) return;
        var sound = Simulation.run(seed);
        assertNull(sound.violation(), sound.describe());
    }

    /// The clients' answers and the final tables are enough to find these bugs, without the invariants.
    ///
    /// @param first the first seed to try; like those of [PlantedBug], it changes with the core
    @ParameterizedTest
    @CsvSource({"stale read, 100, is not linearizable", //
            "ack before commit, 10, is not linearizable|contradict each other|has lost entries|acknowledged before were", //
            "apply skipped on one node, 14, have equal tables|is not linearizable"})
    @Tag("long")
    void bugIsFoundWithoutTheInvariants(String name, long first, String verdicts) {
        var bug = PlantedBug.all().stream().filter(it -> it.name().equals(name)).findFirst()
                .orElseThrow();
        var expected = Pattern.compile(verdicts);
        for (long seed = first; seed <= first + DRIFT_MAX; seed++) {
            var report = Simulation.run(seed, bug.wiring().withBlindInvariants(), false);
            String verdict = report.violation();
            if (verdict != null && expected.matcher(verdict).find()) return;
        }
        fail(name + " was not found without the invariants by seeds " + first + " to "
                + (first + DRIFT_MAX));
    }

    @ParameterizedTest
    @MethodSource("org.bellwether.simulation.PlantedBug#all")
    @Tag("convict")
    void searchFindsPlantedBug(PlantedBug bug) {
        long began = System.nanoTime();
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            var report = Simulation.run(seed, bug.wiring(), false);
            if (report.violation() != null) {
                System.out.printf("%s: found by seed %d, after %.1f s: %s%n", bug, seed,
                        (System.nanoTime() - began) / 1e9,
                        report.violation().lines().findFirst().orElse(""));
                return;
            }
        }
        fail(bug + " was not found by " + SEEDS_MAX + " seeds");
    }
}
