package org.bellwether.simulation;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bellwether.simulation.world.World;

/// A worker closes its connection just after the reply to its pop, which it may not have read.
final class LateReplyScenarios {

    private static final long STALL = 1_300 * World.MILLI;
    private static final String POP = "BRPOP jobs 10";

    static final List<Scenario> ALL = List.of(
            of("late replies of each kind", LateReplyScenarios::popInEachWay),
            of("late reply without a leader", LateReplyScenarios::popWithoutLeader),
            of("late reply after a pause of the process", LateReplyScenarios::popInPause),
            of("late replies for the same job", LateReplyScenarios::popRepeatedly),
            of("late reply that a request follows", LateReplyScenarios::sendAnotherRequest),
            of("long wait with a handover", LateReplyScenarios::waitForJob));

    private LateReplyScenarios() {}

    /// The script begins with one job in the queue.
    private static Scenario of(String name, Consumer<ScriptedCluster> script) {
        return ConnectionScenarios.scenario(name, cluster -> {
            cluster.call(cluster.awaitLeader(), "CONFIG SET redeliver-prefixes jobs");
            ConnectionScenarios.replicaOf(cluster);
            script.accept(cluster);
        });
    }

    /// The jobs are equal, and yet each of them returns.
    private static void popInEachWay(ScriptedCluster cluster) {
        cluster.call(0, "RPUSH jobs job job job");
        stall(cluster);
        for (var pop : List.of(POP, "LPOP jobs", "LLEN jobs;" + POP,
                "EVAL return(redis.call('LPOP','jobs')) 0"))
            popAndLeave(cluster, cluster.chance.below(3), pop);
        requireJobs(cluster, 4, "a late reply has lost its job");
    }

    private static void popWithoutLeader(ScriptedCluster cluster) {
        int replica = cluster.after(cluster.awaitLeader());
        cluster.isolate(replica);
        cluster.pass(2 * World.SECOND);
        popAndLeave(cluster, replica, POP);
        cluster.pass(2 * World.SECOND);
        cluster.heal();
        requireJobs(cluster, 1, "a late reply has lost its job");
    }

    private static void popInPause(ScriptedCluster cluster) {
        int replica = cluster.after(cluster.awaitLeader());
        var worker = cluster.connect(replica);
        cluster.await(worker.send("PING"));
        cluster.node(replica).stopFor(1_100 * World.MILLI);
        cluster.await(worker.send("LPOP jobs"));
        worker.close();
        requireJobs(cluster, 1, "a late reply has lost its job");
    }

    private static void popRepeatedly(ScriptedCluster cluster) {
        for (int node = 0; node < 2; node++) {
            stall(cluster);
            popAndLeave(cluster, node, POP);
            requireJobs(cluster, 1, "a late reply has lost its job");
            stall(cluster);
            popAndLeave(cluster, 2, "LPOP jobs");
            requireJobs(cluster, 0, "a job has returned twice");
            cluster.call(node, "RPUSH jobs job");
        }
    }

    private static void sendAnotherRequest(ScriptedCluster cluster) {
        stall(cluster);
        var worker = cluster.connect(0);
        cluster.await(worker.send(POP));
        cluster.await(worker.send("GET data"));
        worker.close();
        requireJobs(cluster, 0, "a delivered job has returned");
    }

    private static void waitForJob(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        for (int i = 0; i < 4; i++)
            popAndLeave(cluster, i % 3, POP);
        cluster.pass(2 * World.SECOND);
        cluster.handOver(leader, cluster.after(leader));
        cluster.call(leader, "RPUSH jobs a b c");
        requireJobs(cluster, 0, "a wait has counted as a delay");
    }

    private static void stall(ScriptedCluster cluster) {
        cluster.running().forEach(node -> cluster.hangLog(node, STALL));
    }

    /// @param commands are separated by semicolons
    private static void popAndLeave(ScriptedCluster cluster, int node, String commands) {
        var worker = cluster.connect(node);
        var _ = Stream.of(commands.split(";", -1)).map(worker::send).toList().getLast()
                .thenAccept(reply -> {
                    cluster.require(!reply.isError() && reply.texts().noneMatch(String::isEmpty),
                            "a pop got " + reply);
                    worker.close();
                });
    }

    /// Counts the jobs once all pops are confirmed or returned.
    private static void requireJobs(ScriptedCluster cluster, int count, String otherwise) {
        cluster.pass(8 * World.SECOND);
        cluster.require(cluster.call(0, "LLEN jobs").equals(Integer.toString(count)), otherwise);
    }
}
