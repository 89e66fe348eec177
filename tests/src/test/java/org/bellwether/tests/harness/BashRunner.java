package org.bellwether.tests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Runs bash scripts in the top directory of the project.
///
/// @param prefix  the command that starts bash
/// @param prelude lines before each script
public record BashRunner(List<String> prefix, String prelude) {
    public static final BashRunner HOST = new BashRunner(List.of(),
            "PATH=\"${TEST_HELM:+${TEST_HELM%/*}:}$PATH\"\n");
    /// The kubelet takes up to 90 s to update the files of a pod.
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    /// Each try starts a process.
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    public record Finished(int exitCode, String output, String errors) {}

    public static void assertContains(String part, String output) {
        assertTrue(output.contains(part), () -> "no '" + part + "' in:\n" + output);
    }

    /// Returns the standard output of a script that must succeed.
    public String run(String script) {
        var done = attempt(script);
        assertEquals(0, done.exitCode(), () -> script + "\n" + done);
        return done.output();
    }

    /// Returns all output of a script that must fail.
    public String refusal(String script) {
        var done = attempt(script);
        assertNotEquals(0, done.exitCode(), () -> script + "\n" + done);
        return done.output() + done.errors();
    }

    /// Repeats a script until it succeeds with a wanted output, and returns that.
    public String await(String script, Predicate<String> isWanted) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            var done = attempt(script);
            if (done.exitCode() == 0 && isWanted.test(done.output())) return done.output();
            if (System.nanoTime() > deadline)
                throw new AssertionError("timed out: " + script + "\n" + done);
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    public Finished attempt(String script) {
        var command = new ArrayList<>(prefix);
        command.addAll(List.of("bash", "-euo", "pipefail", "-c", prelude + script));
        try {
            var errors = Files.createTempFile("script", ".err");
            try {
                var process = new ProcessBuilder(command).directory(new File(".."))
                        .redirectError(errors.toFile()).start();
                process.getOutputStream().close();
                var output = process.inputReader(UTF_8).readAllAsString().strip();
                return new Finished(process.onExit().join().exitValue(), output,
                        Files.readString(errors));
            } finally {
                Files.delete(errors);
            }
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
