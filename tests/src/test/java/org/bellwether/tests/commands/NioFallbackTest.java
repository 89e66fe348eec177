package org.bellwether.tests.commands;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.BellProgram;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class NioFallbackTest {
    @Test
    void nodeWithoutNativeTransportsSaysSo(@TempDir Path dir) {
        int port = Ports.row(2);
        var java = List.of(BellProgram.JAVA, "-XX:TieredStopAtLevel=1", "-Xmx256m",
                "-Dio.netty.transport.noNative=true", "-cp", System.getProperty("java.class.path"),
                BellProgram.MAIN_CLASS);
        try (var node = BellProcess.startAs(java, "serve", "--new", "--dir", dir + "/n1", "--http",
                "127.0.0.1:" + port, "--peer", "127.0.0.1:" + (port + 1))) {
            Await.until(node::text, () -> node.text().contains("Using Java NIO"));
        }
    }
}
