package org.bellwether.legacy;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.bellwether.node.ScriptExecutionTest.KEY;
import static org.bellwether.node.ScriptExecutionTest.numberIn;
import static org.bellwether.node.ScriptExecutionTest.read;
import static org.bellwether.node.ScriptExecutionTest.send;
import static org.bellwether.node.ScriptExecutionTest.textIn;
import static org.bellwether.node.time.MachineUpgradeTest.awaitMarkers;
import static org.bellwether.node.time.MachineUpgradeTest.awaitVersion;
import static org.bellwether.node.time.MachineUpgradeTest.restart;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.ScriptRecord;
import org.bellwether.api.SecurityRecord;
import org.bellwether.machine.call.NoCalls;
import org.bellwether.node.LocalCluster;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.request.RulesVersion;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real nodes under the rules up to version 4.
class OldClusterTest {
    private static final int SHORT_BYTES_MAX = Limits.DEFAULT.valueBytesMax();
    private static final Bytes VALUE = Bytes.wrap(new byte[SHORT_BYTES_MAX + 1]);

    @TempDir
    Path folder;

    /// A node that does not support the setting could not read its own log.
    @Test
    void leaseReadsAreRefusedUntilEveryNodeSupportsThem() throws Exception {
        try (var cluster = new LocalCluster(folder, NoCalls.TABLE, 1, ClusterConfig.DEFAULT,
                MaintenanceConfig.DEFAULT, 2)) {
            cluster.awaitReady();
            var only = cluster.leader();
            Await.eagerly("version 2", () -> only.metadata().version() == 2);
            var refused = assertInstanceOf(Outcome.Refused.class,
                    only.store.write(new Command.SetLeaseReads(true), TIMEOUT).join());
            assertTrue(assertInstanceOf(Refusal.Conflict.class, refused.why()).toString()
                    .contains("version 3"), refused::toString);
            assertInstanceOf(Outcome.Applied.class,
                    only.store.write(new Command.SetVoters(5), TIMEOUT).join());
        }
    }

    /// Nodes of the first release could not read the settings in the log.
    @Test
    void settingsNeedVersion4() throws Exception {
        try (var cluster = new LocalCluster(folder, NoCalls.TABLE, 1, ClusterConfig.DEFAULT,
                MaintenanceConfig.DEFAULT, RulesVersion.V3)) {
            cluster.awaitReady();
            var first = new Command.SetSecurity(SecurityRecord.NONE.next(Bytes.utf8("first")));
            var refused = assertInstanceOf(Outcome.Refused.class,
                    cluster.leader().store.write(first, TIMEOUT).join());
            var why = assertInstanceOf(Refusal.Conflict.class, refused.why());
            assertTrue(why.what().contains("bell upgrade"), why.what());
        }
    }

    @Test
    void olderRulesKeepTheLimit() throws Exception {
        try (var older = new LocalCluster(folder, NoCalls.TABLE, 1, ClusterConfig.DEFAULT,
                MaintenanceConfig.DEFAULT, 3)) {
            older.awaitReady();
            var store = older.leader().store;
            store.put(KEY, Bytes.utf8("short")).join();
            var refused = new Outcome.Refused(
                    new Refusal.OverLimit("value", VALUE.length(), SHORT_BYTES_MAX, "bytes"));
            assertEquals(refused, store.write(new Command.Put(KEY, VALUE), TIMEOUT).join());
            assertEquals(refused, store.write(new Command.Edit(KEY,
                    new Amendment.Overwrite(SHORT_BYTES_MAX, Bytes.utf8("x"))), TIMEOUT).join());
        }
    }

    @Test
    void programsAndScriptsNeedVersion4() throws Exception {
        try (var cluster = new LocalCluster(folder, NoCalls.TABLE, 1, ClusterConfig.DEFAULT,
                MaintenanceConfig.DEFAULT, RulesVersion.V3)) {
            cluster.awaitReady();
            for (var command : List.of(new Command.Program(Bytes.utf8("add")),
                    new Command.SetScripts(ScriptRecord.NONE.next(KEY)))) {
                assertTrue(cluster.leader().store.write(command, TIMEOUT).join().toString()
                        .contains("bell upgrade"));
            }
        }
    }

    @Test
    void underVersion4_writesHaveTheLimitsOfATransaction_andAReadHasNone() throws Exception {
        try (var cluster = new LocalCluster(folder, NoCalls.TABLE, 1, ClusterConfig.DEFAULT,
                MaintenanceConfig.DEFAULT, RulesVersion.V4)) {
            cluster.awaitReady();
            var node = cluster.leader();
            var refusal = textIn(send(node, "fill").join());
            assertTrue(refusal.contains("is over the limit"), refusal);
            assertEquals(2, numberIn(read(node, new Read.Size())));
            assertTrue(textIn(read(node, new Read.Program(Bytes.utf8("add")))).contains("only"));
            assertEquals(1, numberIn(read(node, new Read.Get(KEY))));
        }
    }

    @Test
    void clusterWithoutAnyWriteIsUpgradedLikeAnyOther() throws Exception {
        var maintenance = MaintenanceConfig.DEFAULT.withMarkerEvery(Duration.ofMillis(50));
        int previous = RulesVersion.NEWEST - 1;
        try (var cluster = new LocalCluster(folder, NoCalls.TABLE, 1, ClusterConfig.DEFAULT,
                maintenance,
                previous)) {
            awaitVersion(cluster, previous);
            cluster.machineVersion = RulesVersion.NEWEST;
            restart(cluster, cluster.leader());
            awaitMarkers(cluster);
            assertEquals(previous, cluster.leader().metadata().version());
        }
    }
}
