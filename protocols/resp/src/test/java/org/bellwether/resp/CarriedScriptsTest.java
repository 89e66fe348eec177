package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A script that was sent with `EVAL` is replicated once it has been called often.
@Timeout(120)
class CarriedScriptsTest {
    @Test
    void busyScriptIsReplicated_andFlushedLikeAnyOther() throws Exception {
        var script = "return 1 --" + "x".repeat(100_000);
        var sha = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-1").digest(script.getBytes(UTF_8)));
        try (var node = new RealNode(); var client = node.connect()) {
            client.call("EVAL", script, "0");
            assertEquals(1L, client.call("EVALSHA", sha, "0"));
            assertFalse(node.hasReplicatedScript());

            for (int i = 0; i < 20; i++)
                assertEquals(1L, client.call("EVALSHA", sha, "0"));
            Await.eagerly("the script in the tables", node::hasReplicatedScript);
            assertEquals(1L, client.call("EVALSHA", sha, "0"));

            client.say("SCRIPT FLUSH");
            assertEquals(List.of(0L), client.call("SCRIPT", "EXISTS", sha));
        }
    }
}
