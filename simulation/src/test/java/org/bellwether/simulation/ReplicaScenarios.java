package org.bellwether.simulation;

import org.bellwether.api.Consistency;
import org.bellwether.raft.Message;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.transport.PeerMessage;

/// Scenarios in which a leader could conclude too much from the message of a replica.
final class ReplicaScenarios {
    /// A learner reads through a leader that does not know that it was replaced.
    static final Scenario LEARNER_WITH_OLD_LEADER = Scenario
            .of("learner with the old leader", ReplicaScenarios::readOnLearner).withNodes(4);
    /// All followers report entries that their disks have not synced.
    static final Scenario STALLED_FOLLOWERS = Scenario.of("stalled followers",
            ReplicaScenarios::stallFollowers);

    private static final String REGISTER = "scripted";
    private static final int CLIENT = 100;

    private ReplicaScenarios() {}

    private static void readOnLearner(ScriptedCluster cluster) {
        var isVoter = ReplicationScenarios.reduceToThreeVoters(cluster);
        int old = cluster.awaitLeader();
        int learner = cluster.running().filter(isVoter.negate()).findFirst().orElseThrow();
        cluster.node(old).transfer();
        cluster.awaitMessage("the leader hands over",
                (_, _, message) -> message instanceof PeerMessage.Consensus(Message.TimeoutNow _));
        cluster.running().filter(node -> node != old && node != learner).forEach(voter -> {
            cluster.network.block(voter, old);
            cluster.network.block(voter, learner);
        });
        var registers = cluster.clients.registers();
        registers.writeThrough(cluster.node(cluster.awaitLeaderBut(old)), REGISTER, _ -> {
        });
        cluster.await(FaultCounts.Kind.WRITES_APPLIED);
        cluster.expect("the old leader is unaware of the new one", cluster.node(old).leads());
        registers.read(CLIENT, cluster.node(learner), REGISTER, Consistency.LINEARIZABLE);
        cluster.await("the read is answered", registers::isIdle);
    }

    private static void stallFollowers(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        long stall = 4 * cluster.config.heartbeat().toNanos();
        cluster.running().filter(node -> node != leader)
                .forEach(node -> cluster.hangLog(node, stall));
        cluster.startWriting(leader);
        cluster.pass(stall);
        cluster.stopWriting();
    }
}
