package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.bellwether.resp.UsersTest.ADMIN;
import static org.bellwether.resp.UsersTest.ANNE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.ScriptEdit;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts together with limits, users, transactions, channels and client-side caching.
@Timeout(120)
class ScriptsTest extends NodeFixture {
    private static final String CALL = "return redis.call(unpack(ARGV))";
    private static final String LIBRARY = """
            #!lua name=lib
            local calls = 0
            redis.register_function('count', function() calls = calls + 1 return calls end)""";

    @Override
    RealNode newNode() throws Exception {
        return RealNode.with().lowestWriteLimit().start();
    }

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
                    local function f() return 1 + f() end f()                         | nested calls
                    local function f() return 1 + f() end error(select(2, pcall(f)))  | nested calls
                    local t = {} t[1] = t return t                                    | 1000 nested tables
                    pcall(redis.call, 'get', string.rep('k', 9000))                   | 8192 bytes in 'get'
                    redis.call('setbit', 'b', 2^31, 1)                                | 33554432 bytes in 'setbit'
                    redis.call('setrange', 'b', 2^26, 1)                              | 33554432 bytes in 'setrange'
                    """)
    void scriptOverALimitIsStopped_andLeavesNothing(String script, String limit) throws Exception {
        assertStopped(node, script, "-ERR the script exceeded the limit of " + limit);
    }

    @ParameterizedTest
    @Tag("integration")
    @CsvSource(delimiter = '|', quoteCharacter = '"',
            textBlock = """
                    local s = 'x' while true do s = s .. s end                        | 125829120 bytes of memory
                    local s = string.rep('x', 21 * 2^20) return {s, s}                | 41943040 bytes of replies
                    redis.call('hset', 'h', 'f', string.rep('x', 2^25 + 1))           | 33554432 bytes in 'hset'
                    redis.pcall('set', 'v', string.rep('x', 2^25 + 1))                | 33554432 bytes in 'set'
                    redis.call('publish', 'news', string.rep('x', 33 * 2^20))         | 33562624 bytes in 'publish'
                    """)
    void scriptWithValuesOverALimitIsStopped_andLeavesNothing(String script, String limit)
            throws Exception {
        assertStopped(node, script, "-ERR the script exceeded the limit of " + limit);
    }

    @Test
    @Tag("integration")
    void scriptThatWritesTooMuchIsStopped_andLeavesNothing() throws Exception {
        var reply = assertStopped(node,
                "local s = string.rep('x', 2^20) for i = 1, 41 do redis.pcall('set', i, s) end",
                "-ERR write of").toString();
        assertTrue(reply.endsWith("bytes of changes is over the limit of 41943040"), reply);
    }

    private static RealNode impatientNode() throws Exception {
        return RealNode.with().scriptTime(Duration.ofMillis(100)).start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"while true do pcall(function() while true do end end) end",
            "while true do redis.pcall('get', 'k') end",
            "local s = string.rep('x', 2^23) while true do redis.pcall(s) end",
            "local t = {} for i = 1, 60 do t = {t, t} end return t"})
    void endlessScriptIsStopped_andLeavesNothing(String script) throws Exception {
        try (var impatient = impatientNode()) {
            assertOutOfTime(assertStopped(impatient, script, "-ERR"));
        }
    }

    private static void assertOutOfTime(Object reply) {
        assertTrue(reply.toString().matches("-ERR script of \\d+ ms is over the limit of 100"),
                reply::toString);
    }

    /// Runs a script behind a write and a message, and returns its error.
    private static Object assertStopped(RealNode on, String script, String error)
            throws IOException {
        try (var caller = on.connect(); var subscriber = on.connect()) {
            subscriber.say("SUBSCRIBE news");
            var reply = caller
                    .eval("redis.call('set', 'k', 1) redis.call('publish', 'news', 1) " + script);
            assertStartsWith(error, reply);
            assertEquals(0L, caller.say("DBSIZE"));
            assertEquals(1L, caller.say("PUBLISH news 2"));
            assertEquals(List.of("message", "news", "2"), subscriber.read());
            return reply;
        }
    }

    @Test
    @Tag("integration")
    void scriptThatReadsTooMuchFromAListIsStopped() throws Exception {
        client.call("RPUSH", "jobs", "x".repeat(1 << 20));
        assertStartsWith("-ERR the script exceeded the limit of 41943040 bytes in 'sort'",
                client.eval("""
                        redis.call('rename', 'jobs', 'l')
                        local words = {'sort', 'l', 'by', 'nosort'}
                        for i = 1, 41 do table.insert(words, 'get') table.insert(words, '#') end
                        redis.call(unpack(words))"""));
        assertEquals(1L, client.say("LLEN jobs"));
    }

    @Test
    void commandOverALimitStopsTheTransactionOfAScript() throws Exception {
        client.say("SET long 1");
        client.say("MULTI");
        client.eval("redis.call('set', 'k', 1)");
        client.say("SETBIT long 2147483648 1");
        client.say("DEL long");
        assertStartsWith("-ERR the script exceeded the limit of", client.say("EXEC"));
        assertEquals(List.of("long"), client.say("KEYS *"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'command', 'count'                               | ERR This Redis command is not allowed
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
        var writing = Objects.requireNonNull(node.storedScripts()).content();
        client.call("FUNCTION", "LOAD", "REPLACE", library.formatted("get", "'no-writes'"));

        node.hold();
        client.line("FCALL f 0").line("FCALL f 0").line("GET k").line("FCALL f 0");
        node.awaitHeld(1);
        node.write(new ScriptEdit(version() + 1, ScriptEdit.Kind.REPLACE, writing)).orThrow();
        node.letGo();
        for (var expected : List.of(1L, 2L, "2", 3L))
            assertEquals(expected, client.read());
    }

    @Test
    void loadingHasTheLimitsOfAScript() throws Exception {
        var stopped = "-ERR the script exceeded the limit of";
        var tooLong = "local x = 1\n" + "x = x + 1 ".repeat(100_000);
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
    }

    @Test
    void timeToLiveStandsStill() throws Exception {
        assertEquals(0L, client.eval("""
                redis.call('set', 'k', 1, 'px', 60000)
                local before = redis.call('pttl', 'k')
                for i = 1, 200000 do end
                return before - redis.call('pttl', 'k')"""));
    }

    @Test
    void timeToLiveIsTheOneThatTheScriptHasSet() throws Exception {
        assertEquals(60_000L, client.eval("""
                redis.call('set', 'k', 1, 'px', 60000)
                for i = 1, 200000 do end
                return redis.call('pttl', 'k')"""));
    }

    @Test
    void randomNumbersDiffer() throws Exception {
        var random = "return {math.random(2^30), math.random(2^30)}";
        var seeded = client.eval("math.randomseed(7) " + random);
        var first = client.eval(random);
        assertEquals(seeded, client.eval("math.randomseed(7) " + random));
        assertNotEquals(first, client.eval(random));
    }

    @Test
    void lineEndsInAnErrorBecomeSpaces() throws Exception {
        assertStartsWith("-a b  script: ", client.eval("error({err='a\\nb\\n'})"));
    }

    @Test
    void scriptsAndLibrariesOfValkeyUseTheNameServer() throws Exception {
        assertEquals(List.of("+OK", 1L, "valkey", "9.0.0", 0x090000L), client.call("EVAL", """
                return {server.call('set', 'k', 'v'), server == redis, server.SERVER_NAME,
                    server.VALKEY_VERSION, server.VALKEY_VERSION_NUM}""", "0"));
        assertEquals("ofValkey", client.call("FUNCTION", "LOAD", """
                #!lua name=ofValkey
                local version = server.VALKEY_VERSION
                server.register_function('read', function(keys)
                    return {server.call('get', keys[1]), version}
                end)"""));
        assertEquals(List.of("v", "9.0.0"), client.say("FCALL read 1 k"));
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
        try (var guarded = new RealNode(RespConfig.DEFAULT, RealNode.BOUNDS);
                var other = guarded.connect()) {
            assertStartsWith("-NOPERM FLUSHALL",
                    other.eval("redis.call('set', 'k', 1) redis.call('flushall')"));
            assertEquals(0L, other.say("DBSIZE"));
        }
    }

    // Pipelines and transactions.

    @Test
    void scriptsKeepTheirPlaceInAPipeline() throws Exception {
        node.hold();
        client.send("EVAL", CALL, "0", "incr", "k");
        node.awaitHeld(1);
        client.line("INCR k").send("EVAL", CALL, "0", "incr", "k")
                .send("EVAL_RO", CALL, "0", "get", "k").line("GET k")
                .send("EVAL", "#!lua flags=no-writes\n" + CALL, "0", "get", "k").line("PING");
        node.letGo();
        assertEquals(List.of(1L, 2L, 3L, "3", "3", "3", "+PONG"), client.read(7));
    }

    @ParameterizedTest
    @CsvSource({"0, 200, false", "15, 3, false", "5000, 1, false", "0, 200, true", "15, 3, true"})
    void pipelineHasFiftyMillisecondsOfScriptsInTheStore(int scriptMillis, int atOnce,
            boolean isQueued)
            throws Exception {
        node.wrapScripts(runner -> (code, draft) -> {
            // The time follows the version and the kind of the output.
            var output = ByteBuffer.wrap(runner.run(code, draft).toArray());
            return Bytes.wrap(output.putLong(2, scriptMillis * 1_000_000L).array());
        });
        assertEquals(0L, inScript(client, "exists k"));
        node.hold();
        var request = RespClient.request("EVAL", CALL, "0", "incr", "k");
        if (isQueued) request = RespClient.request("MULTI") + request + RespClient.request("EXEC");
        client.raw(request.repeat(200));
        node.awaitHeld(atOnce);
        try (var other = node.connect()) {
            other.line("INCR other");
            node.awaitHeld(atOnce + 1);
            node.letGo();
            assertEquals(1L, other.read());
        }
        for (long expected = 1; expected <= 200; expected++) {
            List<Object> replies = isQueued
                    ? List.of("+OK", "+QUEUED", List.of(expected))
                    : List.of(expected);
            for (var reply : replies)
                assertEquals(reply, client.read());
        }
    }

    private static Object execWithScript(RespClient client, String script) throws IOException {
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
            assertEquals("null array", execWithScript(client, script));
            client.say("WATCH k absent");
            inScript(other, "get k");
            assertEquals(List.of("+OK", 6L, "6"), execWithScript(client, script));
        }
    }

    @Test
    void limitStopsTheWholeTransaction() throws Exception {
        try (var impatient = impatientNode(); var caller = impatient.connect()) {
            assertOutOfTime(execWithScript(caller, "while true do end"));
            assertEquals(0L, caller.say("DBSIZE"));
        }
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
        try (var replica = RealNode.forClusterClients(); var other = replica.connect()) {
            replica.cluster(it -> it.leads = false);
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

    private long version() {
        var stored = node.storedScripts();
        return stored == null ? 0 : stored.version();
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
    @Tag("integration")
    void beyondTheLimitAScriptStaysOnThisNode_andALibraryIsRefused() throws Exception {
        var comment = "\n--" + "x".repeat(1 << 20);
        int fitting = node.store(it -> it.real.writeLimits().scriptsBytesMax()) / comment.length();
        for (int i = 0; i < fitting; i++)
            client.call("SCRIPT", "LOAD", "return " + i + comment);
        assertEquals(fitting, version());
        var sha = client.call("SCRIPT", "LOAD", "return -1" + comment);
        assertEquals(fitting, version());
        assertEquals(-1L, client.say("EVALSHA " + sha + " 0"));
        assertStartsWith("-ERR scripts and functions of",
                client.call("FUNCTION", "LOAD", LIBRARY + comment));
    }

    @Test
    void garbledScriptIsRefused() throws Exception {
        var seen = new CompletableFuture<Bytes>();
        node.wrapScripts(runner -> (code, draft) -> {
            seen.complete(code);
            return runner.run(code, draft);
        });
        inScript(client, "set k 1");
        var code = seen.join();
        int accepted = 0;
        for (int at = 0; at < code.length(); at++) {
            var changed = code.toArray();
            changed[at] ^= 0x40;
            node.write(new Command.Program(Bytes.wrap(changed)));
            var truncated = new Command.Program(Bytes.wrap(Arrays.copyOf(changed, at)));
            if (!(node.write(truncated) instanceof Outcome.Refused)) accepted++;
        }
        assertEquals(1, accepted, "only the last field, the ID of a pop, is optional");
        assertEquals("+OK", inScript(client, "set k 1"));
    }
}
