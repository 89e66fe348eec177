package org.bellwether.simulation;

import org.junit.jupiter.api.Test;

/// Damaged nodes heal from the others, and the clients' histories stay right.
class HealingTest {
    @Test
    void twoOfThreeNodesHealAtOnce() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.TWO_BAD_BLOCKS);
    }

    @Test
    void damagedLeaderHandsOverAndHeals() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.DAMAGED_LEADER);
    }

    @Test
    void nodeWithoutTablesWinsReplicatesAndHandsOver() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.LONGEST_LOGS);
    }

    @Test
    void voterWithADamagedLogElectsNoLeader() {
        ScenarioRuns.assertRealCodePasses(HealingScenarios.DAMAGED_LOG);
    }
}
