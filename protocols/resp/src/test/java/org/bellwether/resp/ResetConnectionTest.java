package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// As in Redis, a client may send its writes and leave.
@Timeout(120)
class ResetConnectionTest extends NodeFixture {
    @Test
    void aWriteBehindAMessageRuns() throws Exception {
        try (var busy = new RespClient(node.address); var leaving = new RespClient(node.address)) {
            leaving.say("CLIENT SETNAME leaving");
            busy.send("EVAL", "while true do end", "0");
            for (var line : List.of("SET a1 1", "PUBLISH news m", "SET a2 1")) {
                letRequestsArrive();
                leaving.send(line.split(" "));
            }
            letRequestsArrive();
            leaving.reset();
            Await.eagerly("the close", () -> !say("CLIENT LIST").contains("name=leaving"));
            Await.eagerly("the end of the script", () -> say("SCRIPT KILL").equals("+OK"));
            busy.read();
        }
        assertEquals("+OK", client.say("SET later 1"));
        assertEquals(2L, client.say("EXISTS a1 a2"));
    }

    private void letRequestsArrive() {
        for (int i = 0; i < 20; i++)
            say("PING");
    }

    private String say(String line) {
        try {
            return String.valueOf(client.say(line));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
