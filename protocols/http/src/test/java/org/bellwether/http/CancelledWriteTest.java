package org.bellwether.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CancelledWriteTest {
    @Test
    void aWaitingWriteIsDroppedWhenItsClientGivesUp(@TempDir Path dir) throws Exception {
        var isCongested = new AtomicBoolean();
        var tables = new ForwardingStorage(new MemoryStorage()) {
            @Override
            public boolean isCongested() {
                return isCongested.get();
            }
        };
        try (var server = new TestServer(dir, new TestServer.Setup(64L << 20), tables);
                var impatient = server.connect();
                var patient = server.connect()) {
            assertEquals(201, server.put("/v1/kv/lock", "held").statusCode());
            isCongested.set(true);
            impatient.request("DELETE", "/v1/kv/lock?timeout=60s");
            patient.put("/v1/kv/other?timeout=60s", "v");
            awaitATimeout(server);
            impatient.endOutput();
            awaitATimeout(server);

            isCongested.set(false);

            assertEquals(201, patient.read().status());
            assertEquals(503, impatient.read().status());
            assertEquals("held", server.get("/v1/kv/lock").body());
        }
    }

    /// By then, the server has read all that was sent before.
    private static void awaitATimeout(TestServer server) throws Exception {
        assertEquals(503, server.put("/v1/kv/late?timeout=300ms", "v").statusCode());
    }
}
