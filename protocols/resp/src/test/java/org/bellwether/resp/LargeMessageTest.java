package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LargeMessageTest {
    @Test
    void aMessageAboveTheSizeOfAnEntryArrivesFromACommand_aTransaction_andAScript(@TempDir Path dir)
            throws Exception {
        var result = "r".repeat(9 << 20);
        var message = List.of("message", "done", result);
        try (var node = new RealNode(dir);
                var worker = node.connect();
                var listener = node.connect()) {
            worker.say("SET k v");
            listener.say("SUBSCRIBE done");

            assertEquals("1", String.valueOf(worker.call("PUBLISH", "done", result)));
            assertTrue(message.equals(listener.read()));

            worker.say("MULTI");
            worker.call("SETEX", "k", "600", result);
            worker.call("PUBLISH", "done", result);
            assertEquals("[+OK, 1]", String.valueOf(worker.say("EXEC")));
            assertTrue(message.equals(listener.read()));

            assertEquals("1", String.valueOf(worker.call("EVAL",
                    "return redis.call('PUBLISH', 'done', redis.call('GET', 'k'))", "0")));
            assertTrue(message.equals(listener.read()));
        }
    }
}
