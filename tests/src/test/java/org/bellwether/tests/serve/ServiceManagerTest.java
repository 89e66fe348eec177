package org.bellwether.tests.serve;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ServiceManagerTest {
    @Test
    void aFailedNotificationIsLoggedAndRepeated(@TempDir Path dir) throws IOException {
        var notify = Files.writeString(dir.resolve("systemd-notify"), """
                #!/bin/sh
                [ -e "$0.failed" ] || { : >"$0.failed"; exit 7; }
                : >"$0.sent"
                """);
        assertTrue(notify.toFile().setExecutable(true));
        int port = Ports.row(2);
        try (var node = BellProcess.startIn(
                List.of("env", "PATH=" + dir, "NOTIFY_SOCKET=" + dir.resolve("socket")), "serve",
                "--new", "--dir", dir.resolve("node").toString(), "--http", "127.0.0.1:" + port,
                "--peer", "127.0.0.1:" + (port + 1), "--resp", "none")) {
            Await.until("the second attempt", () -> Files.exists(Path.of(notify + ".sent")));
            Await.until("the warning", () -> node.text().contains("has exited with 7"));
        }
    }
}
