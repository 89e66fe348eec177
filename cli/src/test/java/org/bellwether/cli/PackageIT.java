package org.bellwether.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Builds the `tar.gz`, unpacks it, and runs a node from it: with the Java runtime of the package, and a jar that contains all
/// classes and files that are looked up by name.
@Tag("long")
class PackageIT {
    private static final File ROOT = new File("..");

    private final int port = Ports.row(3);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void nodeRunsFromThePackage(@TempDir Path dir) throws Exception {
        var bell = unpack(dir);
        var http = "127.0.0.1:" + port;
        try (var node = BellProcess.startAs(List.of(bell), "serve", "--new", "--dir",
                dir.resolve("data").toString(), "--http", http, "--peer",
                "127.0.0.1:" + (port + 1), "--resp", "127.0.0.1:" + (port + 2))) {
            node.awaitLine("serving");
            assertEquals("created at revision 1", run(dir, bell, "put", "k", "v", "--node", http));
            assertEquals("v", run(dir, bell, "get", "k", "--node", http));
            node.signal("TERM");
            assertEquals(143, node.awaitExit(), node::text);
            assertTrue(node.lines().stream().noneMatch(line -> line.contains("[warning]")
                    || line.startsWith("WARNING")), node::text);
        }
    }

    /// Builds the package, unpacks it in this folder, and returns the path of its `bell`.
    static String unpack(Path dir) throws Exception {
        var file = run(dir, "packaging/build", "tar");
        run(dir, "tar", "-C", dir.toString(), "-xzf", file);
        var name = Path.of(file).getFileName().toString().replaceAll("-linux-.*", "");
        return dir.resolve(name).resolve("bin/bell").toString();
    }

    /// @return the last line of the output
    private static String run(Path dir, String... command) throws Exception {
        var builder = new ProcessBuilder(command).directory(ROOT).redirectErrorStream(true);
        builder.environment().putAll(Map.of("PACKAGES", dir.toString(), "JAVA_HOME",
                System.getProperty("java.home"), "BELL_JAR", System.getProperty("bell.jar")));
        var process = builder.start();
        var said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertEquals(0, process.waitFor(), said);
        return said.lines().reduce("", (_, last) -> last);
    }
}
