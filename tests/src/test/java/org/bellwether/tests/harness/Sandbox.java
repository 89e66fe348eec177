package org.bellwether.tests.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
/// A running script of `src/test/containers`. Closing it ends all that it has started, and deletes
/// its directory.
public record Sandbox(Path dir, Process process) implements AutoCloseable {
    /// Returns when the script is ready.
    ///
    /// @param part of the long tests, which installs the programs
    public static Sandbox start(String part, String script, Path dir, String... options)
            throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root") && Terminal.has("debootstrap"),
                "not run: it needs root, and the programs of `.ci/run " + part + "`");
        var command = new ArrayList<>(List.of("src/test/containers/" + script, dir.toString()));
        command.addAll(List.of(options));
        var process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        assertEquals("ready", process.inputReader().readLine());
        return new Sandbox(dir, process);
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
        // JUnit would print a warning for each link.
        BashRunner.HOST.run("rm -rf --one-file-system '" + dir + "'");
    }
}
