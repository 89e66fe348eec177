package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Limits;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Requests above the usual limits of the parser, on a real node.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeRequestRespTest {
    private static final String JOB = "0123456".repeat(450_000);

    private RealNode node;
    private RespClient client;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        node = new RealNode(dir);
        client = node.connect();
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        node.close();
    }

    @Test
    void aPipelineStoresFindsAndPopsLargeElements() throws Exception {
        client.raw(RespClient.request("RPUSH", "jobs", JOB, "small")
                + RespClient.request("RPUSH", "jobs", JOB + "!")
                + RespClient.request("LPOS", "jobs", JOB + "!")
                + RespClient.request("LPOP", "jobs", "3"));
        assertEquals(2L, client.read());
        assertEquals(3L, client.read());
        assertEquals(2L, client.read());
        assertEquals(List.of(JOB, "small", JOB + "!"), client.read());
    }

    @Test
    void aCommandTakesMoreKeysThanTheUsualLimitForArguments() throws Exception {
        int count = Limits.RESP_ARGUMENTS_MAX + 1;
        client.say("MSET key:0 a key:7 b");
        assertEquals(2L, client.call(withKeys("EXISTS", count)));
        assertEquals("b", ((List<?>) client.call(withKeys("MGET", count))).get(7));
        assertEquals(2L, client.call(withKeys("DEL", count)));
    }

    @Test
    void writesWithVeryManyKeysKeepTheirPlaceInAPipeline() throws Exception {
        int odd = Limits.RESP_ARGUMENTS_MAX + 1;
        client.raw(RespClient.request("SELECT", "3") + RespClient.request("SET", "key:0", "old")
                + RespClient.request(withKeys("DEL", odd)) + RespClient.request("INCR", "key:0")
                + RespClient.request(withKeys("MSET", odd)) + RespClient.request("GETDEL", "key:0")
                + RespClient.request("SELECT", "0"));
        for (var reply : List.of("+OK", "+OK", 1L, 1L,
                "-ERR wrong number of arguments for 'mset' command", "1", "+OK"))
            assertEquals(reply, client.read());
    }

    @Test
    void aWriteWithVeryManyKeysWaitsForBothStepsOfAnEarlierOne() throws Exception {
        assertEquals("+OK", client.call("SET", "k", JOB));
        var delete = ("DEL" + " k".repeat(Limits.RESP_ARGUMENTS_MAX)).split(" ", -1);
        // Both writes arrive during the BLPOP.
        client.raw(RespClient.request("BLPOP", "absent", "0.5") + RespClient.request("GETDEL", "k")
                + RespClient.request(delete));
        client.read();
        assertEquals(JOB, client.read());
        assertEquals(0L, client.read());
    }

    private static String[] withKeys(String command, int count) {
        return Stream
                .concat(Stream.of(command), IntStream.range(0, count).mapToObj(i -> "key:" + i))
                .toArray(String[]::new);
    }

    /// The `GET` needs the memory that the transaction has reserved.
    @Test
    void aLargeTransactionRuns_andReleasesItsMemory() throws Exception {
        client.raw(RespClient.request("MULTI") + RespClient.request("SET", "page", JOB)
                + RespClient.request("HSET", "result", "data", JOB) + RespClient.request("EXEC")
                + RespClient.request("GET", "page"));
        assertEquals("+OK", client.read());
        assertEquals("+QUEUED", client.read());
        assertEquals("+QUEUED", client.read());
        assertEquals(List.of("+OK", 1L), client.read());
        assertEquals(JOB, client.read());
    }

    @Test
    void aCommandWithoutKeysKeepsTheUsualLimits() throws Exception {
        assertEquals("-ERR argument of 3150000 bytes is over the limit of 2097152",
                client.call("CONFIG", "GET", JOB));
    }

    @Test
    void aLimitInThePlanOfOneCommandRefusesTheTransaction() throws Exception {
        long before = node.refusedWrites();
        client.say("MULTI");
        client.say("SET done yes");
        client.say("SETRANGE far " + Limits.STRING_BYTES_MAX + " x");
        assertEquals("-EXECABORT", client.say("EXEC").toString().split(" ", 2)[0]);
        assertEquals(0L, client.say("EXISTS done"));
        assertEquals(before + 1, node.refusedWrites());
    }

    @Test
    void eachRefusedWriteIsCountedOnce_butNoReadAndNoOtherError() throws Exception {
        long before = node.refusedWrites();
        var longKey = "k".repeat(Limits.DEFAULT.keyBytesMax() + 1);
        client.call("GET", longKey);
        client.say("LPUSH");
        client.say("EVAL return(nil)() 0");
        assertEquals(before, node.refusedWrites());

        client.call("LPUSH", longKey, "by the checks");
        client.call("SET", JOB, "by the parser");
        client.call("EVAL", "local t = {} for i = 1, 1e4 do t = {t} end return t", "0");
        client.say("MULTI");
        client.call("SET", JOB, "first");
        client.call("SET", JOB, "second");
        client.say("EXEC");
        assertEquals(before + 4, node.refusedWrites());
    }
}
