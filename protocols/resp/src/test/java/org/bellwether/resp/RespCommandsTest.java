package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.TreeSet;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.config.RespConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests error replies and the commands for strings and keys over real sockets.
@Timeout(120)
class RespCommandsTest extends CommandFixture {
    // Outcomes.

    private void expectOutcome(String reply, Outcome outcome) throws Exception {
        node.store(it -> it.outcome = outcome);
        for (var line : List.of("SET a 1", "SET a 1 NX", "SETNX a 1", "MSETNX a 1 b 2", "DEL a",
                "DEL a b", "GET a", "MGET a b", "EXISTS a", "TYPE a", "STRLEN a", "GETRANGE a 0 1",
                "REPLICAOF NO ONE", "FAILOVER")) {
            expect(reply, line);
        }
    }

    /// "Nothing happened" must only appear if that is certain.
    @Test
    void eachOutcomeHasItsError() throws Exception {
        expectOutcome("-UNKNOWN leadership was lost; it may have happened or may yet",
                new Outcome.Unknown("leadership was lost"));
        expectOutcome("-TRYAGAIN 9 writes are waiting; nothing happened",
                new Outcome.Overloaded(Busy.FULL, "9 writes are waiting"));
        expectOutcome("-LOADING the node is starting; nothing happened",
                new Outcome.Overloaded(Busy.NOT_READY, "the node is starting"));
        expectOutcome("-CLUSTERDOWN no leader; nothing happened",
                new Outcome.Overloaded(Busy.NO_LEADER, "no leader"));
        expectOutcome("-CLUSTERDOWN this node does not lead and could not pass the command on;"
                + " nothing happened", new Outcome.NotLeader(null));
        expectOutcome("-OOM the disk is full",
                new Outcome.Refused(new Refusal.StorageFull("the disk is full")));
        expectOutcome("-ERR no such voter",
                new Outcome.Refused(new Refusal.Conflict("no such voter")));
        expectOutcome("-ERR no sense", new Outcome.Refused(new Refusal.Malformed("no sense")));
    }

    /// A worker of Celery exits at an error reply, but connects again after a closed connection.
    @ParameterizedTest
    @CsvSource({"_kombu.binding.celery, true", "app:unacked_index, true",
            "celery-task-meta-1, false"})
    void connectionOfCeleryEndsInPlaceOfTheErrorOfAFailover(String key, boolean isUnknown)
            throws Exception {
        expect("+OK", "SET " + key + " 1");
        node.store(it -> it.outcome = isUnknown
                ? new Outcome.Unknown("leadership was lost")
                : new Outcome.Overloaded(Busy.NO_LEADER, "no leader"));
        client.send("PING").send("SET", "a", "1").send("ECHO", "later");
        assertEquals("+PONG", client.read());
        client.assertEnded();
    }

    @Test
    void limitErrorsNameTheLimit() throws Exception {
        assertEquals("-ERR key of 8193 bytes is over the limit of 8192",
                client.send("GET", "k".repeat(8193)).read());
        expect("-ERR string exceeds maximum allowed size (33554432 bytes)",
                "SETRANGE k 33554432 v");

        assertEquals("+PONG", client.say("PING"));
    }

    /// A single mistaken command would delete all data.
    @Test
    void flushNeedsPermission() throws Exception {
        expect("+OK", "SET a 1");
        expect("+OK", "FLUSHALL");
        expect("null", "GET a");
        try (var guarded = new RealNode(RespConfig.DEFAULT, RealNode.BOUNDS);
                var other = guarded.connect()) {
            var refusal = "-NOPERM FLUSHALL deletes the keys of all databases; nodes"
                    + " started with `bell serve --resp-flush` allow it";
            other.say("SET a 1");
            for (var line : List.of("FLUSHALL", "FLUSHALL SYNC"))
                assertEquals(refusal, other.say(line), line);
            assertEquals("-NOPERM FLUSHDB deletes the keys of the selected database;"
                    + " `bell config allow-flushdb yes` allows it for users with all keys",
                    other.say("flushdb async"));
            assertEquals("-ERR syntax error", other.say("FLUSHALL NOW"));
            other.say("MULTI");
            assertEquals(refusal, other.say("FLUSHALL"));
            assertEquals("+QUEUED", other.say("SET a 2"));
            assertEquals("-EXECABORT Transaction discarded because of previous errors.",
                    other.say("EXEC"));
            assertEquals("1", other.say("GET a"));
        }
    }

