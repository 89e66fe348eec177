package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bellwether.raft.Message;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.simulation.clients.WireClient;
import org.bellwether.simulation.clients.WireReply;
import org.bellwether.simulation.cluster.PortSettings;
import org.bellwether.simulation.sockets.TcpStream;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;

/// Scenarios for the requests of one Redis connection.
final class ConnectionScenarios {

    static final Scenario POP_WITHOUT_QUORUM = scenario("pipelined blocking pop without a quorum",
            ConnectionScenarios::popWithoutQuorum);
    static final Scenario GONE_WORKER = scenario("popping transaction of a worker that has gone",
            ConnectionScenarios::leaveBeforePop);
    static final Scenario TRANSACTIONS_AT_A_STOP = scenario("transactions while the node stops",
            ConnectionScenarios::stopAmidTransactions);

    static final List<Scenario> ALL = List.of(POP_WITHOUT_QUORUM, GONE_WORKER,
            TRANSACTIONS_AT_A_STOP,
            scenario("write that fails with the rest of its pipeline unread",
                    ConnectionScenarios::failBeforeUnreadRest),
            scenario("caching client that writes through a replica",
                    ConnectionScenarios::writeCachedKey),
            scenario("subscription after a write through a replica",
                    ConnectionScenarios::subscribeAfterWrite),
            scenario("script behind a message on a replica",
                    ConnectionScenarios::runScriptBehindMessage),
            scenario("caching client on a replica that gets no entries",
                    ConnectionScenarios::writeWhileBehind));

    /// Longer than the timeout of a request.
    private static final long OUTAGE = 7 * World.SECOND;

    private ConnectionScenarios() {}

    static Scenario scenario(String name, Consumer<ScriptedCluster> script) {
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
        cluster.call(replica, "XADD events 1-1 field value");
        var worker = cluster.connect(replica);
        cluster.isolate(replica);
        worker.sendAll("LLEN jobs");
        var pop = worker.send("BRPOP jobs 0");
        var reader = cluster.connect(replica);
        reader.sendAll("GET key");
        var read = reader.send("XREAD BLOCK 0 STREAMS events 0");
        cluster.pass(OUTAGE);
        cluster.heal();
        var reply = cluster.await(pop);
        cluster.require(reply.toString().equals("*jobs job"),
                "a blocking pop has ended with " + reply);
        cluster.require(!cluster.await(read).isError(), "a blocking read has failed");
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

    private static void failBeforeUnreadRest(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var client = cluster.connect(replica, new PortSettings(RespBounds.TIMEOUT, true));
        cluster.isolate(replica);
        for (int i = 1; i < PortSettings.NARROW_PIPELINE; i++)
            client.sendAll("GET session");
        cluster.pass(World.SECOND / 2);
        var data = client.send("SET data payload");
        cluster.pass(World.SECOND / 2);
        client.sendAll("RPUSH ids data");
        cluster.expect("the first write fails", cluster.await(data).isError("CLUSTERDOWN"));
        cluster.heal();
        cluster.pass(3 * World.SECOND);
        cluster.require(cluster.call(replica, "LLEN ids").equals("0"),
                "there is a hole in a pipeline");
    }

    private static void writeCachedKey(ScriptedCluster cluster) {
        var client = cachingClient(cluster, replicaOf(cluster));
        for (var write : List.of("SET key 1", "MULTI;INCR key;EXEC", "GETDEL key",
                "EVAL return(redis.call('INCR','key')) 0")) {
            // A connection that many threads share has further requests behind the write.
            for (long delay = 0; delay < 6 * World.MILLI; delay += World.MILLI / 2) {
                cluster.await(client.send("SET key 0"));
                requireInvalidation(cluster, client, write, delay);
            }
        }
    }

    private static void writeWhileBehind(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        var client = cachingClient(cluster, replica);
        cluster.drop((_, to, message) -> to == replica
                && message instanceof PeerMessage.Consensus(Message.Append _));
        requireInvalidation(cluster, client, "SET key 1", OUTAGE);
    }

    private static void subscribeAfterWrite(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        cluster.call(replica, "CONFIG SET notify-keyspace-events KEA");
        for (var write : List.of("SET key 1",
                "EVAL return(redis.call('PUBLISH','news','old')) 0")) {
            var client = cluster.connect(replica);
            client.sendAll("HELLO 3");
            client.onMessage(
                    message -> cluster.require(message.toString().startsWith(">psubscribe"),
                            "a subscriber got a message of its earlier write"));
            cluster.await(client.send(write));
            client.sendAll("PSUBSCRIBE *");
            cluster.pass(World.SECOND / 2);
            client.close();
        }
    }

    /// The script's message would reach the subscriber's node on another link.
    private static void runScriptBehindMessage(ScriptedCluster cluster) {
        int replica = replicaOf(cluster);
        int third = cluster.after(replica);
        var subscriber = cluster.connect(third);
        subscriber.sendAll("HELLO 3");
        var heard = new ArrayList<String>();
        subscriber.onMessage(message -> heard.add(message.toString()));
        subscriber.sendAll("SUBSCRIBE news");
        cluster.pass(World.SECOND / 2);
        var publisher = cluster.connect(replica);
        cluster.drop((from, to, _) -> from == replica && to == third);

        var published = publisher.send("PUBLISH news plain");
        var script = publisher.send("EVAL return(redis.call('PUBLISH','news','logged')) 0");
        cluster.pass(World.SECOND / 4);
        cluster.require(published.isDone(), "a message has waited for another node");
        cluster.require(heard.stream().noneMatch(each -> each.endsWith("logged")),
                "a script has overtaken the message before it");
        cluster.require(!cluster.await(script).isError(), "a silent node has failed a script");
    }

    private static WireClient cachingClient(ScriptedCluster cluster, int node) {
        var client = cluster.connect(node);
        client.sendAll("HELLO 3", "CLIENT TRACKING ON");
        return client;
    }

    /// @param delay after which another read follows the write
    private static void requireInvalidation(ScriptedCluster cluster, WireClient client,
            String write, long delay) {
        cluster.await(client.send("GET key"));
        var invalidation = new CompletableFuture<WireReply>();
        client.onMessage(invalidation::complete);
        var reply = Stream.of(write.split(";", -1)).map(client::send).toList().getLast();
        cluster.world.after(delay, () -> client.sendAll("GET other"));
        cluster.expect("the write succeeds", !cluster.await(reply).isError());
        // As in Redis, it may follow the reply in the same write, which can arrive in segments.
        cluster.pass(TcpStream.DELAY_MAX);
        cluster.require(invalidation.isDone(),
                "a client still caches the value that its " + write + " has replaced");
    }
}
