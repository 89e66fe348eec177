package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Behaviour of Redis 7.4 and later that no differential test reaches.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class NewestRulesTest {
    private RealNode node;
    private RespClient client;

    @BeforeAll
    void start() throws Exception {
        node = new RealNode();
        client = node.connect();
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        node.close();
    }

    @Test
    void theEmptyKeyIsAKey() throws IOException {
        assertEquals("+OK", client.say("SELECT 5"));
        assertEquals(2L, client.call("RPUSH", "", "a", "b"));
        assertEquals(List.of(""), client.say("KEYS *"));
        assertEquals("+OK", client.say("SELECT 0"));
        assertEquals("+OK", client.call("SET", "", "v"));
        assertEquals(List.of("v", "null"), client.call("MGET", "", "absent"));
        assertEquals("+OK", client.call("RENAME", "", "named"));
        assertEquals(0L, client.call("EXISTS", ""));
    }

    @Test
    void aKeyIsNotReadAfterItsEnd() throws Exception {
        for (int i = 0; i < 20; i++) {
            client.say("SET brief v PX 5");
            Thread.sleep(7);
            assertEquals("null", client.say("GET brief"));
            client.say("SET brief v PX 5");
            Thread.sleep(7);
            assertEquals(0L, client.say("EVAL_RO return(redis.call('exists','brief')) 0"));
        }
    }

    @Test
    void noloopLeavesOutAllOwnChanges_andNoOthers() throws IOException {
        try (var caching = node.connect()) {
            caching.say("HELLO 3");
            caching.say("CLIENT TRACKING ON BCAST PREFIX c: NOLOOP");
            assertEquals("+OK", caching.say("SET c:text v"));
            assertEquals("null", caching.say("SET c:text v NX"));
            assertEquals(1L, caching.say("HSET c:own f v"));
            assertEquals(1L, caching.say("EVAL return(redis.call('incr','c:n')) 0"));
            for (var request : List.of("MULTI", "INCR c:n", "LPUSH c:list a"))
                caching.say(request);
            assertEquals(List.of(2L, 1L), caching.say("EXEC"));

            // The write without a change has the revision of the other client's write.
            client.send("HSET", "c:own", "g", "v");
            caching.send("HDEL", "c:own", "absent");
            assertEquals(1L, client.read());
            var both = List.of(caching.read().toString(), caching.read().toString());
            assertTrue(both.contains("0") && both.toString().contains("[c:own]"), both::toString);
            assertEquals("+PONG", caching.say("PING"));
        }
    }

    @Test
    void aRecordedMessageIsNotAddedAgain() throws IOException {
        client.say("XADD once 1-1 f v");
        assertEquals("+OK", client.say("XIDMPRECORD once producer first 1-1"));
        assertEquals("1-1", client.say("XADD once IDMP producer first * f v"));
        client.say("XADD once IDMP other first * f v");
        client.say("XADD once IDMP other second * f v");
        var info = client.say("XINFO STREAM once").toString();
        assertTrue(info.contains(
                "pids-tracked, 2, iids-tracked, 3, iids-added, 3, iids-duplicates, 1,"), info);
    }

    @Test
    void onlyAReadOfAnAbsentKeyIsAMiss() throws IOException {
        try (var listener = node.connect()) {
            client.say("CONFIG SET notify-keyspace-events Em");
            listener.say("SUBSCRIBE __keyevent@0__:keymiss");
            for (var request : List.of("MULTI", "SET found v", "GET found", "EXEC",
                    "MGET found missed"))
                client.say(request);
            assertEquals(List.of("message", "__keyevent@0__:keymiss", "missed"), listener.read());
        }
    }

    @Test
    void aWaitingConsumerClaimsAnEntryThatBecomesIdle() throws IOException {
        client.say("XGROUP CREATE jobs workers 0 MKSTREAM");
        client.say("XADD jobs 1-1 f v");
        client.say("XREADGROUP GROUP workers dead STREAMS jobs >");
        var reply = client.say("XREADGROUP GROUP workers alive BLOCK 0 CLAIM 200 STREAMS jobs >");
        assertTrue(reply.toString().matches("\\[\\[jobs, \\[\\[1-1, \\[f, v], [0-9]{3,}, 1]]]]"),
                reply::toString);
    }

    @Test
    void aBlockingReadThatIsServedCreatesItsConsumerOnEachStream() throws IOException {
        client.say("XGROUP CREATE busy g 0 MKSTREAM");
        client.say("XGROUP CREATE quiet g 0 MKSTREAM");
        client.say("XADD busy 1-1 f v");
        client.say("XREADGROUP GROUP g c BLOCK 0 STREAMS busy quiet > >");
        assertEquals(0L, client.say("XGROUP CREATECONSUMER quiet g c"));
    }

    @Test
    void aBlockingReadInATransactionCreatesItsConsumer() throws IOException {
        client.say("XGROUP CREATE empty g 0 MKSTREAM");
        client.say("MULTI");
        client.say("XREADGROUP GROUP g c BLOCK 0 STREAMS empty >");
        assertEquals(List.of("null array"), client.say("EXEC"));
        assertEquals(0L, client.say("XGROUP CREATECONSUMER empty g c"));
    }

    @Test
    void approximateTrimmingWithDelrefRemovesPartsOfNodesWithinTheLimit() throws IOException {
        for (int id = 1; id <= 250; id++)
            client.say("XADD trimmed " + id + " f v");
        assertEquals(0L, client.say("XTRIM trimmed MAXLEN ~ 1 LIMIT 50 DELREF"));
        assertEquals(100L, client.say("XTRIM trimmed MAXLEN ~ 1 LIMIT 150 DELREF"));
        assertEquals(29L, client.say("XTRIM trimmed MINID ~ 130 ACKED"));
        assertEquals(120L, client.say("XTRIM trimmed MAXLEN ~ 1 DELREF"));
    }

    @Test
    void increxRoundsAsIncrbyfloatDoes() throws IOException {
        client.say("SET large 9223372036854775808");
        assertEquals(List.of("9223372036854775810", "2"), client.say("INCREX large BYFLOAT 1.5"));
    }

    @Test
    void readingPendingEntriesEndsClaimForLaterStreams() throws IOException {
        client.say("XGROUP CREATE early g 0 MKSTREAM");
        client.say("XGROUP CREATE late g 0 MKSTREAM");
        client.say("XADD late 1-1 f v");
        assertEquals("[[early, []], [late, [[1-1, [f, v]]]]]",
                client.say("XREADGROUP GROUP g c CLAIM 0 STREAMS early late 0 >").toString());
    }

    @Test
    void increxTakesAnExpiryOnce() throws IOException {
        assertEquals("-ERR syntax error", client.say("INCREX twice PERSIST PERSIST"));
        assertEquals("-ERR syntax error", client.say("INCREX twice EX 100 EX 200"));
    }

    @Test
    void aScriptThatOnlyReadsKnowsTheNewOptions() throws IOException {
        client.say("HSET fields f v");
        assertEquals(List.of("0", List.of("f")),
                client.say("EVAL_RO return(redis.call('hscan','fields',0,'novalues')) 0"));
    }

    @Test
    void bitopCountsEachRepeatOfAKey() throws IOException {
        client.say("MSET bits:3 3 bits:5 5 bits:p pp");
        assertEquals("1", combined("AND bits:3 bits:5 bits:3"));
        assertEquals("7", combined("OR bits:3 bits:3 bits:5 bits:3"));
        assertEquals("5\0", combined("XOR bits:p bits:5 bits:5 bits:p bits:5"));
        assertEquals("\4", combined("ONE bits:3 bits:3 bits:3 bits:5"));
        assertEquals("\0", combined("DIFF bits:3 bits:3 bits:3"));
    }

    @Test
    void manyDrawsFromFewFieldsFindEachOfThem() throws IOException {
        client.say("HSET drawn a 1 b 2");
        var names = (List<?>) client.say("HRANDFIELD drawn -1000");
        assertEquals(1000, names.size());
        assertEquals(Set.of("a", "b"), Set.copyOf(names));
        assertEquals(Set.of("a", "1", "b", "2"),
                Set.copyOf((List<?>) client.say("HRANDFIELD drawn -1000 WITHVALUES")));
    }

    private String combined(String operation) throws IOException {
        client.say("BITOP " + operation.replaceFirst(" ", " bits:result "));
        return (String) client.say("GET bits:result");
    }

    /// The polygon is an L, whose corner leaves out the second place.
    @Test
    void aPolygonContainsOnlyThePlacesInside() throws IOException {
        client.say("GEOADD places 1 1 inside 3 3 corner 1 3 upper 9 9 far");
        assertEquals(List.of("inside", "upper"), ((List<?>) client
                .say("GEOSEARCH places BYPOLYGON 6 0 0 4 0 4 2 2 2 2 4 0 4")).stream().sorted()
                .toList());
    }

    /// A client touches a key in this way to abort the transactions of others.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SET touched v                 | 'APPEND touched '
            SETRANGE touched 2000000 v    | 'APPEND touched '
            SET touched v EXAT 9000000000 | EXPIREAT touched 9000000000
            SET touched v EXAT 9000000000 | GETEX touched EXAT 9000000000
            SET touched v                 | SET touched v
            SET touched v                 | SETRANGE touched 0 v
            SET touched 1                 | INCRBY touched 0
            HSET touched f v              | HSET touched f v
            HSET touched f 1              | HINCRBY touched f 0
            RPUSH touched v               | LSET touched 0 v
            RPUSH touched v               | LTRIM touched 0 -1
            RPUSH touched v               | RPOPLPUSH touched touched
            """)
    void aWriteThatLeavesItsKeyAsItWasAbortsATransaction(String creation, String write)
            throws IOException {
        client.say("DEL touched");
        for (var line : List.of(creation, "WATCH touched", write, "MULTI", "DEL touched"))
            client.say(line);
        client.say("EXEC");
        assertEquals(1L, client.say("DEL touched"));
    }

    /// A consumer reads them once after its restart, and then only new ones.
    @Test
    void aConsumerGetsAllItsPendingEntries() throws IOException {
        client.say("XGROUP CREATE backlog g 0 MKSTREAM");
        client.eval("""
                for i = 1, 300 do
                  redis.call('xadd', 'backlog', '*', 'f', string.rep('v', 10000))
                  redis.call('xreadgroup', 'group', 'g', 'c', 'streams', 'backlog', '>')
                end""");
        var streams = (List<?>) client.say("XREADGROUP GROUP g c STREAMS backlog 0");
        assertEquals(300, ((List<?>) ((List<?>) streams.getFirst()).getLast()).size());
    }
}
