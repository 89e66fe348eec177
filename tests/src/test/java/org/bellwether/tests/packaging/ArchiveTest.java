package org.bellwether.tests.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The archive that users download works with its own Java runtime, and with a jar that must
/// contain all classes and files that are looked up by name. [PackageTest] tests the other packages.
@EnabledOnOs(value = OS.LINUX, disabledReason = "the packages are built on Linux")
@Tag("long")
class ArchiveTest {
    private static final int STOPPED_BY_SIGTERM = 143;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void nodeFromTheArchiveStarts_serves_andStopsWithoutAWarning(@TempDir Path dir)
            throws Exception {
        assumeFalse(Files.isDirectory(classesOfBell()),
                "not run: it needs the jar of this build, which `mvn verify` makes");
        assumeTrue(Files.exists(Path.of("../cli/target/sbom.json")),
                "not run: it needs the SBOM, which Maven does not make offline");
        var bell = Packages.unpackArchive(dir);
        int port = Ports.row(3);
        var http = "127.0.0.1:" + port;
        try (var node = BellProcess.startAs(List.of(bell), "serve", "--new", "--dir",
                dir.resolve("data").toString(), "--http", http, "--peer",
                "127.0.0.1:" + (port + 1), "--resp", "127.0.0.1:" + (port + 2))) {
            node.awaitLine("serving");
            assertEquals("created at revision 1",
                    Packages.run(dir, bell, "put", "k", "v", "--node", http, "--timeout", "60s"));
            assertEquals("v",
                    Packages.run(dir, bell, "get", "k", "--node", http, "--timeout", "60s"));
            node.signal("TERM");
            assertEquals(STOPPED_BY_SIGTERM, node.awaitExit(), node::text);
            assertTrue(node.lines().stream().noneMatch(line -> line.contains("[warning]")
                    || line.startsWith("WARNING")), node::text);
        }
    }

    /// Returns a jar if Maven has packaged the module `cli`, and otherwise a directory.
    private static Path classesOfBell() throws Exception {
        return Path.of(Exit.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
