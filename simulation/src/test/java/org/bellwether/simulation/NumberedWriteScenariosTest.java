package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The writes of the Java client through failures, and in clusters that run out of space.
class NumberedWriteScenariosTest {
    /// The clients lose replies and send attempts late, before and after a failover.
    static final Scenario FAILOVER = Scenario
            .of("numbered writes through a failover", NumberedWriteScenariosTest::failOver)
            .withClients(ClientKind.NUMBERED_WRITES).with(Option.IMMEDIATE_COMPACTION);
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Command PUT = new Command.Put(KEY, Bytes.EMPTY);

    @Test
    void eachWriteTakesEffectAsItsOutcomeSays() {
        var counts = ScenarioRuns.assertRealCodePasses(FAILOVER);
        assertTrue(counts.get(FaultCounts.Kind.LATE_ATTEMPTS_DROPPED) > 0, counts::toString);
    }

    private static void failOver(ScriptedCluster cluster) {
        cluster.await(FaultCounts.Kind.SETTLED_AS_RUN);
        cluster.stop(cluster.awaitLeader());
        cluster.awaitLeader();
        cluster.await(FaultCounts.Kind.SETTLED_AS_NOT_RUN);
        cluster.await(FaultCounts.Kind.SETTLED_AS_RUN);
    }

    @Test
    void onFullDisksAClientCanDeleteAndSettle() {
        ScenarioRuns.assertRealCodePasses(Scenario.of("numbered writes on full disks", cluster -> {
            int leader = cluster.awaitLeader();
            cluster.write(leader, PUT);
            cluster.nodes.forEach(node -> node.disks().fill(false, false));
            boolean isRefused = false;
            for (int i = 0; i < 500 && !isRefused; i++)
                isRefused = DiskScenarios.isRejected(cluster.ask(leader, PUT));
            cluster.expect("a write is refused", isRefused);
            requireDeleteAndSettle(cluster);
            cluster.nodes.forEach(node -> node.disks().makeRoom());
        }));
    }

    @Test
    void aboveMaxmemoryAClientCanDeleteAndSettle() {
        ScenarioRuns
                .assertRealCodePasses(Scenario.of("numbered writes above maxmemory", cluster -> {
                    int leader = cluster.awaitLeader();
                    cluster.write(leader, PUT);
                    cluster.write(leader,
                            new Command.Put(ScriptedCluster.KEY, ScriptedCluster.VALUE));
                    cluster.write(leader, new SettingsEdit(Map.of(Setting.MAXMEMORY, "1")));
                    cluster.pass(World.SECOND);
                    requireDeleteAndSettle(cluster);
                    cluster.write(leader, new SettingsEdit(Map.of(Setting.MAXMEMORY, "0")));
                }));
    }

    private static void requireDeleteAndSettle(ScriptedCluster cluster) {
        var put = ask(cluster, 1, PUT);
        cluster.require(DiskScenarios.isRejected(put), "a put gets " + put);
        var deleted = ask(cluster, 2, new Command.Delete(KEY));
        cluster.require(deleted instanceof Outcome.Applied(Result.Deleted it, var _) && it.existed()
                && deleted.equals(ask(cluster, 2, null)), "a delete gets " + deleted);
        var settled = ask(cluster, 3, null);
        cluster.require(settled.equals(NumberedWrite.NOT_RUN), "a settlement gets " + settled);
        var late = ask(cluster, 3, new Command.Delete(KEY));
        cluster.require(late.equals(NumberedWrite.NOT_RUN), "a late attempt gets " + late);
    }

    private static Outcome ask(ScriptedCluster cluster, long number, @Nullable Command command) {
        long untilMillis = cluster.invariants.tables().stamp().deadlineIn(60_000);
        return cluster.ask(cluster.after(cluster.awaitLeader()),
                new NumberedWrite(Bytes.utf8("\0slot"), number, untilMillis, command));
    }
}
