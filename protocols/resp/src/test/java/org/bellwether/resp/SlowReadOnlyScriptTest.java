package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A read-only script that is too slow for the event loop runs on a view.
@Timeout(120)
class SlowReadOnlyScriptTest extends NodeFixture {
    /// Runs until a client is blocked, which no view hides.
    private static final String UNTIL_BLOCKED = "local keys = redis.call('KEYS', '*')"
            + " while not redis.call('INFO', 'clients'):find('blocked_clients:1') do end"
            + " return {#keys, #redis.call('KEYS', '*'), redis.call('GET', 'k')}";

    private void awaitScript() throws IOException {
        try (var monitor = node.connect()) {
            monitor.say("MONITOR");
            // A command shows after the listing, which only a view can do.
            while (!monitor.read().toString().contains("INFO"))
                Thread.onSpinWait();
        }
    }

    @Test
    void writesGoOn_andTheScriptSeesOneMoment() throws Exception {
        client.say("SET k old");
        try (var reporter = node.connect(); var worker = node.connect()) {
            reporter.send("EVAL_RO", UNTIL_BLOCKED, "0");
            awaitScript();

            assertEquals(List.of("+OK", "+OK"), client.sayAll("SET k new; SET other v"));
            worker.line("BLPOP jobs 0");

            assertEquals(List.of(1L, 1L, "old"), reporter.read());
        }
    }

    @Test
    void itEndsWithItsConnection() throws Exception {
        try (var reporter = node.connect()) {
            var id = reporter.say("CLIENT ID");
            reporter.send("EVAL_RO", UNTIL_BLOCKED, "0");
            awaitScript();

            assertEquals(1L, client.say("CLIENT KILL ID " + id));

            assertEquals(List.of(), client.call("EVAL_RO", "return redis.call('KEYS', '*')", "0"));
        }
    }

    @Test
    void scriptKillStopsIt() throws Exception {
        try (var reporter = node.connect()) {
            reporter.send("EVAL_RO", UNTIL_BLOCKED, "0");
            awaitScript();

            assertEquals("+OK", client.say("SCRIPT KILL"));

            assertTrue(reporter.read().toString().startsWith("-ERR Script killed"));
            assertEquals(List.of(),
                    reporter.call("EVAL_RO", "return redis.call('KEYS', '*')", "0"));
        }
    }
}
