package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.bellwether.resp.UsersTest.ADMIN;
import static org.bellwether.resp.UsersTest.ANNE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Scripts together with limits, users, transactions, channels and client-side caching.
@Timeout(120)
class ScriptsTest extends FakeNodeFixture {
    private static final String CALL = "return redis.call(unpack(ARGV))";
    private static final String LIBRARY = """
            #!lua name=lib
            local calls = 0
            redis.register_function('count', function() calls = calls + 1 return calls end)""";

    private static void assertStartsWith(String start, Object reply) {
        assertTrue(reply.toString().startsWith(start), reply::toString);
    }

    /// BullMQ adds the jobs of a flow this way.
    @Test
    void transactionCarriesTheTextOfARepeatedScriptOnce() throws Exception {
        var script = "return 1 --" + "x".repeat(100_000);
        var sha = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-1").digest(script.getBytes(UTF_8)));
        var reply = client.call("EVAL", script, "0");
        client.say("MULTI");
        for (int i = 0; i < 50; i++)
            client.call("EVALSHA", sha, "0");
        assertEquals(Collections.nCopies(50, reply), client.say("EXEC"));
    }

    /// Runs one command inside a script.
    private static Object inScript(RespClient from, String command) throws IOException {
        var words = new ArrayList<>(List.of("EVAL", CALL, "0"));
        words.addAll(List.of(command.split(" ", -1)));
        return from.call(words.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"',
            textBlock = """
                    while true do pcall(function() while true do end end) end         | 2000000 steps
                    while true do redis.pcall('get', 'k') end                         | 2000000 steps
                    local s = string.rep('x', 2^23) while true do redis.pcall(s) end  | 2000000 steps
                    local s = 'x' while true do s = s .. s end                        | 16777216 bytes of memory
                    local function f() return 1 + f() end f()                         | nested calls
                    local function f() return 1 + f() end error(select(2, pcall(f)))  | nested calls
                    local t = {} t[1] = t return t                                    | 1000 nested tables
                    local s = string.rep('x', 2^20) return {s, s, s, s, s}            | 4194304 bytes of replies
                    local t = {} for i = 1, 60 do t = {t, t} end return t             | 2000000 steps
                    for i = 1, 3 do redis.pcall('set', i, string.rep('x', 2^20)) end  | 2097152 bytes in its writes
                    redis.call('hset', 'h', 'f', string.rep('x', 2^20 + 1))           | 1048576 bytes in 'hset'
                    redis.pcall('set', 'v', string.rep('x', 2^20 + 1))                | 1048576 bytes in 'set'
                    pcall(redis.call, 'get', string.rep('k', 9000))                   | 8192 bytes in 'get'
                    redis.call('setbit', 'b', 2^31, 1)                                | 33554432 bytes in 'setbit'
                    redis.call('setrange', 'b', 2^26, 1)                              | 33554432 bytes in 'setrange'
                    redis.call('setbit', 'b', 2^24, 1) redis.call('get', 'b')         | 1048576 bytes in 'get'
                    redis.call('publish', 'news', string.rep('x', 2^21))              | 1056768 bytes in 'publish'
                    """)
    void scriptOverALimitIsStopped_andLeavesNothing(String script, String limit) throws Exception {
        try (var subscriber = node.connect()) {
            subscriber.say("SUBSCRIBE news");
            assertStartsWith("-ERR the script exceeded the limit of " + limit, client
                    .eval("redis.call('set', 'k', 1) redis.call('publish', 'news', 1) " + script));
            assertEquals(0L, client.say("DBSIZE"));
            assertEquals(1L, inScript(client, "publish news 2"));
            assertEquals(List.of("message", "news", "2"), subscriber.read());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"',
            textBlock = """
                    redis.call('lrange', 'l', 0, -1)           | 4194304 bytes in 'lrange'
                    while redis.call('lpop', 'l') do end       | 4194304 bytes in the replies to its commands
                    """)
    void scriptThatTakesTooMuchFromAListIsStopped(String script, String limit) throws Exception {
        for (int i = 0; i < 10; i++)
            client.call("RPUSH", "jobs", "x".repeat(600_000));
        assertStartsWith("-ERR the script exceeded the limit of " + limit,
                client.eval("redis.call('rename', 'jobs', 'l') " + script));
        assertEquals(10L, client.say("LLEN jobs"));
    }

    @Test
    void commandOverALimitStopsTheTransactionOfAScript() throws Exception {
        client.say("SETBIT long 20000000 1");
        client.say("MULTI");
        client.eval("redis.call('set', 'k', 1)");
        client.say("GET long");
        client.say("DEL long");
        assertStartsWith("-ERR the script exceeded the limit of", client.say("EXEC"));
        assertEquals(List.of("long"), client.say("KEYS *"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'keys', '*'                                      | ERR This Redis command is not allowed
            'command', 'count'                               | ERR This Redis command is not allowed
            'set', '', 1                                     | ERR the key is empty
            'lolwut'                                         | ERR Unknown Redis command
            'hscan', 'h', 0, 'match', string.rep('?', 2000)  | ERR the pattern is too long
            """)
    void errorThatRedisLacksDropsTheWrites_unlessTheScriptHandlesIt(String command, String error)
            throws Exception {
        var write = "redis.call('hincrby', 'h', 'f', 1) ";
        var reply = client.eval(write + "redis.call(" + command + ")").toString();
        assertStartsWith("-" + error, reply);
        assertTrue(reply.endsWith("; nothing was changed"), reply);
        assertEquals(0L, client.say("DBSIZE"));

        for (var passedOn : List.of("return redis.pcall(%s)",
                "error(select(2, pcall(redis.call, %s)))")) {
            reply = client.eval(write + passedOn.formatted(command)).toString();
            assertTrue(reply.contains(error) && reply.endsWith("; nothing was changed"), reply);
        }
        assertEquals(0L, client.say("DBSIZE"));

        assertEquals(1L, client.eval(write + "redis.pcall(" + command + ") return 1"));
        assertStartsWith("-ERR own",
                client.eval(write + "pcall(redis.call, " + command + ") error('own', 0)"));
        assertEquals("2", client.say("HGET h f"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"',
            textBlock = """
                    error('undo stack overflow', 0)                                  | ERR undo stack overflow
                    local function f() return 1 + f() end pcall(f) error('own', 0)   | ERR own
                    redis.call('lpush', 'k', 1)                                      | WRONGTYPE
                    redis.call('incrby', 'k', 'x')                                   | ERR value is not an integer
                    redis.call('lset', 'absent', 0, 1)                               | ERR no such key
                    """)
    void errorThatRedisHasKeepsItsTextAndTheEarlierWrites(String script, String error)
            throws Exception {
        assertStartsWith("-" + error, client.eval("redis.call('set', 'k', 1) " + script));
        assertEquals("1", client.say("GET k"));
    }

    @Test
    void missingPartOfLuaDropsTheWrites() throws Exception {
        assertStartsWith("-ERR user_script:1: coroutine.wrap is not supported; nothing was changed",
                client.eval("redis.call('set', 'k', 1) coroutine.wrap(type)"));
        assertEquals(0L, client.say("DBSIZE"));
    }

    @Test
    void functionThatIsReplacedWhileItsReadsWaitRunsAsWrites_inTheOrderOfThePipeline()
            throws Exception {
        var library = "#!lua name=lib\nredis.register_function{function_name = 'f', callback ="
                + " function() return redis.call('%s', 'k') end, flags = {%s}}";
        client.call("FUNCTION", "LOAD", library.formatted("incr", ""));
        var writing = node.store(FakeStore::scripts).content();
        client.call("FUNCTION", "LOAD", "REPLACE", library.formatted("get", "'no-writes'"));

        node.hold();
        client.line("FCALL f 0").line("FCALL f 0").line("GET k").line("FCALL f 0");
        node.awaitHeld(1);
        node.store(store -> {
            store.holds = false;
            store.write(new Command.SetScripts(store.scripts().next(writing)), FakeNode.HANG,
                    _ -> {});
            return store;
        });
        node.letGo();
        for (var expected : List.of(1L, 2L, "2", 3L))
            assertEquals(expected, client.read());
    }

    @Test
    void compilingAndLoadingHaveTheLimitsOfAScript() throws Exception {
        var stopped = "-ERR the script exceeded the limit of";
        var tooLong = "local x = 1\n" + "x = x + 1 ".repeat(100_000);
        assertStartsWith(stopped, client.eval(tooLong));
        assertStartsWith(stopped, client.call("SCRIPT", "LOAD", tooLong));
        assertStartsWith(stopped,
                client.call("FUNCTION", "LOAD", "#!lua name=l\nwhile true do end"));
    }

    @Test
    void errorKeepsEarlierWritesAndMessages() throws Exception {
        try (var subscriber = node.connect()) {
            subscriber.say("SUBSCRIBE news");
            assertStartsWith("-ERR unknown error script: ", client
                    .eval("redis.call('set', 'k', 1) redis.call('publish', 'news', 1) error({})"));
            assertEquals("1", client.say("GET k"));
            assertEquals(List.of("message", "news", "1"), subscriber.read());
        }
    }

    @Test
    void everyCommandRunsInAScript_orIsRefused() throws Exception {
        for (var requests : CommandPermissionsTest.REQUESTS.values()) {
            for (var request : CommandPermissionsTest.split(requests)) {
                var reply = inScript(client, request).toString();
                assertFalse(reply.contains("the script has failed"), request + ": " + reply);
            }
        }
        for (var listing : List.of("keys *", "scan 0", "randomkey"))
            assertTrue(inScript(client, listing).toString().contains("cannot list keys"), listing);
    }

    @Test
    void timeToLiveStandsStill_andRandomNumbersDiffer() throws Exception {
        assertEquals(5_000L,
                client.eval(
                        "redis.call('set', 'k', 1, 'px', 5000) return redis.call('pttl', 'k')"));
        var random = "return {math.random(2^30), math.random(2^30)}";
        var seeded = client.eval("math.randomseed(7) " + random);
        var first = client.eval(random);
        assertEquals(seeded, client.eval("math.randomseed(7) " + random));
        assertNotEquals(first, client.eval(random));
    }

    @Test
    void libraryKeepsNoStateBetweenCalls() throws Exception {
        assertEquals("lib", client.call("FUNCTION", "LOAD", LIBRARY));
        assertEquals(1L, client.say("FCALL count 0"));
        assertEquals(1L, client.say("FCALL count 0"));
        assertTrue(client.say("INFO memory").toString().contains("number_of_functions:1\r\n"));
    }

    @Test
    void flushNeedsTheSettingOfTheClientsPort() throws Exception {
        assertEquals("+OK", inScript(client, "flushall"));
        try (var guarded = new FakeNode(RespConfig.DEFAULT, FakeNode.BOUNDS);
                var other = guarded.connect()) {
            assertStartsWith("-NOPERM FLUSHALL",
                    other.eval("redis.call('set', 'k', 1) redis.call('flushall')"));
            assertEquals(0L, other.say("DBSIZE"));
        }
    }

    // Pipelines and transactions.

    @Test
    void withoutSequencesScriptsRunTogetherWithWrites_orAloneIfTheyCannotWrite() throws Exception {
        node.hold();
        client.send("EVAL", CALL, "0", "incr", "k").line("INCR k")
                .send("EVAL", CALL, "0", "incr", "k")
                .send("EVAL_RO", CALL, "0", "get", "k").line("GET k")
                .send("EVAL", "#!lua flags=no-writes\n" + CALL, "0", "get", "k").line("PING");
        node.awaitHeld(3);
        node.store(store -> {
            store.letGo();
            store.holds = true;
            return store;
        });
        for (long expected = 1; expected <= 3; expected++)
            assertEquals(expected, client.read());
        node.awaitHeld(1);
        node.letGo();
        for (var expected : List.of("3", "3", "3", "+PONG"))
            assertEquals(expected, client.read());
    }

    @ParameterizedTest
    @CsvSource({"0, 200, false", "15, 3, false", "5000, 1, false", "0, 200, true", "15, 3, true"})
    void pipelineHasFiftyMillisecondsOfScriptsInTheStore(int scriptMillis, int atOnce,
            boolean isQueued)
            throws Exception {
        node.store(store -> {
            store.claimsVersion5 = true;
            var runner = store.programs;
            store.programs = (code, draft) -> {
                // The time follows the version and the kind of the output.
                var output = ByteBuffer.wrap(runner.run(code, draft).toArray());
                return Bytes.wrap(output.putLong(2, scriptMillis * 1_000_000L).array());
            };
            return store;
        });
        assertEquals(0L, inScript(client, "exists k"));
        node.hold();
        var request = RespClient.request("EVAL", CALL, "0", "incr", "k");
        if (isQueued) request = RespClient.request("MULTI") + request + RespClient.request("EXEC");
        client.raw(request.repeat(200));
        node.awaitHeld(atOnce);
        try (var other = node.connect()) {
            other.line("GET k");
            node.awaitHeld(atOnce + 1);
            node.letGo();
            assertEquals(Integer.toString(atOnce), other.read());
        }
        for (long expected = 1; expected <= 200; expected++) {
            List<Object> replies = isQueued
                    ? List.of("+OK", "+QUEUED", List.of(expected))
                    : List.of(expected);
            for (var reply : replies)
                assertEquals(reply, client.read());
        }
    }

    private Object execWithScript(String script) throws IOException {
        client.say("MULTI");
        client.say("SET before 1");
        assertEquals("+QUEUED", client.eval(script));
        client.say("GET k");
        return client.say("EXEC");
    }

    @Test
    void transactionWithAScriptRunsOnlyIfNoWatchedKeyHasChanged() throws Exception {
        var script = "return redis.call('incrby', 'k', redis.call('get', 'before'))";
        try (var other = node.connect()) {
            client.say("WATCH k");
            inScript(other, "set k 5");
            assertEquals("null array", execWithScript(script));
            client.say("WATCH k absent");
            inScript(other, "get k");
            assertEquals(List.of("+OK", 6L, "6"), execWithScript(script));
        }
    }

    @Test
    void limitStopsTheWholeTransaction() throws Exception {
        assertStartsWith("-ERR the script exceeded", execWithScript("while true do end"));
        assertEquals(0L, client.say("DBSIZE"));
    }

    @Test
    void transactionLoadsALimitedSizeOfScripts() throws Exception {
        var script = "--" + "x".repeat(200_000);
        client.say("MULTI");
        client.call("SCRIPT", "LOAD", script);
        client.call("SCRIPT", "LOAD", script);
        var replies = (List<?>) client.say("EXEC");
        assertEquals("null", client.say("EVALSHA " + replies.getFirst() + " 0"));
        assertStartsWith("-ERR a transaction loads at most", replies.getLast());
        assertEquals(1, version());
    }

    // Channels and tracking.

    @Test
    void messageIsPublishedAfterTheCommit_alsoIfTheClientIsGone() throws Exception {
        try (var subscriber = node.connect(); var leaving = node.connect()) {
            subscriber.say("SUBSCRIBE news");
            node.hold();
            int port = leaving.port();
            leaving.line("SET k 1").send("EVAL", CALL, "0", "publish", "news", "late");
            node.awaitHeld(2);
            leaving.reset();
            Await.eagerly("the end of the connection", () -> !node.isConnected(port));
            client.say("PUBLISH news early");
            node.letGo();
            assertEquals(List.of("message", "news", "early"), subscriber.read());
            assertEquals(List.of("message", "news", "late"), subscriber.read());
        }
    }

    @Test
    void writesOfAScriptCauseKeyspaceEvents() throws Exception {
        client.say("CONFIG SET notify-keyspace-events KA");
        try (var subscriber = node.connect()) {
            subscriber.say("SUBSCRIBE __keyspace@0__:k");
            client.eval("redis.call('set','k',1) redis.call('incr','k') redis.call('del','k')");
            for (var event : List.of("set", "incrby", "del"))
                assertEquals(List.of("message", "__keyspace@0__:k", event), subscriber.read());
        }
    }

    @Test
    void keysThatAScriptReadsAreTracked() throws Exception {
        var invalidation = List.of("push", "invalidate", List.of("k"));
        client.say("HELLO 3");
        client.say("CLIENT TRACKING on");
        try (var other = node.connect()) {
            for (var command : List.of("EVAL", "EVAL_RO")) {
                client.call(command, CALL, "0", "get", "k");
                assertEquals("+PONG", client.say("PING"));
                inScript(other, "incr k");
                assertEquals(invalidation, client.read());
            }
        }
        assertEquals("2",
                client.eval("local v = redis.call('get','k') redis.call('del','k') return v"));
        assertEquals(invalidation, client.read());
    }

    @Test
    void replicaRedirectsClusterClientsByTheFirstKey() throws Exception {
        try (var replica = FakeNode.forClusterClients(); var other = replica.connect()) {
            replica.store(store -> store.leads = false);
            var moved = other.say("SET k 1");
            assertStartsWith("-MOVED", moved);
            assertEquals(moved, other.say("EVAL return(1) 1 k"));
            assertEquals(moved, other.say("EVAL_RO return(1) 1 k"));
            assertEquals(1L, other.say("EVAL return(1) 0 k"));
            other.say("READONLY");
            assertEquals(1L, other.say("EVAL_RO return(1) 1 k"));
            assertEquals(moved, other.say("EVAL return(1) 1 k"));
            assertStartsWith("-ERR Can not run script on cluster",
                    other.eval("#!lua flags=no-cluster\n"));
        }
    }

    // Users.

    @Test
    void eachCallNeedsThePermissionsOfTheUser() throws Exception {
        node.set(UsersTest.with(ADMIN, ANNE));
        var denied = "-ERR The user executing the script can't ";
        try (var anne = UsersTest.connect(node, "anne");
                var admin = UsersTest.connect(node, "admin")) {
            assertEquals(1L, inScript(anne, "incr app:n"));
            for (var command : List.of("get k", "set k 1", "rename app:n k", "dbsize", "flushall"))
                assertStartsWith(denied + "access at least one", inScript(anne, command));
            assertStartsWith(denied + "publish", inScript(anne, "publish other 1"));
            assertEquals(UsersTest.NO_KEY, anne.say("EVAL return(1) 1 k"));
            assertEquals(List.of(1L, "null"), anne.eval(
                    "return {redis.acl_check_cmd('get','app:n'), redis.acl_check_cmd('get','k')}"));
            admin.say("ACL SETUSER anne -@write");
            assertStartsWith(denied + "run this command", inScript(anne, "incr app:n"));
            admin.say("ACL SETUSER anne -@scripting");
            assertStartsWith("-NOPERM", inScript(anne, "get app:n"));
            admin.say("ACL SETUSER anne +@scripting");
            assertEquals("1", inScript(anne, "get app:n"));
        }
    }

    @Test
    void rightsCountAsTheyAreWhenTheScriptRuns() throws Exception {
        node.set(UsersTest.with(ADMIN, ANNE));
        try (var anne = UsersTest.connect(node, "anne")) {
            node.hold();
            anne.send("EVAL", CALL, "0", "incr", "app:n");
            node.awaitHeld(1);
            node.store(store -> store.holds = false);
            node.set(UsersTest.with(ADMIN));
            node.letGo();
            assertStartsWith("-ERR The user executing the script can't access", anne.read());
        }
    }

    @Test
    void onlyAnAdministratorReplacesALibrary() throws Exception {
        node.set(UsersTest.with(ADMIN, ANNE));
        try (var anne = UsersTest.connect(node, "anne");
                var admin = UsersTest.connect(node, "admin")) {
            assertEquals("lib", anne.call("FUNCTION", "LOAD", "REPLACE", LIBRARY));
            assertEquals("lib", anne.call("FUNCTION", "LOAD", "REPLACE", LIBRARY));
            assertStartsWith("-NOPERM", anne.call("FUNCTION", "LOAD", "REPLACE", LIBRARY + " "));
            assertEquals("lib", admin.call("FUNCTION", "LOAD", "REPLACE", LIBRARY + " "));
        }
    }

    // Loaded scripts.

    private long version() throws Exception {
        return node.store(store -> store.scripts().version());
    }

    @Test
    void loadsThatWaitAreOneChange_andAKnownScriptIsNone() throws Exception {
        var clients = new ArrayList<RespClient>();
        node.hold();
        for (int i = 0; i < 4; i++) {
            var loading = node.connect();
            clients.add(loading);
            loading.send("SCRIPT", "LOAD", "return " + i);
        }
        while (client.say("CLIENT LIST").toString().split("cmd=script\\|load", -1).length <= 4)
            Thread.onSpinWait();
        node.letGo();
        for (var loading : clients) {
            assertEquals(Long.valueOf(clients.indexOf(loading)),
                    client.say("EVALSHA " + loading.read() + " 0"));
            loading.close();
        }
        assertEquals(2, version());
        client.call("SCRIPT", "LOAD", "return 3");
        assertEquals(2, version());
    }

    @Test
    void beyondTheLimitAScriptStaysOnThisNode_andALibraryIsRefused() throws Exception {
        var comment = "\n--" + "x".repeat(Limits.SCRIPTS_BYTES_MAX / 3);
        client.call("SCRIPT", "LOAD", "return 1" + comment);
        client.call("SCRIPT", "LOAD", "return 2" + comment);
        var sha = client.call("SCRIPT", "LOAD", "return 3" + comment);
        assertEquals(2, version());
        assertEquals(3L, client.say("EVALSHA " + sha + " 0"));
        assertStartsWith("-ERR scripts and functions of",
                client.call("FUNCTION", "LOAD", LIBRARY + comment));
    }

    @Test
    void underOlderRulesAScriptStaysOnThisNode_andALibraryIsRefused() throws Exception {
        node.store(store -> store.refusesScripts = true);
        assertEquals(1L,
                client.say("EVALSHA_RO " + client.call("SCRIPT", "LOAD", "return 1") + " 0"));
        assertStartsWith("-ERR this needs cluster version",
                client.call("FUNCTION", "LOAD", LIBRARY));
        assertEquals(0, version());
    }

    @Test
    void garbledScriptIsRefused() throws Exception {
        var seen = new CompletableFuture<Bytes>();
        node.store(store -> {
            var runner = store.programs;
            store.programs = (code, draft) -> {
                seen.complete(code);
                return runner.run(code, draft);
            };
            return store;
        });
        inScript(client, "set k 1");
        var code = seen.join();
        var outcomes = new ArrayList<Outcome>();
        node.store(store -> {
            for (int at = 0; at < code.length(); at++) {
                var changed = code.toArray();
                changed[at] ^= 0x40;
                for (var garbled : List.of(changed, Arrays.copyOf(changed, at)))
                    store.write(new Command.Program(Bytes.wrap(garbled)), FakeNode.HANG,
                            outcomes::add);
            }
            return store;
        });
        for (int truncated = 1; truncated < outcomes.size(); truncated += 2)
            assertInstanceOf(Outcome.Refused.class, outcomes.get(truncated));
        assertEquals("+OK", inScript(client, "set k 1"));
    }
}
