package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Command;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Storage;
import org.bellwether.storage.View;
import org.junit.jupiter.api.Test;

/// A node is told to stop while its tables are ahead of its log.
class FlushAtStopTest {
    private static final Scenario STOP = Scenario
            .of("stop with a stalled log", FlushAtStopTest::stop).with(Option.DEFAULT_SETTINGS)
            .with(Option.IMMEDIATE_COMPACTION);

    /// Asks for a flush at a stop, as tables on disk do.
    private static class IncrementalStorage extends ForwardingStorage {
        IncrementalStorage(Storage real) {
            super(real);
        }

        @Override
        public boolean flushesOnlyChanges() {
            return true;
        }
    }

    @Test
    void flushWaitsForTheLog() {
        var wiring = Wiring.REAL.withStorages(Wiring.PerNode.each(IncrementalStorage::new));
        var report = Simulation.run(1, wiring.withScenario(STOP), false);
        assertNull(report.violation());
        assertNull(report.missedStep());
    }

    @Test
    void flushThatDoesNotWaitIsFound() {
        var wiring = Wiring.REAL.withStorages((_, tables) -> new IncrementalStorage(tables) {
            @Override
            public boolean canFlush(View view) {
                return true;
            }
        });
        ScenarioRuns.assertFound(new PlantedBug("early flush", STOP, "before the sync", wiring));
    }

    private static void stop(ScriptedCluster cluster) {
        int node = cluster.after(cluster.awaitLeader());
        cluster.hangLog(node, World.SECOND);
        cluster.write(node, new Command.Put(KEY, KEY));
        cluster.await("the tables are ahead of the log",
                () -> cluster.invariants.appliedBy(node) > cluster.raft(node).syncedIndex());
        var saved = new CompletableFuture<Boolean>();
        cluster.node(node).onLoop(it -> it.saveBeforeStop(() -> saved.complete(true)));
        if (cluster.holdsWithin(World.SECOND / 2, saved::isDone))
            cluster.world.violated("the flush ends before the sync");
        cluster.await(FaultCounts.Kind.FLUSHES);
        cluster.await("the node may stop", saved::isDone);
        cluster.node(node).crash(true);
        cluster.awaitLeader();
    }
}
