package org.bellwether.simulation;

import org.junit.jupiter.api.Test;

/// Corrupt nodes heal from the others, and the clients' histories stay right.
class HealingTest {
    @Test
    void twoOfThreeNodesHealAtOnce() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.TWO_BAD_BLOCKS);
    }

    @Test
    void corruptLeaderHandsOverAndHeals() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.CORRUPT_LEADER);
    }

    @Test
    void nodeWithoutTablesWinsReplicatesAndHandsOver() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.LONGEST_LOGS);
    }

    @Test
    void voterWithACorruptLogElectsNoLeader() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.CORRUPT_LOG);
    }
}
