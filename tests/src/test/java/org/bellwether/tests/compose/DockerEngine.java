package org.bellwether.tests.compose;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.tests.harness.BashRunner;
import org.bellwether.tests.harness.Sandbox;

/// The Docker of one test. Closing it removes its containers.
record DockerEngine(Sandbox sandbox) implements AutoCloseable {
    /// @param options of `docker-engine`
    static DockerEngine start(Path dir, String... options) throws IOException {
        assumeTrue(Files.isDirectory(Path.of("/sys/fs/cgroup/memory")),
                "not run: it needs cgroups v1");
        return new DockerEngine(Sandbox.start("compose", "docker-engine", dir, options));
    }

    /// Returns a shell in which `docker` and `docker compose` use this engine, and which reaches its
    /// published ports.
    BashRunner shellIn(Path project) {
        return new BashRunner(List.of(sandbox.dir() + "/enter-network"), """
                unset "${!BELL@}" "${!COMPOSE_@}" "${!REDIS@}"
                PATH='%s/bin':$PATH
                cd '%s'
                """.formatted(sandbox.dir(), project));
    }

    @Override
    public void close() {
        sandbox.close();
    }
}
