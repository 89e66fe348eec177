package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `KEYS`, `SCAN` and `RANDOMKEY` inside `MULTI`, in which redis-py sends every pipeline.
@Timeout(120)
class TransactionScansTest {
    private RealNode node;
    private RespClient client;

    @BeforeEach
    void start() throws Exception {
        node = new RealNode();
        client = node.connect();
        assertEquals("+OK", client.say("MSET a 1 b 2 c 3"));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.close();
    }

    private Object exec(String... lines) throws IOException {
        client.say("MULTI");
        for (var line : lines)
            assertEquals("+QUEUED", client.say(line), line);
        return client.say("EXEC");
    }

    @Test
    void scansSeeTheEarlierCommandsOfTheirTransaction() throws IOException {
        assertEquals("[1, [a, c], +OK, [], +OK, [0, [d]], d]", exec("DEL b", "KEYS *", "SELECT 1",
                "KEYS *", "SET d 4", "SCAN 0", "RANDOMKEY").toString());
    }

    @Test
    void invalidScanFailsAlone() throws IOException {
        assertEquals(List.of("-ERR invalid cursor", 2L), exec("SCAN x", "INCR a"));
    }

    @Test
    void cursorFromOutsideContinuesInside() throws IOException {
        var cursor = ((List<?>) client.say("SCAN 0 COUNT 1")).getFirst();
        assertEquals("[[0, [b, c]]]", exec("SCAN " + cursor).toString());
    }
}
