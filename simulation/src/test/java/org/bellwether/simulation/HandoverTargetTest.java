package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.SickLeaderTest.play;
import static org.bellwether.simulation.SickLeaderTest.scenario;
import static org.bellwether.simulation.SickLeaderTest.work;
import static org.bellwether.simulation.world.World.MILLI;
import static org.bellwether.simulation.world.World.SECOND;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Command;
import org.bellwether.api.Placement;
import org.bellwether.api.Placement.Duty;
import org.bellwether.simulation.SickLeaderTest.Fault;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which voter takes over if a handover names none. Each test runs once for each of the two
/// followers, so that no tie-break passes it. All times are virtual.
class HandoverTargetTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoppingLeaderAvoidsTheSlowDisk(int distance) {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            int slow = slowDownDisk(cluster, (leader + distance) % 3);
            expectSuccessorAtStop(cluster, leader, third(leader, slow));
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aTransferWithoutATargetAvoidsTheSlowDisk(int distance) {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            int slow = slowDownDisk(cluster, (leader + distance) % 3);
            cluster.write(slow, new Command.Transfer(null));
            cluster.expect("the healthy voter leads", cluster.node(third(leader, slow)).leads());
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLeaderThatStopsRightAfterItsElectionAvoidsTheSlowDisk(int distance) {
        play(scenario(cluster -> {
            int first = cluster.awaitLeader();
            int slow = slowDownDisk(cluster, (first + distance) % 3);
            cluster.handOver(first, third(first, slow));
            expectSuccessorAtStop(cluster, third(first, slow), first);
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoppingLeaderAvoidsADeadMachineWhoseLinkIsOpen(int distance) {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            int dead = (leader + distance) % 3;
            cluster.pass(SECOND);
            cluster.node(dead).stopFor(2 * SECOND);
            cluster.pass(400 * MILLI);
            expectSuccessorAtStop(cluster, leader, third(leader, dead));
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoppingLeaderChoosesAPreferredVoter(int distance) {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            int preferred = prefer(cluster, (leader + distance) % 3);
            expectSuccessorAtStop(cluster, leader, preferred);
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoppingLeaderDoesNotWaitForAPreferredVoterThatIsBehind(int distance) {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            int preferred = prefer(cluster, (leader + distance) % 3);
            cluster.hangLog(preferred, SECOND);
            cluster.write(leader, new Command.Put(KEY, KEY));
            cluster.pass(250 * MILLI);
            expectSuccessorAtStop(cluster, leader, third(leader, preferred));
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLeaderWhoseDiskHangsChoosesAPreferredVoter(int distance) {
        play(scenario(cluster -> {
            int leader = cluster.awaitLeader();
            int preferred = prefer(cluster, (leader + distance) % 3);
            cluster.hangLog(leader, 3 * SECOND);
            var _ = cluster.send(leader, new Command.Put(KEY, KEY));
            cluster.expect("the preferred voter leads",
                    cluster.awaitLeaderBut(leader) == preferred);
        }));
    }

    /// The cluster is idle afterwards, so all logs are equally long.
    private static int slowDownDisk(ScriptedCluster cluster, int node) {
        Fault.DISK.set(cluster, node, 200 * MILLI);
        work(cluster, 6);
        cluster.pass(SECOND);
        return node;
    }

    /// Returns long before the node asks for leadership.
    static int prefer(ScriptedCluster cluster, int node) {
        cluster.node(node).place(new Placement("", Duty.PREFERRED_LEADER));
        cluster.stop(node);
        cluster.start(node);
        work(cluster, 3);
        return node;
    }

    static int third(int node, int other) {
        return 3 - node - other;
    }

    /// Hands over as a server does before it stops.
    static void expectSuccessorAtStop(ScriptedCluster cluster, int leader, int successor) {
        var handedOver = new CompletableFuture<Boolean>();
        cluster.node(leader).onLoop(node -> {
            node.declineLeadership();
            node.transfer(null, Duration.ofSeconds(2), handedOver::complete);
        });
        cluster.expect("the handover is fast",
                cluster.holdsWithin(80 * MILLI, () -> handedOver.getNow(false)));
        cluster.expect("n" + (successor + 1) + " leads", cluster.node(successor).leads());
    }
}
