package org.bellwether.tests.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// What `ps` shows of a running `bell`.
@Tag("integration")
class ProcessListTest {
    @Test
    void aNodeShowsItsCommand_andStillHasItsPassword(@TempDir Path dir) throws IOException {
        var password = "-a 'secret'\n" + "x".repeat(500);
        int port = Ports.row(3);
        try (var node = BellProcess.startAsTyped(
                List.of("env", "BELLWETHER_HTTP=127.0.0.1:" + (port + 1),
                        "BELLWETHER_PEER=127.0.0.1:" + (port + 2)),
                List.of("redis-server", "--requirepass", password, "--port", "" + port, "--bind",
                        "127.0.0.1", "--dir", dir.toString(), "--save", ""))) {
            node.awaitLine("serving");
            assertShown(" redis-server", node);
            try (var client = new Jedis("127.0.0.1", port, Await.TIMEOUT_MILLIS)) {
                assertEquals("OK", client.auth(password));
            }
        }
    }

    @Test
    void anImportShowsItsArgumentsUpToAUrlWithAPassword() throws IOException {
        try (var source = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                var check = BellProcess.startAsTyped(List.of(), List.of("import", "--check",
                        "redis://:secret@127.0.0.1:" + source.getLocalPort()))) {
            source.setSoTimeout(Await.TIMEOUT_MILLIS);
            try (var _ = source.accept()) {
                assertShown(" import --check", check);
            }
        }
    }

    private static void assertShown(String end, BellProcess process) throws IOException {
        var shown = Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                .replace('\0', ' ').strip();
        assertTrue(shown.endsWith(end), shown);
        assertFalse(shown.contains("secret"), shown);
    }
}
