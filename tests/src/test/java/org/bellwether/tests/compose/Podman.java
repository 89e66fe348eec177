package org.bellwether.tests.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.tests.harness.BashRunner;
import org.bellwether.tests.harness.Terminal;

/// A container engine of one test, which `podman-service` runs. Closing it removes its containers.
record Podman(Path dir, Process process) implements AutoCloseable {
    /// @param options of `podman-service`
    static Podman start(Path dir, String... options) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root")
                && System.getenv("TEST_COMPOSE") != null
                && Stream.of("podman", "debootstrap").allMatch(Terminal::has),
                "not run: it needs root, and the programs of `.ci/run compose`");
        var command = new ArrayList<>(
                List.of("src/test/containers/podman-service", dir.toString()));
        command.addAll(List.of(options));
        var process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        assertEquals("ready", process.inputReader().readLine());
        return new Podman(dir, process);
    }

    /// Returns a shell in which `docker` and `docker compose` use this engine.
    BashRunner shellIn(Path project) {
        return new BashRunner(List.of(dir + "/bin/enter"), """
                unset "${!BELL@}" "${!COMPOSE_@}" "${!REDIS@}"
                PATH='%s/bin':$PATH
                cd '%s'
                """.formatted(dir, project));
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
        // JUnit would print a warning for each link in the images.
        BashRunner.HOST.run("rm -rf --one-file-system '" + dir + "'");
    }
}
