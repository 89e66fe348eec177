package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.SickLeaderTest.play;
import static org.bellwether.simulation.SickLeaderTest.scenario;
import static org.bellwether.simulation.world.World.MILLI;
import static org.bellwether.simulation.world.World.SECOND;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.stream.LongStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.Chance;
import org.junit.jupiter.api.Test;

/// A voter loses its disk while clients write. All times are virtual.
class BusyJoinTest {
    private boolean isFlooding = true;

    @Test
    void aSuccessorGetsItsVoteWhileWritesSaturateTheLinks() {
        var scenario = Scenario.of("busy-join", cluster -> {
            int leader = cluster.awaitLeader();
            cluster.running().forEach(node -> cluster.network.slowDown(leader, node, 20 * MILLI));
            flood(cluster, leader);
            cluster.pass(SECOND);
            var successor = replaceFollower(cluster, leader);
            boolean isReady = cluster.holdsWithin(15 * SECOND, successor::servesClients);
            isFlooding = false;
            cluster.expect("the successor is ready", isReady);
        });
        // With such a narrow send window, the links are the bottleneck.
        long seed = LongStream.iterate(1, it -> it + 1).filter(it -> {
            var limits = SimulationPlan.of(new Chance(it).split(), scenario).limits();
            return limits.appendsInFlightMax() == 1 && limits.appendBytesMax() < 1_000;
        }).findFirst().orElseThrow();
        var report = Simulation.run(seed, Wiring.REAL.withScenario(scenario), false);
        assertNull(report.violation());
        assertNull(report.missedStep());
    }

    @Test
    void aDistantSuccessorSlowsWritesOnlyForAWhile() {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            cluster.network.slowDown(leader, cluster.after(leader), 500 * MILLI);
            var successor = replaceFollower(cluster, leader);
            int slowed = countSlowedSeconds(cluster, leader, 100);
            cluster.expect("the successor stays behind", !successor.servesClients());
            cluster.expect("writes are slowed for " + slowed + " s", slowed > 0 && slowed < 25);
        }));
    }

    @Test
    void aSuccessorWithAHungDiskSlowsNoWrite() {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            cluster.network.slowDown(leader, cluster.after(leader), 500 * MILLI);
            var successor = replaceFollower(cluster, leader);
            cluster.expect("writes are fast", countSlowedSeconds(cluster, leader, 6) == 0);
            cluster.hangLog(successor.index(), 15 * SECOND);
            cluster.expect("writes stay fast", countSlowedSeconds(cluster, leader, 14) == 0);
        }));
    }

    private void flood(ScriptedCluster cluster, int leader) {
        var _ = cluster.send(leader, new Command.Put(KEY, Bytes.wrap(new byte[1_500])));
        if (isFlooding) cluster.world.after(3 * MILLI, () -> flood(cluster, leader));
    }

    private static SimulatedNode replaceFollower(ScriptedCluster cluster, int leader) {
        var node = cluster.node(cluster.after(leader));
        cluster.await("all nodes know the voters", () -> cluster.invariants.canLose(node.index()));
        cluster.stop(node.index());
        node.wipe();
        node.join(() -> cluster.node(leader));
        cluster.await("the successor has joined", node::isUp);
        return node;
    }

    /// Writes for this long, and counts the seconds with several slow writes.
    private static int countSlowedSeconds(ScriptedCluster cluster, int leader, int seconds) {
        int slowed = 0;
        for (int second = 0; second < seconds; second++) {
            int slowWrites = 0;
            for (long end = cluster.world.now() + SECOND; cluster.world.now() < end;) {
                long began = cluster.world.now();
                cluster.write(leader, new Command.Put(KEY, KEY));
                long nanos = cluster.world.now() - began;
                cluster.expect("a write waits only briefly", nanos < 200 * MILLI);
                if (nanos > 20 * MILLI) slowWrites++;
                cluster.pass(30 * MILLI);
            }
            // The simulated disks delay a few writes too.
            if (slowWrites > 6) slowed++;
        }
        return slowed;
    }
}
