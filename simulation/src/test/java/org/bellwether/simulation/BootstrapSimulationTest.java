package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.simulation.BootstrapSimulation.BootstrapBug;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BootstrapSimulationTest {
    private static final long FIRST = Long.getLong("simulation.seed", 1);
    private static final int SEEDS = Integer.getInteger("bootstrap.seeds", 1_000);

    @Test
    void lostDisksAndPartitionsLeadToNoSecondCluster() {
        int clusters = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++)
            clusters += runClean(seed);
        assertTrue(clusters > SEEDS / 2, "only " + clusters + " clusters were created");
    }

    private static int runClean(long seed) {
        var simulation = new BootstrapSimulation(seed, BootstrapBug.NONE, true);
        var world = simulation.run();
        assertNull(world.violation(), () -> "-Dsimulation.seed=" + seed + "\n"
                + String.join("\n", world.trace().lines()));
        return simulation.clusters();
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void plantedBugIsFoundAndTheRealCodePasses(BootstrapBug bug) {
        for (long seed = FIRST; seed < FIRST + 20; seed++) {
            var planted = new BootstrapSimulation(seed, bug, false);
            BootstrapScenarios.play(bug, planted);
            var violation = String.valueOf(planted.world().violation());
            assertTrue(violation.startsWith("a second cluster"), "seed " + seed + ": " + violation);

            var real = new BootstrapSimulation(seed, BootstrapBug.NONE, false);
            BootstrapScenarios.play(bug, real);
            assertNull(real.world().violation(), "seed " + seed);
        }
    }
}
