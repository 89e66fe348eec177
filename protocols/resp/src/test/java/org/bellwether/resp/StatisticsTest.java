package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.bellwether.resp.statistics.CommandStatistics;
import org.bellwether.resp.statistics.CommandTime;
import org.junit.jupiter.api.Test;

/// The figures and logs that an operator asks a node for.
class StatisticsTest extends CommandFixture {
    private List<?> list(String request) throws Exception {
        return (List<?>) client.say(request);
    }

    @Test
    void callsFailuresAndRejectionsAreCounted() throws Exception {
        for (var request : List.of("SET k v", "LLEN k", "LLEN absent", "LLEN", "NOTHING"))
            client.say(request);
        var info = text("INFO everything");
        assertTrue(
                info.matches(
                        "(?s).*cmdstat_llen:calls=2,[^\\r]*rejected_calls=1,failed_calls=1\\r.*"),
                info);
        assertTrue(info.contains("errorstat_ERR:count=2\r\nerrorstat_WRONGTYPE:count=1\r\n"), info);
        assertTrue(info.contains("latency_percentiles_usec_set:p50="), info);
        var figures = (List<?>) list("LATENCY HISTOGRAM llen unknown").getLast();
        assertEquals(2L, ((List<?>) figures.getLast()).getLast());
        expect("+OK", "CONFIG RESETSTAT");
        assertFalse(text("INFO everything").contains("llen"));
    }

    @Test
    void queuedCommandsCountWhenTheyRun() throws Exception {
        for (var request : List.of("MULTI", "SET k v", "DISCARD", "MULTI", "GET k", "EXEC"))
            client.say(request);
        var info = text("INFO commandstats");
        assertTrue(info.contains("cmdstat_get:calls=1,") && !info.contains("cmdstat_set"), info);
    }

    @Test
    void percentilesAreAtMostAnEighthTooHigh() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 1_000; i++) {
            long micros = 1 + random.nextLong(1L << random.nextInt(1, 36));
            var statistics = new CommandStatistics();
            statistics.onAnswered("get", new CommandTime(micros, micros), false);
            var figures = Objects.requireNonNull(statistics.commands().get("get"));
            long shown = figures.percentileMicros(99);
            assertTrue(shown >= micros && shown <= micros + micros / 8 + 1,
                    micros + " as " + shown);
            assertEquals(Map.of(Long.highestOneBit(2 * micros - 1), 1L), figures.histogram());
        }
    }

    @Test
    void slowLogKeepsTheLatestEntriesShortAndWithoutPasswords() throws Exception {
        expect("+OK", "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 3");
        client.say("PING");
        client.say("AUTH user secret");
        client.say("SET k " + "v".repeat(130));
        client.say("SADD s" + " m".repeat(40));
        var requests = list("SLOWLOG GET -1").stream()
                .map(entry -> (List<?>) ((List<?>) entry).get(3)).toList();
        assertEquals(3, requests.size());
        assertEquals("... (11 more arguments)", requests.get(0).getLast());
        assertEquals("v".repeat(128) + "... (2 more bytes)", requests.get(1).getLast());
        assertEquals(List.of("AUTH", "(redacted)", "(redacted)"), requests.get(2));
    }

    @Test
    void missingCommandSaysWhatToUseInstead() throws Exception {
        var error = text("SAVE");
        assertTrue(
                error.startsWith("-ERR unknown command 'SAVE'") && error.contains("bell backup"),
                error);
    }
}
