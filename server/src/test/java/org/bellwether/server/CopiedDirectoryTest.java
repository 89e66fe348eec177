package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Address;
import org.bellwether.api.DuplicateNodeException;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A copy of the directory of a single node runs beside the original, at other addresses.
@Timeout(120)
class CopiedDirectoryTest {
    private final int port = Ports.row(4);

    @TempDir
    Path dir;
    private Path original;
    private Path copy;

    @BeforeEach
    void copyDirectory() throws IOException, StartException {
        original = dir.resolve("original");
        copy = dir.resolve("copy");
        Bootstrap.createCluster(List.of(
                new Bootstrap.Founder(original, "n1", address(0), address(1))));
        try (var all = Files.walk(original)) {
            for (var each : all.toList())
                Files.copy(each, copy.resolve(original.relativize(each)));
        }
    }

    private Address address(int offset) {
        return new Address("127.0.0.1", port + offset);
    }

    private Server start(Path directory, int offset, CompletableFuture<Throwable> halted)
            throws StartException {
        return Server.start(
                new ServerConfig(directory, address(offset), address(offset + 1), false),
                halted::complete);
    }

    @Test
    void theCopyIsRefusedWhileTheOriginalRuns() throws StartException {
        var halted = new CompletableFuture<Throwable>();
        try (var _ = start(original, 0, halted)) {
            var refused = assertThrows(StartException.class, () -> start(copy, 2, halted));
            assertInstanceOf(DuplicateNodeException.class, refused.getCause());
            var said = refused.getMessage();
            assertTrue(said.contains("is already running at " + address(1) + " (process "), said);
            assertTrue(said.contains("data in " + original + ")"), said);
            assertTrue(said.contains("`bell serve --join " + address(0) + " --dir "), said);
        }
        assertFalse(halted.isDone());
        start(copy, 2, halted).close();
    }

    @Test
    void theOriginalStopsIfItsCopyWasStartedBefore() throws Exception {
        var halted = new CompletableFuture<Throwable>();
        var others = new CompletableFuture<Throwable>();
        try (var _ = start(copy, 2, others); var stopped = start(original, 0, halted)) {
            var why = assertInstanceOf(DuplicateNodeException.class,
                    halted.get(60, TimeUnit.SECONDS)).toString();
            assertTrue(why.contains("is already running at " + address(3) + " (process "), why);
            stopped.close();
            assertThrows(StartException.class, () -> start(original, 0, halted));
        }
        assertFalse(others.isDone());
        start(original, 0, others).close();
    }
}
