package org.bellwether.simulation;

import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.bellwether.simulation.Scenario.Option;

/// Scenarios for the redelivery of popped jobs.
final class JobScenarios {
    /// Workers come and go during handovers and clean stops.
    static final Scenario PLANNED_RESTART = Scenario
            .of("planned restart", JobScenarios::restartCleanly)
            .withClients(ClientKind.HEALTHY_JOBS);
    /// A worker drops its job because the node of its second connection crashes.
    static final Scenario OTHER_NODE_CRASHES = Scenario
            .of("crash of a worker's second node", cluster -> crashAtJob(cluster, cluster::after))
            .withClients(ClientKind.JOBS);
    /// A node crashes before its worker has the job, and restarts at once.
    static final Scenario OWN_NODE_CRASHES = Scenario
            .of("crash of a worker's node", cluster -> crashAtJob(cluster, host -> host))
            .withClients(ClientKind.JOBS);
    /// A node crashes before its worker has the job, and the leader replaces it.
    static final Scenario NODE_IS_LOST = Scenario
            .of("loss of a worker's node", JobScenarios::loseNode).withNodes(4)
            .withClients(ClientKind.JOBS).with(Option.DEAD_VOTER_REPLACEMENT);
    /// Like [#OWN_NODE_CRASHES], for jobs from a sorted set or a script.
    static final List<Scenario> OTHER_TAKES = List.of(crashAfter("BZPOPMIN"),
            crashAfter("ZRANGEBYSCORE"), crashAfter("LRANGE"));

    private JobScenarios() {}

    private static Scenario crashAfter(String command) {
        return Scenario.of("crash of a worker's node after " + command, cluster -> {
            jobs(cluster).aimAt(command);
            crashAtJob(cluster, host -> host);
        }).withClients(ClientKind.JOBS);
    }

    private static JobClients jobs(ScriptedCluster cluster) {
        return Objects.requireNonNull(cluster.clients.jobs());
    }

    private static void restartCleanly(ScriptedCluster cluster) {
        cluster.await(FaultCounts.Kind.JOBS_STARTED);
        jobs(cluster).disturb();
        cluster.await(FaultCounts.Kind.PLANNED_RESTARTS);
    }

    private static void crashAtJob(ScriptedCluster cluster, UnaryOperator<Integer> victimOfHost) {
        jobs(cluster).dropNextJob(host -> {
            cluster.node(victimOfHost.apply(host.index())).crash(false);
            return true;
        });
        cluster.await(FaultCounts.Kind.JOBS_DROPPED);
    }

    private static void loseNode(ScriptedCluster cluster) {
        var isVoter = ReplicationScenarios.reduceToThreeVoters(cluster);
        jobs(cluster).dropNextJob(host -> {
            if (!isVoter.test(host.index())) return false;
            cluster.stop(host.index());
            return true;
        });
        cluster.await(FaultCounts.Kind.JOBS_DROPPED);
        cluster.await(FaultCounts.Kind.DEAD_REPLACED);
        cluster.await(FaultCounts.Kind.REMOVALS);
    }
}
