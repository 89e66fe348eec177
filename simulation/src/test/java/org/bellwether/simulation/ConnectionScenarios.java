package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.simulation.clients.WireReply;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Scenarios for the requests of one Redis connection.
final class ConnectionScenarios {

    static final Scenario POP_WITHOUT_QUORUM = of("pipelined blocking pop without a quorum",
            ConnectionScenarios::popWithoutQuorum);
    static final Scenario GONE_WORKER = of("popping transaction of a worker that has gone",
            ConnectionScenarios::leaveBeforePop);
    static final Scenario TRANSACTIONS_AT_A_STOP = of("transactions while the node stops",
            ConnectionScenarios::stopAmidTransactions);

    static final List<Scenario> ALL = List.of(POP_WITHOUT_QUORUM, GONE_WORKER,
            TRANSACTIONS_AT_A_STOP);

    /// Longer than the timeout of a request.
    private static final long OUTAGE = 7 * World.SECOND;

    private ConnectionScenarios() {}

    static Scenario of(String name, Consumer<ScriptedCluster> script) {
        return Scenario.of(name, script).with(Scenario.Option.DEFAULT_SETTINGS);
    }

    /// Returns a replica of a cluster that has the newest rules, and a job in the list `jobs`.
    static int replicaOf(ScriptedCluster cluster) {
        int replica = cluster.after(cluster.awaitLeader());
        cluster.call(replica, "RPUSH jobs job");
        cluster.pass(World.SECOND / 2);
        return replica;
    }

    private static void popWithoutQuorum(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var worker = cluster.connect(replica);
        cluster.isolate(replica);
        worker.sendAll("LLEN jobs");
        var pop = worker.send("BRPOP jobs 0");
        cluster.pass(OUTAGE);
        cluster.heal();
        var reply = cluster.await(pop);
        cluster.require(reply.toString().equals("*jobs job"),
                "a blocking pop has ended with " + reply);
    }

    private static void leaveBeforePop(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        cluster.isolate(replica);
        cluster.await("the replica misses its leader",
                () -> cluster.raft(replica).leader() == null);
        var worker = cluster.connect(replica);
        worker.sendAll("MULTI", "RPOP jobs", "INCR taken", "EXEC");
        cluster.pass(World.SECOND / 2);
        worker.close();
        cluster.heal();
        cluster.pass(3 * World.SECOND);
        cluster.require(cluster.call(replica, "LLEN jobs").equals("1"),
                "a worker that had gone took a job");
    }

    /// A client that resends what has no reply would run the rest of a transaction without `MULTI`.
    private static void stopAmidTransactions(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var client = cluster.connect(replica);
        var commands = List.of("MULTI", "INCR a", "INCR b", "INCR c", "INCR d", "INCR e", "EXEC");
        var replies = new ArrayList<WireReply>();
        for (int i = 0; !client.isClosed(); i++) {
            if (i == commands.size()) cluster.node(replica).drainAndStop();
            client.send(commands.get(i % commands.size()), replies::add);
            cluster.pass(cluster.chance.between(World.MILLI, 9 * World.MILLI));
        }
        cluster.require(replies.size() % commands.size() == 0,
                "a connection has closed within a transaction");
        cluster.await(FaultCounts.Kind.RESTARTS);
    }
}
