package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.SickLeaderTest.ask;
import static org.bellwether.simulation.SickLeaderTest.scenario;
import static org.bellwether.simulation.SickLeaderTest.work;
import static org.bellwether.simulation.world.World.MILLI;
import static org.bellwether.simulation.world.World.SECOND;

import java.util.function.ObjIntConsumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.junit.jupiter.api.Test;

/// When a replica sends its clients away because of its disk. All times are virtual.
class DiskWatchTest {
    private static final Command PUT = new Command.Put(KEY, KEY);

    @Test
    void noDiskIsBlamedIfAllStall() {
        play((cluster, replica) -> {
            cluster.running().forEach(node -> cluster.hangLog(node, 4 * SECOND));
            expectNoBlame(cluster, replica, 4 * SECOND);
        });
    }

    @Test
    void aReplicaThatStillAppliesEntriesKeepsItsClients() {
        play((cluster, replica) -> {
            cluster.hangLog(replica, 4 * SECOND);
            cluster.startWriting(cluster.awaitLeader());
            expectNoBlame(cluster, replica, 2 * SECOND);
        });
    }

    @Test
    void aLargeBatchGetsMoreTimeThanASmallOne() {
        play((cluster, replica) -> {
            blockEntries(cluster, replica);
            cluster.pass(1_400 * MILLI);
            cluster.expect("the small batch is overdue", blamesDisk(cluster, replica));

            long synced = cluster.raft(replica).syncedIndex();
            cluster.await("it is synced", () -> cluster.raft(replica).syncedIndex() > synced);
            cluster.hangLog(replica, 4 * SECOND);
            cluster.pass(200 * MILLI);
            expectNoBlame(cluster, replica, 1_600 * MILLI);
            cluster.pass(SECOND);
            cluster.expect("the large batch is overdue", blamesDisk(cluster, replica));
        });
    }

    @Test
    void aPauseOfTheProcessDoesNotCount() {
        play((cluster, replica) -> {
            blockEntries(cluster, replica);
            cluster.pass(300 * MILLI);
            cluster.node(replica).stopFor(1_500 * MILLI);
            cluster.pass(1_500 * MILLI);
            expectNoBlame(cluster, replica, 200 * MILLI);
            cluster.pass(SECOND);
            cluster.expect("the time after the pause counts", blamesDisk(cluster, replica));
        });
    }

    @Test
    void theLogIsNotBlamedWhileSyncedEntriesWaitForBusyTables() {
        play((cluster, replica) -> {
            cluster.node(replica).congestTables(4 * SECOND, 0);
            // The replica gets two batches before the first is committed, and syncs only that one.
            int leader = cluster.awaitLeader();
            long synced = cluster.raft(replica).syncedIndex();
            cluster.running().forEach(node -> cluster.hangLog(node, 200 * MILLI));
            for (int i = 0; i < 2; i++) {
                var _ = cluster.send(leader, PUT);
                cluster.pass(50 * MILLI);
            }
            cluster.await("one is synced", () -> cluster.raft(replica).syncedIndex() > synced);
            cluster.hangLog(replica, 3 * SECOND);
            expectNoBlame(cluster, replica, 2 * SECOND);
        });
    }

    private static void play(ObjIntConsumer<ScriptedCluster> script) {
        SickLeaderTest.play(scenario(cluster -> {
            work(cluster, 2);
            script.accept(cluster, cluster.after(cluster.awaitLeader()));
        }));
    }

    /// Stalls a small batch, and commits more behind it than a node applies before its sync.
    private static void blockEntries(ScriptedCluster cluster, int replica) {
        int leader = cluster.awaitLeader();
        cluster.hangLog(replica, 5 * SECOND);
        cluster.write(leader, PUT);
        var large = new Command.Put(KEY, Bytes.utf8("-".repeat(200 << 10)));
        for (int i = 0; i < 45; i++)
            cluster.write(leader, large);
    }

    private static void expectNoBlame(ScriptedCluster cluster, int replica, long nanos) {
        for (long end = cluster.world.now() + nanos; cluster.world.now() < end;) {
            var _ = cluster.send(cluster.after(replica), PUT);
            cluster.expect("the disk is not blamed", !blamesDisk(cluster, replica));
            cluster.pass(50 * MILLI);
        }
    }

    private static boolean blamesDisk(ScriptedCluster cluster, int node) {
        return ask(cluster, node,
                store -> "the node's disk does not answer".equals(store.node().notReady()));
    }
}
