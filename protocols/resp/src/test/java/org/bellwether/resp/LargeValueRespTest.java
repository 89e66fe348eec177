package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Values above 1 MiB on a real node.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeValueRespTest {
    private static final String VALUE = "0123456".repeat(310_000);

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
    void laterWritesOfAPipelineWaitForALargeValue() throws Exception {
        client.raw(RespClient.request("SETEX", "k", "100", VALUE)
                + RespClient.request("APPEND", "k", "!") + RespClient.request("GET", "k")
                + RespClient.request("MGET", "none", "k") + RespClient.request("PERSIST", "k"));
        assertEquals("+OK", client.read());
        assertEquals(VALUE.length() + 1L, client.read());
        assertEquals(VALUE + "!", client.read());
        assertEquals(Arrays.asList("null", VALUE + "!"), client.read());
        assertEquals(1L, client.read());
    }

    @Test
    void writesAndTransactionsReturnALargeValue() throws Exception {
        assertEquals("+OK", client.call("SET", "g", VALUE));
        assertEquals(VALUE, client.say("SET g other NX GET"));
        client.say("MULTI");
        client.say("GET g");
        client.say("STRLEN g");
        assertEquals(List.of(VALUE, (long) VALUE.length()), client.say("EXEC"));
        assertEquals(VALUE, client.say("GETDEL g"));
        assertEquals(0L, client.say("EXISTS g"));
    }

    /// The second step of `GETDEL` must come before the `SET`.
    @Test
    void laterWritesWaitForAWriteThatReturnsALargeValue() throws Exception {
        assertEquals(2_000_001L, client.say("SETRANGE p 2000000 x"));
        client.raw(RespClient.request("GETDEL", "p") + RespClient.request("SET", "p", "new"));
        assertEquals("\0".repeat(2_000_000) + "x", client.read());
        assertEquals("+OK", client.read());
        assertEquals("new", client.say("GET p"));
    }
}