    // Values and keys.

    @Test
    void setAndItsConditions() throws Exception {
        expect("null", "GET a");
        expect("null", "SET a 1 XX");
        expect("+OK", "SET a 1 NX");
        expect("null", "set a 2 nx");
        expect("1", "GET a");
        expect("+OK", "SET a 3 xx");
        expect("3", "get a");
        expect("-ERR syntax error", "SET a 4 NX XX");
        expect("-ERR syntax error", "SET a 4 SOON");
        expect("3", "GET a");
        expect(0L, "SETNX a 5");
        expect(1L, "SETNX b 5");
    }

    @Test
    void commandsWithSeveralKeys() throws Exception {
        expect("+OK", "MSET a 1 b 2 a 3");
        expect(List.of("3", "2", "null"), "MGET a b c");
        expect("-ERR wrong number of arguments for 'mset' command", "MSET a 1 b");
        expect(0L, "MSETNX c 1 a 2");
        expect("null", "GET c");
        expect(1L, "MSETNX c 1 d 2");
        expect(3L, "EXISTS a a c x");
        expect(2L, "TOUCH a c x");
        expect(2L, "DEL a b x");
        expect(1L, "UNLINK c");
        expect(0L, "DEL c");
        expect(0L, "EXISTS a b c");
    }

    @ParameterizedTest
    @CsvSource({"0 -1, Hello", "0 0, H", "1 2, el", "-3 -1, llo", "-3 -2, ll", "-100 100, Hello",
            "3 1, ''", "-1 -3, ''", "5 9, ''", "-100 -50, H", "4 9, o"})
    void partsOfAValue(String range, String part) throws Exception {
        client.say("SET a Hello");
        expect(part, "GETRANGE a " + range);
        expect("", "GETRANGE none " + range);
        expect("-ERR value is not an integer or out of range", "GETRANGE a 0 x");
    }

    @Test
    void lengthAndType() throws Exception {
        client.say("SET a Hello");
        expect(5L, "STRLEN a");
        expect(0L, "STRLEN b");
        expect("+string", "TYPE a");
        expect("+none", "TYPE b");
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "-1, -1", "9223372036854775807, 9223372036854775807",
            "-9223372036854775808, -9223372036854775808", "10, 10"})
    void validIntegers(String text, long value) {
        assertEquals(value, Arguments.of(text).integer(0));
    }

    @ParameterizedTest
    @CsvSource({"''", "-", "+1", "01", "-0", "1.0", "' 1'", "9223372036854775808",
            "-9223372036854775809", "99999999999999999999", "1x"})
    void invalidIntegers(String text) throws Exception {
        assertEquals("-ERR value is not an integer or out of range",
                client.send("SELECT", text).read());
    }

    /// Both nodes have the same keys.
    @Test
    void scanGoesOnAtAnotherNode() throws Exception {
        try (var second = new RealNode(); var there = second.connect()) {
            for (int i = 100; i < 2_600; i++) {
                client.say("SET key" + i + " x");
                there.say("SET key" + i + " x");
            }
            var told = new TreeSet<Object>();
            var cursor = "0";
            int pages = 0;
            // Each request goes to another node than the one before.
            do {
                var page = (List<?>) (pages++ % 2 == 0 ? client : there)
                        .say("SCAN " + cursor + " MATCH key* COUNT 100");
                cursor = (String) page.getFirst();
                told.addAll((List<?>) page.getLast());
            } while (!cursor.equals("0"));
            assertEquals(2_500, told.size());
            assertEquals(26, pages);
            // Without the last key of the page, the other node begins again, so that no key is missed.
            var first = (List<?>) client.say("SCAN 0 COUNT 999");
            there.say("DEL " + ((List<?>) first.getLast()).getLast());
            var next = (List<?>) there.say("SCAN " + first.getFirst() + " COUNT 1");
            assertEquals(List.of("key100"), next.getLast());
        }
    }
}
