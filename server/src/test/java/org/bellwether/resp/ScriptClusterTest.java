package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StorageKind;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Scripts on three real nodes in this process. The last node has no Redis port.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScriptClusterTest {
    private static final String INCR = "return redis.call('incr', KEYS[1])";
    private static final String LIBRARY = """
            #!lua name=lib
            redis.register_function{function_name = 'get', flags = {'no-writes'},
                callback = function(keys) return redis.call('get', keys[1]) end}""";
    private static final int WITHOUT_PORT = 2;

    private LocalServers nodes;
    private List<Server> servers;

    @BeforeAll
    void create(@TempDir Path dir) throws Exception {
        nodes = new LocalServers(dir);
        servers = nodes.startCluster(3, this::config);
    }

    private ServerConfig config(int number) {
        var config = number == WITHOUT_PORT + 1
                ? new ServerConfig(nodes.directory(number), nodes.http(number), nodes.peer(number),
                        false)
                : nodes.config(number).withRespFlush();
        return config.withStorage(StorageKind.MEMORY);
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    private void moveLeadershipTo(int node) {
        var server = servers.get(node);
        var store = server.client(Runnable::run);
        Await.eagerly("a leader that serves", () -> {
            store.write(new Command.Transfer(server.self().id()), RealNode.HANG).join();
            return store.node().join().leads() && servers.stream().allMatch(each -> {
                var view = each.client(Runnable::run).node().join();
                var leader = view.leader();
                return view.leaderServes() && leader != null
                        && leader.id().equals(server.self().id());
            });
        });
    }

    private RespClient connect(int node) throws IOException {
        return new RespClient(nodes.resp(node + 1));
    }

    @Test
    void killFromAnyNodeStopsAScript_andDropsItsWrites() throws Exception {
        moveLeadershipTo(WITHOUT_PORT);
        try (var first = connect(0); var second = connect(1); var waiting = connect(1)) {
            assertEquals(List.of("lua-time-limit", "60000"),
                    first.say("CONFIG GET lua-time-limit"));
            assertEquals("-NOTBUSY No scripts in execution right now.", second.say("SCRIPT KILL"));
            first.send("EVAL", "redis.call('set', 'killed', 1) while true do pcall(type) end", "0");
            waiting.line("INCR behind");
            killOnceItRuns(second, "SCRIPT KILL");
            assertTrue(first.read().toString().startsWith("-ERR Script killed by user"));
            assertEquals(1L, waiting.read());
            assertEquals(0L, first.say("EXISTS killed"));

            // A read-only script stays on its node.
            waiting.send("EVAL_RO", "while true do end", "0");
            killOnceItRuns(second, "FUNCTION KILL");
            assertTrue(waiting.read().toString().startsWith("-ERR Script killed by user"));
        }
    }

    private static void killOnceItRuns(RespClient client, String command) throws IOException {
        var reply = client.say(command);
        while (reply.toString().startsWith("-NOTBUSY") && !Thread.currentThread().isInterrupted())
            reply = client.say(command);
        assertEquals("+OK", reply);
    }

    @Test
    void readOnlyScriptThatIsLongOrListsKeysIsAnswered_andStillCannotWrite() throws Exception {
        moveLeadershipTo(WITHOUT_PORT);
        try (var client = connect(0)) {
            client.say("MSET listed:a 1 listed:b 2");
            var work = "for i = 1, 2e6 do local _ = i + i end ";
            client.send("EVAL_RO", work + "return 1", "0")
                    .send("EVAL_RO", "return redis.call('keys', 'listed:*')", "0")
                    .send("EVAL_RO", "return #redis.pcall('keys', 'listed:*')", "0")
                    .send("EVAL_RO", work + "return redis.pcall('del', 'listed:a')", "0")
                    .send("EVAL_RO", "return #ARGV[1]", "0", "x".repeat(3 << 20))
                    .line("GET listed:a");
            for (var expected : List.of(1L, List.of("listed:a", "listed:b"), 2L,
                    "-ERR Write commands are not allowed from read-only scripts.", 3L << 20, "1"))
                assertEquals(expected, client.read());
            assertEquals("# Server\r\nredis_version:7.4.0\r\nredis_mode:standalone\r\n",
                    client.eval("return redis.call('info')"));
        }
    }

    @Test
    void scriptListsKeysWithItsOwnWrites_andGoesOnAtAnyCursor() throws Exception {
        moveLeadershipTo(1);
        try (var client = connect(0)) {
            client.say("SELECT 3");
            client.say("MSET a 1 b 1 c 1");
            assertEquals(List.of(List.of("b", "c", "d"), List.of("0", List.of("d")),
                    "db3:keys=3"), client.eval("""
                            redis.call('del', 'a') redis.call('rpush', 'd', 1)
                            return {redis.call('keys', '*'), redis.call('scan', 0, 'type', 'list'),
                                redis.call('info', 'keyspace'):match('db3:keys=%d+')}"""));
            var cursor = (String) ((List<?>) client.say("SCAN 0 COUNT 1")).getFirst();
            assertEquals(List.of("0", List.of("c", "d")),
                    client.call("EVAL", "return redis.call('scan', ARGV[1])", "0", cursor));

            assertEquals(List.of(2_503L, 2_503L, "null", "only"), client.eval("""
                    for i = 1, 2500 do redis.call('set', i, 1) end
                    local listed, deleted, cursor = #redis.call('keys', '*'), 0, '0'
                    repeat
                      local page = redis.call('scan', cursor, 'count', 1100)
                      cursor, deleted = page[1], deleted + redis.call('del', unpack(page[2]))
                    until cursor == '0'
                    local none = redis.call('randomkey')
                    redis.call('set', 'only', 1)
                    return {listed, deleted, none, redis.call('randomkey')}"""));
        }
    }

    @Test
    void messagesOfScriptsAndTransactionsArriveInTheOrderOfTheirWrites() throws Exception {
        moveLeadershipTo(WITHOUT_PORT);
        int rounds = 100;
        try (var scripts = connect(0);
                var transactions = connect(1);
                var first = connect(0);
                var second = connect(1)) {
            first.say("SUBSCRIBE order");
            second.say("SUBSCRIBE order");
            awaitSubscriptionsOnLeader();
            for (int i = 0; i < rounds; i++) {
                scripts.send("EVAL", "redis.call('rpush', 'order', ARGV[1])"
                        + " redis.call('publish', 'order', ARGV[1])", "0", "s" + i);
                transactions.line("MULTI").line("PUBLISH order t" + i).line("RPUSH order t" + i)
                        .line("EXEC");
                scripts.read();
                for (int queued = 0; queued < 3; queued++)
                    transactions.read();
                assertEquals(2L, ((List<?>) transactions.read()).getFirst());
            }
            for (var written : (List<?>) scripts.say("LRANGE order 0 -1")) {
                assertEquals(List.of("message", "order", written), first.read());
                assertEquals(List.of("message", "order", written), second.read());
            }
            assertEquals(2L * rounds, scripts.say("LLEN order"));
        }
    }

    @Test
    @Tag("long")
    void megabytesOfScriptsAndLibrariesOutlastFlushall_andMoveByDumpAndRestore() throws Exception {
        moveLeadershipTo(WITHOUT_PORT);
        var comment = "\n--" + "x".repeat(Limits.SCRIPTS_BYTES_MAX / 2);
        try (var first = connect(0); var second = connect(1)) {
            var shas = new ArrayList<Object>();
            for (int i = 0; i < 10; i++) {
                shas.add(first.call("SCRIPT", "LOAD", "return " + i + comment));
                assertEquals("big" + i, second.call("FUNCTION", "LOAD", "#!lua name=big" + i
                        + "\nredis.register_function('f" + i + "', function() return " + i + " end)"
                        + comment));
            }
            for (var flush : List.of("FLUSHALL", "FLUSHDB")) {
                first.say("SET flushed 1");
                assertEquals("+OK", first.say(flush));
                assertEquals(0L, second.say("DBSIZE"));
            }
            var dump = (String) first.say("FUNCTION DUMP");
            assertEquals(dump, second.say("FUNCTION DUMP"));
            assertEquals("+OK", second.say("FUNCTION DELETE big3"));
            assertEquals("-ERR Function not found", first.say("FCALL f3 0"));
            assertEquals("+OK", first.call("FUNCTION", "RESTORE", dump, "FLUSH"));
            for (int i = 0; i < shas.size(); i++) {
                assertEquals(List.of(1L), second.say("SCRIPT EXISTS " + shas.get(i)));
                assertEquals((long) i, second.say("FCALL f" + i + " 0"));
                assertEquals("+OK", first.say("FUNCTION DELETE big" + i));
            }
            assertEquals("+OK", first.say("SCRIPT FLUSH"));
        }
    }

    @Test
    @Tag("long")
    void librariesBeyondTheLimitAreRefused() throws Exception {
        moveLeadershipTo(0);
        try (var client = connect(0)) {
            var before = client.say("FUNCTION DUMP");
            Object reply;
            int count = 0;
            do {
                reply = client.call("FUNCTION", "LOAD", """
                        #!lua name=wordy%d
                        redis.register_function{function_name = 'w%1$d', callback = function() end,
                            description = ('x'):rep(4e6)}""".formatted(count++));
            } while (reply.toString().startsWith("wordy") && count < 20);
            assertTrue(reply.toString().startsWith("-ERR scripts and functions of"),
                    reply::toString);
            assertTrue(count > 4, "at least 16 MB fit");
            assertEquals("+OK", client.call("FUNCTION", "RESTORE", (String) before, "FLUSH"));
        }
    }

    @Test
    void loadedScriptsAreKnownOnEveryNode_onANewLeader_andAfterARestart() throws Exception {
        moveLeadershipTo(WITHOUT_PORT);
        String sha;
        try (var first = connect(0); var second = connect(1)) {
            // The two changes conflict, and one is made again.
            first.send("SCRIPT", "LOAD", INCR);
            assertEquals("lib", second.call("FUNCTION", "LOAD", LIBRARY));
            sha = (String) first.read();
            assertEquals(List.of(1L), second.say("SCRIPT EXISTS " + sha));
            assertEquals(1L, second.say("EVALSHA " + sha + " 1 k"));
            assertEquals(2L, second.say("WAIT 2 0"));
            assertEquals("1", first.say("FCALL get 1 k"));
            // The second node has not seen this script, but the leader has.
            var evaluated = (String) first.eval("return redis.sha1hex('return 7')");
            assertEquals(7L, first.eval("return 7"));
            assertEquals(List.of(0L), second.say("SCRIPT EXISTS " + evaluated));
            assertEquals(7L, second.say("EVALSHA " + evaluated + " 0"));
            // The new leader has not seen it, but the first node sends it along.
            moveLeadershipTo(1);
            assertEquals(7L, first.say("EVALSHA " + evaluated + " 0"));
        }
        stop();
        servers = nodes.startCluster(3, this::config);
        moveLeadershipTo(0);
        try (var first = connect(0); var second = connect(1)) {
            assertEquals(2L, second.say("EVALSHA " + sha + " 1 k"));
            assertEquals("2", second.say("FCALL_RO get 1 k"));
            var evaluated = (String) second.eval("return redis.sha1hex('return 7')");
            second.eval("return 7");
            assertEquals("+OK", first.say("SCRIPT FLUSH"));
            assertEquals(List.of(0L, 0L), second.say("SCRIPT EXISTS " + sha + " " + evaluated));
            assertEquals("-NOSCRIPT No matching script. Please use EVAL.",
                    second.say("EVALSHA " + evaluated + " 0"));
            assertEquals("2", first.say("FCALL get 1 k"));
        }
    }

    /// A subscription does not wait for a node that was silent, as on a busy machine. But those of one
    /// node arrive in their order.
    private void awaitSubscriptionsOnLeader() throws IOException {
        try (var first = connect(0); var second = connect(1); var asking = connect(0)) {
            first.say("SUBSCRIBE probe");
            second.say("SUBSCRIBE probe");
            Await.until("both subscriptions", () -> (Long) asking.call("EVAL",
                    "return redis.call('publish', 'probe', '')", "0") >= 2);
        }
    }
}
