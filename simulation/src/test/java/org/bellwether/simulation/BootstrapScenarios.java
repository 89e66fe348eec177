package org.bellwether.simulation;

import org.bellwether.simulation.BootstrapSimulation.BootstrapBug;
import org.bellwether.simulation.BootstrapSimulation.SimulatedHost;

/// For each safeguard of `--bootstrap`, the situation in which it alone prevents a second cluster.
/// Each scenario begins with a cluster of two, and ends when the safeguard has acted.
final class BootstrapScenarios {
    private final BootstrapSimulation simulation;
    private final SimulatedHost first;
    private final SimulatedHost second;

    private BootstrapScenarios(BootstrapSimulation simulation) {
        this.simulation = simulation;
        this.first = simulation.addHost();
        this.second = simulation.addHost();
    }

    /// Plays the scenario for one bug, on a simulation with or without that bug.
    static void play(BootstrapBug bug, BootstrapSimulation simulation) {
        var scenarios = new BootstrapScenarios(simulation);
        scenarios.awaitMember(scenarios.first);
        switch (bug) {
            case SILENT_NODE_COUNTS_AS_EMPTY -> scenarios.lastCopyIsUnreachable();
            case RESERVATION_NOT_DURABLE -> scenarios.onlyDiskIsLostBeforeAnyNodeJoins();
            case ONLY_ONE_ROUND -> scenarios.dataMovesToANodeThatHasAnswered();
            case LATE_JOIN_ACCEPTED -> scenarios.admissionOutlivesItsCluster();
            case LISTS_NOT_COMPARED -> scenarios.lastCopyIsOnAnUnlistedNode();
            case BACKUPS_IGNORED -> scenarios.onlyBackupsAreLeft();
            case NONE -> throw new IllegalArgumentException("only a bug has a scenario");
        }
    }

    private void lastCopyIsUnreachable() {
        awaitMember(second);
        second.isolatedUntil = Long.MAX_VALUE;
        first.wipe();
        simulation.awaitRefusal("one may have data");
    }

    private void onlyDiskIsLostBeforeAnyNodeJoins() {
        first.wipe();
        second.restart();
        simulation.awaitRefusal("was reserved for an earlier cluster");
    }

    private void dataMovesToANodeThatHasAnswered() {
        var third = simulation.addHost();
        awaitMember(third);
        third.questions.hold();
        wipeAndKeepOut(second);
        wipeAndKeepOut(first);
        simulation.await("a question for the third node", third.questions::isWaiting);
        second.mayJoin = true;
        awaitMember(second);
        wipeAndKeepOut(third);
        third.questions.release();
        simulation.awaitRefusal("member");
    }

    private void admissionOutlivesItsCluster() {
        second.wipe();
        second.admissions.hold();
        simulation.await("an admission", second.admissions::isWaiting);
        first.wipe();
        awaitMember(first);
        second.admissions.release();
        awaitMember(second);
    }

    private void lastCopyIsOnAnUnlistedNode() {
        awaitMember(second);
        wipeAndKeepOut(first);
        awaitMember(simulation.addHost());
        wipeAndKeepOut(second);
        simulation.awaitRefusal("has another list");
    }

    private void onlyBackupsAreLeft() {
        simulation.takeBackup();
        first.wipe();
        second.wipe();
        simulation.awaitRefusal("backups");
    }

    private void awaitMember(SimulatedHost host) {
        simulation.await("the membership of node " + host.index, () -> host.cluster > 0);
    }

    private void wipeAndKeepOut(SimulatedHost host) {
        host.mayJoin = false;
        host.wipe();
        simulation.await("the start of node " + host.index, () -> host.process != null);
    }
}
