package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests behavior that depends on slow writes and on older views of the keys.
@Timeout(120)
class RealNodeTest {
    private RealNode node;
    private RespClient client;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        node = new RealNode(dir);
        client = node.connect();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.close();
    }

    /// The table lists `GETEX` as a write, but without options it reads.
    @Test
    void pipelineSeesItsOwnWrites_alsoWithGetex() throws Exception {
        for (int i = 0; i < 100; i++) {
            client.raw(RespClient.request("SET", "k", "a" + i) + RespClient.request("GETEX", "k")
                    + RespClient.request("SET", "k", "b" + i)
                    + RespClient.request("GETEX", "k", "PERSIST")
                    + RespClient.request("GETEX", "k"));
            assertEquals("+OK", client.read());
            assertEquals("a" + i, client.read());
            assertEquals("+OK", client.read());
            assertEquals("b" + i, client.read());
            assertEquals("b" + i, client.read());
        }
    }

    @Test
    void getexReportsAnInvalidTimeOnlyIfTheKeyIsAString_andChangesNothing() throws Exception {
        assertEquals("null", client.say("GETEX k EX 0"));
        assertEquals("-ERR syntax error", client.say("GETEX k EX"));
        for (var value : List.of("v", "v".repeat(2 << 20))) {
            assertEquals("+OK", client.call("SET", "k", value, "PXAT", "9000000000000"));
            assertEquals("-ERR invalid expire time in 'getex' command", client.say("GETEX k EX 0"));
            assertEquals("-ERR value is not an integer or out of range",
                    client.say("GETEX k PX soon"));
            assertEquals(9_000_000_000_000L, client.say("PEXPIRETIME k"));
        }
        assertEquals(1L, client.say("SADD set member"));
        assertEquals(client.say("GET set"), client.say("GETEX set EX 0"));
    }

    @Test
    void dateCanBeAsFarAwayAsInRedis() throws Exception {
        assertEquals("+OK", client.say("SET k v"));
        assertEquals(1L, client.say("PEXPIREAT k 9223372036854770000"));
        assertEquals(9_223_372_036_854_770_000L, client.say("PEXPIRETIME k"));
        assertEquals(9_223_372_036_854_770L, client.say("EXPIRETIME k"));
        assertEquals("+OK", client.say("SET k v PXAT " + Long.MAX_VALUE));
        assertEquals(Long.MAX_VALUE, client.say("PEXPIRETIME k"));
        assertEquals(9_223_372_036_854_776L, client.say("EXPIRETIME k"));
        assertEquals(1L, client.say("EXPIRE k 9000000000000000 LT"));
        assertTrue((long) client.say("TTL k") > 8_999_999_999_999_000L);
    }

    @Test
    void randomkeyReturnsNoDeletedKey() throws Exception {
        for (int i = 0; i < 40; i++)
            assertEquals("+OK", client.say("SET k" + i + " v"));
        for (int left = 40; left > 1; left--) {
            var drawn = (String) client.say("RANDOMKEY");
            assertEquals(1L, client.say("DEL " + drawn));
            var next = (String) client.say("RANDOMKEY");
            assertNotEquals(drawn, next);
            assertEquals(1L, client.say("EXISTS " + next), next);
        }
        for (int i = 0; i < 100; i++)
            assertEquals("+OK", client.say("SET n" + i + " v"));
        client.say("RANDOMKEY");
        for (int i = 0; i < 100; i++)
            client.say("DEL n" + i);
        for (int i = 0; i < 100; i++) {
            var last = (String) client.say("RANDOMKEY");
            assertEquals(1L, client.say("EXISTS " + last), last);
        }
    }

    @Test
    void patternWithAPrefixFindsAllMatches() throws Exception {
        var carts = new ArrayList<String>();
        for (int i = 1_000; i < 2_200; i++) {
            for (var key : List.of("car" + i, "cart:" + i, "cart;" + i))
                client.line("SET " + key + " v");
            carts.add("cart:" + i);
        }
        for (int i = 0; i < 3 * carts.size(); i++)
            assertEquals("+OK", client.read());
        assertEquals(carts, client.say("KEYS cart:*"));
        assertEquals(List.of("cart:1234"), client.say("KEYS cart:1234"));
        assertEquals(List.of(), client.say("KEYS dart:*"));
        var scanned = new ArrayList<>();
        Object cursor = "0";
        do {
            var page = (List<?>) client.say("SCAN " + cursor + " MATCH cart:* COUNT 100");
            cursor = page.getFirst();
            scanned.addAll((List<?>) page.getLast());
        } while (!cursor.equals("0"));
        assertEquals(carts, scanned);
    }

    /// The cursor stands for a key, wherever that is.
    @Test
    void scanContinuesWithAnotherPattern() throws Exception {
        for (var key : List.of("a1", "b1", "b2", "c1"))
            assertEquals("+OK", client.say("SET " + key + " v"));
        var cursor = ((List<?>) client.say("SCAN 0 MATCH b* COUNT 1")).getFirst();
        assertEquals(List.of("0", List.of()), client.say("SCAN " + cursor + " MATCH a*"));
        assertEquals(List.of("0", List.of("b2")), client.say("SCAN " + cursor + " MATCH b*"));
        assertEquals(List.of("0", List.of("c1")), client.say("SCAN " + cursor + " MATCH c*"));
        assertEquals(List.of("0", List.of("b2", "c1")), client.say("SCAN " + cursor));
    }

    @Test
    void randomkeyReturnsNothingAfterAllKeysAreDeleted() throws Exception {
        for (int i = 0; i < 200; i++)
            assertEquals("+OK", client.say("SET k" + i + " v"));
        client.say("RANDOMKEY");
        assertEquals("+OK", client.say("FLUSHALL"));
        assertEquals("null", client.say("RANDOMKEY"));
        assertEquals("+OK", client.say("SET only 1"));
        for (int i = 0; i < 10; i++)
            assertEquals("only", client.say("RANDOMKEY"));
    }
}
