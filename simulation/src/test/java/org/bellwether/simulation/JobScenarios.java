package org.bellwether.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bellwether.api.Command;
import org.bellwether.simulation.Scenario.Option;
import org.bellwether.simulation.clients.JobClients;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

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
    /// The machines of workers lose power while they wait for a job.
    static final Scenario WORKERS_VANISH = Scenario
            .of("power loss of workers", JobScenarios::cutWorkers).withClients(ClientKind.JOBS);

    /// All disks fill at the same moment, and get space again.
    static final Scenario DISKS_FILL = Scenario
            .of("full disks under workers", JobScenarios::fillDisks).withClients(ClientKind.JOBS);

    /// Like [#OWN_NODE_CRASHES], for jobs from a sorted set or a script.
    static final List<Scenario> OTHER_TAKES = List.of(crashAfter("BZPOPMIN"),
            crashAfter("ZRANGEBYSCORE"), crashAfter("LRANGE"));
    /// One of a worker's two nodes goes before the first has noticed that the second is silent.
    static final List<Scenario> DEPARTURES = Stream
            .of(Scenario.of("removal after a silent failure", JobScenarios::removeAfterFreeze),
                    Scenario.of("removal of a silent node", JobScenarios::removeFrozenNode),
                    Scenario.of("stop after a silent failure", JobScenarios::stopAfterFreeze))
            .map(scenario -> scenario.withNodes(5).withClients(ClientKind.JOBS)).toList();
    /// A worker's second node freezes while the leader runs for only a fifth of the time.
    static final Scenario LEADER_STARVES = Scenario
            .of("silent failure under a starved leader", JobScenarios::starveAfterFreeze)
            .withClients(ClientKind.JOBS);
    /// A node with busy workers leaves a healthy cluster.
    static final List<Scenario> PLANNED_REMOVALS = Stream
            .of(Scenario.of("removal of a follower", cluster -> leave(cluster, cluster::after)),
                    Scenario.of("removal of the leader", cluster -> leave(cluster, node -> node)))
            .map(scenario -> scenario.withNodes(4).withClients(ClientKind.HEALTHY_JOBS)).toList();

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

    private static void cutWorkers(ScriptedCluster cluster) {
        cluster.await(FaultCounts.Kind.JOBS_STARTED);
        for (int i = 0; i < 20; i++) {
            jobs(cluster).cutNextWorker();
            cluster.pass(50 * World.MILLI);
        }
        cluster.expect("a worker has vanished",
                cluster.world.counts().get(FaultCounts.Kind.VANISHED_WORKERS) > 0);
    }

    private static void fillDisks(ScriptedCluster cluster) {
        for (int i = 0; i < 3; i++) {
            cluster.await(FaultCounts.Kind.JOBS_STARTED);
            cluster.pass(World.SECOND);
            cluster.nodes.forEach(node -> node.disks().fill(false, false));
            cluster.pass(2 * World.SECOND);
            cluster.nodes.forEach(node -> node.disks().makeRoom());
        }
    }

    private static void leave(ScriptedCluster cluster, UnaryOperator<Integer> nodeOfLeader) {
        cluster.pass(World.SECOND);
        cluster.await(FaultCounts.Kind.JOBS_STARTED);
        int node = nodeOfLeader.apply(cluster.awaitLeader());
        var outcome = cluster.send(node, removalOf(cluster.node(node)));
        cluster.pass(World.SECOND);
        cluster.expect("the removal has not waited for the pops' timers", outcome.isDone());
        cluster.pass(World.SECOND);
    }

    private static void crashAtJob(ScriptedCluster cluster, UnaryOperator<Integer> victimOfHost) {
        jobs(cluster).dropNextJob(host -> {
            cluster.node(victimOfHost.apply(host.index())).crash(false);
            return true;
        });
        cluster.await(FaultCounts.Kind.JOBS_DROPPED);
    }

    private static void removeAfterFreeze(ScriptedCluster cluster) {
        var host = freezeSecondNode(cluster);
        var _ = cluster.send(host.index(), removalOf(host));
        cluster.pass(3 * World.SECOND);
    }

    private static void removeFrozenNode(ScriptedCluster cluster) {
        int host = freezeSecondNode(cluster).index();
        var _ = cluster.send(host, removalOf(cluster.node(cluster.after(host))));
        cluster.pass(3 * World.SECOND);
    }

    private static Command removalOf(SimulatedNode node) {
        return new Command.Remove(Objects.requireNonNull(node.id()));
    }

    private static void stopAfterFreeze(ScriptedCluster cluster) {
        var host = freezeSecondNode(cluster);
        host.onLoop(node -> node.awaitWritesAnswered(Duration.ofSeconds(3),
                () -> cluster.world.after(World.MILLI, host::stopGracefully)));
        cluster.pass(3 * World.SECOND);
    }

    private static void starveAfterFreeze(ScriptedCluster cluster) {
        freezeSecondNode(cluster);
        var leader = cluster.node(cluster.awaitLeader());
        for (int i = 0; i < 20; i++) {
            leader.stopFor(120 * World.MILLI);
            cluster.pass(150 * World.MILLI);
        }
    }

    /// Returns the node of the worker that has dropped its job.
    private static SimulatedNode freezeSecondNode(ScriptedCluster cluster) {
        cluster.pass(World.SECOND);
        var first = new CompletableFuture<SimulatedNode>();
        jobs(cluster).dropNextJob(host -> {
            var second = cluster.node(cluster.after(host.index()));
            if (second.leads()) return false;
            second.stopFor(2_500 * World.MILLI);
            return first.complete(host);
        });
        cluster.await("a worker drops its job", first::isDone);
        cluster.pass(200 * World.MILLI);
        return first.join();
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
