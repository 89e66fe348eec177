package org.bellwether.tests.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.tests.soak.SoakRun;

/// Harms one node at a time. Each fault lasts until every loop of the bank has gone on without that node.
final class BankFaults {
    private final SoakRun run;
    private final BankCluster cluster;
    private final TestCluster nodes;
    private final BankLoad load;
    private final Random random;
    private int lastNode = BankCluster.VOTERS;

    private enum Fault {
        KILL_LEADER, HANG_LEADER, CUT_OFF_LEADER, KILL_FOLLOWER,
        /// One after the other.
        HANG_FOLLOWERS, CUT_OFF_FOLLOWERS,
        /// The operator's work.
        NEW_CA, REPLACE_RUNNING_NODE, REPLACE_DEAD_NODE
    }

    BankFaults(SoakRun run, BankCluster cluster, BankLoad load) {
        this.run = run;
        this.cluster = cluster;
        this.nodes = cluster.nodes;
        this.load = load;
        this.random = run.randomFor("faults");
    }

    /// Injects every kind of fault, and replaces every node.
    void injectRound() throws IOException {
        var replacements = List.of(Fault.REPLACE_RUNNING_NODE, Fault.REPLACE_DEAD_NODE);
        var round = new ArrayList<>(List.of(Fault.values()));
        round.add(replacements.get(random.nextInt(2)));
        Collections.shuffle(round, random);
        // Only a new connection needs the new CA, and the clients have no other to a new node.
        round.remove(Fault.NEW_CA);
        int before = (int) round.stream().takeWhile(each -> !replacements.contains(each)).count();
        round.add(random.nextInt(before + 1), Fault.NEW_CA);

        var old = new ArrayList<>(nodes.nodes());
        Collections.shuffle(old, random);
        var leaving = old.iterator();
        load.awaitProgress();
        for (var fault : round) {
            int node = switch (fault) {
                case KILL_FOLLOWER -> cluster.anyFollower(random);
                case REPLACE_RUNNING_NODE, REPLACE_DEAD_NODE -> leaving.next();
                default -> cluster.awaitLeader();
            };
            int leader = cluster.awaitLeader();
            run.print(fault + (node == leader ? ":" : ": n" + node + ", while") + " n" + leader
                    + " leads");
            load.attributePausesTo(fault.name());
            inject(fault, node);
            load.awaitProgress();
        }
        assertTrue(Collections.disjoint(old, nodes.nodes()));
    }

    /// @param node the victim, or the leader
    private void inject(Fault fault, int node) throws IOException {
        switch (fault) {
            case KILL_LEADER, KILL_FOLLOWER -> {
                strike(() -> nodes.kill(node));
                cluster.start(node);
            }
            case HANG_LEADER -> hang(node);
            case CUT_OFF_LEADER -> cutOff(node);
            // Only the clients know from which follower they read.
            case HANG_FOLLOWERS -> nodes.others(node).forEach(this::hang);
            case CUT_OFF_FOLLOWERS -> nodes.others(node).forEach(this::cutOff);
            case NEW_CA -> cluster.rotateCa();
            case REPLACE_RUNNING_NODE -> {
                cluster.join(++lastNode);
                strike(() -> cluster.remove(node));
                assertEquals(Exit.REMOVED, nodes.awaitExit(node));
                cluster.awaitVoters();
            }
            case REPLACE_DEAD_NODE -> {
                strike(() -> nodes.kill(node));
                cluster.remove(node);
                cluster.join(++lastNode);
                cluster.awaitVoters();
            }
        }
    }

    private void hang(int node) {
        strike(() -> nodes.signal(node, "STOP"));
        nodes.signal(node, "CONT");
        cluster.awaitLeader();
    }

    private void cutOff(int node) {
        strike(() -> cluster.network.isolate(nodes.peer(node), nodes.process(node).pid()));
        cluster.network.heal();
        cluster.awaitLeader();
    }

    private void strike(Runnable harm) {
        load.rushDuring(harm);
        load.awaitProgress();
    }
}
