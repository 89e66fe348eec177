package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.bellwether.simulation.StartSimulation.StartBug;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
class StartSimulationTest {
    private static final long FIRST = Long.getLong("simulation.seed", 1);
    private static final int SEEDS = Integer.getInteger("bootstrap.seeds", 1_000);

    @Test
    void lostCorruptAndRemovedDirectoriesBreakNoRule() {
        int replacements = 0;
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            var simulation = new StartSimulation(seed, StartBug.NONE);
            var world = simulation.run();
            assertNull(world.violation(),
                    "-Dsimulation.seed=" + seed + "\n" + String.join("\n", world.trace().lines()));
            replacements += simulation.replacements();
        }
        assertTrue(replacements > SEEDS, "only " + replacements + " nodes have returned");
    }

    @ParameterizedTest
    @CsvSource({"NEW_NODE_DOES_NOT_LISTEN, although members have dialed",
            "CLAIM_IS_NOT_NOTED, although members have dialed",
            "YOUNG_CLUSTER_GOES_ON, serves beside the first",
            "MEMBERS_ARE_STALE, a removed node has joined"})
    void plantedBugIsFound(StartBug bug, String violation) {
        assertTrue(LongStream.rangeClosed(1, 1_000)
                .mapToObj(seed -> String.valueOf(new StartSimulation(seed, bug).run().violation()))
                .anyMatch(found -> found.contains(violation)));
    }
}
