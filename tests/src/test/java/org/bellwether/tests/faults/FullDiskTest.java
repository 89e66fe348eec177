package org.bellwether.tests.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.bellwether.api.Address;
import org.bellwether.testing.Await;
import org.bellwether.testing.TestHttp;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.SmallDisk;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes on a small file system, which is filled to the last byte. Skipped if mounting is not allowed.
@Tag("integration")
class FullDiskTest {
    private static final int VALUE_BYTES = 200_000;
    private static final TestHttp HTTP = new TestHttp();
    private final int port = Ports.row(4);

    @TempDir
    Path dir;

    @BeforeEach
    void requireMounts() throws IOException, InterruptedException {
        new SmallDisk(dir).require();
    }

    private static HttpResponse<String> send(String method, int port, String key, String value)
            throws IOException, InterruptedException {
        return HTTP.send(TestHttp.request(method, new Address("127.0.0.1", port),
                "/v1/kv/" + key + "?timeout=2s", value));
    }

    private static int put(int port, String key, String value) {
        try {
            return send("PUT", port, key, value).statusCode();
        } catch (IOException broken) {
            throw new AssertionError("the node must go on", broken);
        } catch (InterruptedException ended) {
            throw new AssertionError(ended);
        }
    }

    @Test
    void nodeWithFullDiskRefusesWrites_servesReads_recovers() throws Exception {
        fillDiskAndRecover(1);
    }

    /// The writes are larger than the disk, so the log must be compacted.
    @Test
    @Tag("long")
    void nodeCompactsItsLogAfterAFullDisk() throws Exception {
        fillDiskAndRecover(1_500);
    }

    private void fillDiskAndRecover(int laterWrites) throws Exception {
        var disk = new SmallDisk(dir);
        var directory = dir.resolve("n1").toString();
        var value = "v".repeat(VALUE_BYTES);
        try (var node = BellProcess.startIn(disk.before(), "serve", "--new", "--dir", directory,
                "--http",
                "127.0.0.1:" + port, "--peer", "127.0.0.1:" + (port + 1))) {
            node.awaitLine("serving");
            assertEquals(201, put(port, "first", value));
            disk.fill(node);
            int[] written = {0};
            Await.until("a refusal because of the full disk", () -> {
                int status = put(port, "k" + written[0], value);
                if (status == 201) written[0]++;
                return status == 507;
            });
            assertEquals(200, send("GET", port, "first", "").statusCode());
            assertTrue(node.isAlive());
            disk.makeRoom(node);
            Await.until("writes to go on", () -> put(port, "again", value) < 300);
            for (int i = 0; i < laterWrites; i++) {
                int key = i % 100;
                Await.until("a write", () -> put(port, "over" + key, value) < 300);
            }
            for (int i = 0; i < written[0]; i++)
                assertEquals(value, send("GET", port, "k" + i, "").body());
            assertTrue(node.isAlive());
        }
    }
}
