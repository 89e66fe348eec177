package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import org.bellwether.simulation.BootstrapSimulation.BootstrapBug;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BootstrapSimulationTest {
    private static final long FIRST = Long.getLong("simulation.seed", 1);
    private static final int SEEDS = Integer.getInteger("bootstrap.seeds", 1_000);
    /// A run takes less than a millisecond, and one in a thousand finds the rarest bug.
    private static final int SEARCH_MAX = 50_000;

    @Test
    void lostDisksAndPartitionsLeadToNoSecondCluster() {
        int clusters = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++)
            clusters += runClean(seed);
        assertTrue(clusters > SEEDS / 2, "only " + clusters + " clusters were created");
    }

    private static int runClean(long seed) {
        var simulation = new BootstrapSimulation(seed, BootstrapBug.NONE);
        var world = simulation.run();
        assertNull(world.violation(), () -> "-Dsimulation.seed=" + seed + "\n"
                + String.join("\n", world.trace().lines()));
        return simulation.clusters();
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    @Tag("integration")
    void plantedBugIsFoundAndTheRealCodePasses(BootstrapBug bug) {
        for (long seed = 1; seed <= SEARCH_MAX; seed++) {
            var violation = new BootstrapSimulation(seed, bug).run().violation();
            if (violation == null) continue;
            System.out.println(bug + ": seed " + seed + ": " + violation);
            assertTrue(violation.startsWith("a second cluster"), violation);
            runClean(seed);
            return;
        }
        fail(bug + " was not found");
    }
}
