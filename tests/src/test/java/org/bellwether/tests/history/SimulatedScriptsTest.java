package org.bellwether.tests.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.bellwether.api.Draft;
import org.bellwether.api.Outcome;
import org.bellwether.api.Step;
import org.bellwether.simulation.FaultCounts;
import org.bellwether.simulation.Simulation;
import org.bellwether.simulation.Simulations;
import org.bellwether.simulation.Wiring;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Lua scripts on simulated clusters with random faults. `bell simulate` sends no Lua, so a failed seed is replayed here: run
/// the long test with `-Dscripts.seed=S -Dscripts.seeds=1`.
@Tag("long")
class SimulatedScriptsTest {
    private static final long SHORT_SEED = 9;
    /// Read, set, compare and set, compare and delete, increment, fail after a write, and loop after a write.
    private static final int SCRIPTS = 7;

    @Test
    void historiesWithScriptsAreLinearizable() {
        var lua = new LuaPrograms(UnaryOperator.identity());
        expectCleanRuns(lua, 1, 2);
        assertEquals(SCRIPTS, lua.answeredScripts().size(), lua.answeredScripts()::toString);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.HOURS)
    void historiesWithScriptsAreLinearizableForManySeeds() {
        expectCleanRuns(new LuaPrograms(UnaryOperator.identity()),
                Long.getLong("scripts.seed", 100), Long.getLong("scripts.seeds", 300));
    }

    private static void expectCleanRuns(LuaPrograms lua, long firstSeed, long seeds) {
        var summary = Simulations.run(firstSeed, seeds, Wiring.REAL.withLanguage(lua));
        System.out.print(summary.describe());
        assertTrue(summary.isClean(), summary::describe);
        assertTrue(summary.counts().get(FaultCounts.Kind.PROGRAMS) > 0, "no script has run");
    }

    @Test
    void seedReplaysTheSameRun() {
        var wiring = Wiring.REAL.withLanguage(new LuaPrograms(UnaryOperator.identity()));
        var once = Simulation.run(SHORT_SEED, wiring, false);
        assertTrue(once.counts().get(FaultCounts.Kind.PROGRAMS) > 0, "no script has run");
        assertEquals(once.digest(), Simulation.run(SHORT_SEED, wiring, false).digest());
    }

    @Test
    void checkerFindsTheWriteOfAStoppedScript() {
        var wiring = Wiring.REAL.withLanguage(new LuaPrograms(NeverDiscardingDraft::new));
        var report = Simulation.run(SHORT_SEED, wiring, false);
        assertTrue(String.valueOf(report.violation()).contains("no order explains"),
                report::describe);
    }

    /// A planted bug: a stopped script keeps its writes.
    private record NeverDiscardingDraft(Draft real) implements Draft {
        @Override
        public Outcome perform(Step step) {
            return real.perform(step);
        }

        @Override
        public void discard() {}

        @Override
        public void addSteps(long steps) {
            real.addSteps(steps);
        }

        @Override
        public long steps() {
            return real.steps();
        }
    }
}
