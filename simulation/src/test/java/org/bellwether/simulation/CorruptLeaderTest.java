package org.bellwether.simulation;

import static org.bellwether.simulation.HandoverTargetTest.third;
import static org.bellwether.simulation.ScriptedCluster.KEY;
import static org.bellwether.simulation.SickLeaderTest.work;
import static org.bellwether.simulation.world.World.MILLI;
import static org.bellwether.simulation.world.World.SECOND;

import java.util.function.Consumer;
import org.bellwether.api.Command;
import org.bellwether.api.Placement;
import org.bellwether.raft.Message;
import org.bellwether.transport.PeerMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Where leadership goes while tables are corrupt. No snapshot arrives during a script, so the
/// corruption lasts. Unless a test says so, nodes do not tell each other of it, as before cluster
/// version 9. All times are virtual.
class CorruptLeaderTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoppingLeaderAvoidsAVoterWithoutTables(int distance) {
        play(cluster -> {
            int leader = cluster.awaitLeader();
            int corrupt = restartOnPlaceholder(cluster, (leader + distance) % 3);
            HandoverTargetTest.expectSuccessorAtStop(cluster, leader, third(leader, corrupt));
        });
    }

    /// More often than the budget allows. Without the messages, the healthy voter is doubted for
    /// ten seconds after it has handed over.
    @ParameterizedTest
    @CsvSource({"true,1", "false,11"})
    void aLeaderWithoutTablesAlwaysHandsOver_andNotToAnotherSuchNode(boolean tells, int seconds) {
        play(cluster -> {
            if (tells) cluster.drop((_, _, message) -> message instanceof PeerMessage.OfSnapshot);
            int healthy = cluster.awaitLeader();
            int corrupt = restartOnPlaceholder(cluster, cluster.after(healthy));
            restartOnPlaceholder(cluster, third(healthy, corrupt));
            for (int i = 0; i < 4; i++) {
                long term = cluster.raft(healthy).term();
                cluster.handOver(healthy, corrupt);
                cluster.expect("the healthy voter leads again",
                        cluster.holdsWithin(seconds * SECOND,
                                () -> cluster.leaderBut(-1) == healthy));
                cluster.expect("no other node has led", cluster.raft(healthy).term() == term + 2);
                cluster.write(healthy, new Command.Put(KEY, KEY));
                cluster.await("the corrupt node follows", () -> !cluster.node(corrupt).leads());
            }
        });
    }

    @Test
    void aLeaderWithoutTablesCatchesTheHealthyVoterUp_howeverLongThatTakes() {
        play(cluster -> {
            int first = cluster.awaitLeader();
            int corrupt = restartOnPlaceholder(cluster, cluster.after(first));
            int healthy = third(first, corrupt);
            cluster.drop((_, to, message) -> isDropped(message)
                    || to == healthy && message instanceof PeerMessage.Consensus(Message.Append _));
            cluster.write(first, new Command.Put(KEY, KEY));
            restartOnPlaceholder(cluster, first);
            cluster.await("a node without tables leads", () -> cluster.leaderBut(healthy) >= 0);
            long term = cluster.raft(first).term();
            cluster.pass(25 * SECOND);
            cluster.expect("it keeps its leadership", cluster.raft(first).term() == term);
            cluster.drop((_, _, message) -> isDropped(message));
            cluster.expect("the healthy voter leads",
                    cluster.holdsWithin(SECOND, cluster.node(healthy)::leads));
            cluster.write(healthy, new Command.Put(KEY, KEY));
        });
    }

    @Test
    void aLeaderWithoutTablesHandsOverToABadBlock_ifThatIsAllThereIs() {
        play(cluster -> {
            cluster.drop((_, _, message) -> message instanceof PeerMessage.OfSnapshot);
            int healthy = cluster.awaitLeader();
            int flawed = corruptBlock(cluster, cluster.after(healthy));
            int empty = restartOnPlaceholder(cluster, third(healthy, flawed));
            // Until the restarted node has heard of the bad block.
            cluster.pass(6 * SECOND);
            cluster.stop(healthy);
            if (cluster.awaitLeaderBut(healthy) == flawed) cluster.handOver(flawed, empty);
            cluster.expect("the node with the bad block leads",
                    cluster.holdsWithin(3 * SECOND, cluster.node(flawed)::leads));
            cluster.start(healthy);
        });
    }

    @Test
    void twoNodesWithBadBlocksDoNotPassLeadershipBackAndForth() {
        play(cluster -> {
            int healthy = cluster.awaitLeader();
            int corrupt = corruptBlock(cluster, restart(cluster, cluster.after(healthy)));
            corruptBlock(cluster, restart(cluster, third(healthy, corrupt)));
            long term = cluster.raft(healthy).term();
            cluster.stop(healthy);
            work(cluster, 9);
            cluster.expect("there is one handover at most",
                    cluster.raft(corrupt).term() <= term + 2);
            cluster.start(healthy);
            cluster.expect("the healthy voter leads",
                    cluster.holdsWithin(30 * SECOND, cluster.node(healthy)::leads));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStoppingLeaderAvoidsAVoterThatTellsOfABadBlock(int distance) {
        play(cluster -> {
            cluster.drop((_, _, message) -> message instanceof PeerMessage.OfSnapshot);
            int leader = cluster.awaitLeader();
            int corrupt = corruptBlock(cluster, (leader + distance) % 3);
            HandoverTargetTest.expectSuccessorAtStop(cluster, leader, third(leader, corrupt));
        });
    }

    @Test
    void aPreferredLeaderWithABadBlockDoesNotAskToLead() {
        play(cluster -> {
            int leader = cluster.awaitLeader();
            long term = cluster.raft(leader).term();
            cluster.node(cluster.after(leader))
                    .place(new Placement("", Placement.Duty.PREFERRED_LEADER));
            int preferred = corruptBlock(cluster, restart(cluster, cluster.after(leader)));
            work(cluster, 13);
            cluster.expect("the leader stays", cluster.raft(leader).term() == term);
            cluster.heal();
            cluster.expect("it is repaired",
                    cluster.holdsWithin(30 * SECOND, cluster.corruption::isRepaired));
            cluster.expect("it leads after its repair",
                    cluster.holdsWithin(12 * SECOND, cluster.node(preferred)::leads));
        });
    }

    private static int restartOnPlaceholder(ScriptedCluster cluster, int node) {
        cluster.stop(node);
        cluster.expect("a file is corrupt", cluster.corruption.corruptFile(cluster.node(node)));
        return restart(cluster, node);
    }

    private static int corruptBlock(ScriptedCluster cluster, int node) {
        cluster.expect("a block is corrupt", cluster.corruption.corruptBlock(cluster.node(node)));
        cluster.pass(1_500 * MILLI);
        return node;
    }

    private static int restart(ScriptedCluster cluster, int node) {
        cluster.stop(node);
        cluster.start(node);
        cluster.pass(1_500 * MILLI);
        return node;
    }

    private static boolean isDropped(PeerMessage message) {
        return message instanceof PeerMessage.OfSnapshot
                || message instanceof PeerMessage.Integrity;
    }

    private static void play(Consumer<ScriptedCluster> script) {
        SickLeaderTest.play(SickLeaderTest.scenario(cluster -> {
            cluster.startWriting(cluster.awaitLeader());
            cluster.await("all nodes have saved their tables", () -> cluster.running()
                    .allMatch(node -> cluster.raft(node).base().index() > 0));
            cluster.stopWriting();
            cluster.pass(SECOND);
            cluster.drop((_, _, message) -> isDropped(message));
            script.accept(cluster);
            cluster.heal();
        }).with(Scenario.Option.DELAYED_COMPACTION));
    }
}
