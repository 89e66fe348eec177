package org.bellwether.tests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bellwether.node.loop.NoBrokenInvariants;
import org.bellwether.testing.Await;

/// A `bell` process and its output, standard output and error together.
public final class BellProcess implements AutoCloseable {
    /// Replaces the machine's own credentials, so that no process looks for them anywhere.
    public static final Map<String, String> S3_ENVIRONMENT = Map.of("AWS_ACCESS_KEY_ID",
            "key-of-tests",
            "AWS_SECRET_ACCESS_KEY", "secret-of-tests", "AWS_EC2_METADATA_DISABLED", "true");

    private final Process process;
    private final List<String> lines = new ArrayList<>();
    private final Thread reader;

    private BellProcess(Process process) {
        this.process = process;
        this.reader = Thread.ofPlatform().daemon().start(this::read);
    }

    public static BellProcess start(String... args) {
        return startWith(List.of(), args);
    }

    /// @param jvm additional JVM options
    public static BellProcess startWith(List<String> jvm, String... args) {
        return startIn(List.of(), jvm, args);
    }

    /// @param command a `bell` that is installed somewhere, or `java` and its options
    public static BellProcess startAs(List<String> command, String... args) {
        return start(new ArrayList<>(command), "", args);
    }

    /// @param before a program with its arguments that then executes `bell` in its place, such as `env`
    public static BellProcess startIn(List<String> before, String... args) {
        return startIn(before, List.of(), args);
    }

    static BellProcess startIn(List<String> before, List<String> jvm, String... args) {
        return start(java(before, jvm), BellProgram.flagsOfNodes(), args);
    }

    /// Like [#startIn], with exactly these arguments, for a machine whose default ports are free.
    public static BellProcess startAsTyped(List<String> before, List<String> args) {
        var command = java(before, List.of());
        command.addAll(args);
        return start(command, BellProgram.flagsOfNodes());
    }

    private static List<String> java(List<String> before, List<String> jvm) {
        var command = new ArrayList<>(before);
        command.add(BellProgram.JAVA);
        command.addAll(BellProgram.words(jvm));
        return command;
    }

    private static BellProcess start(List<String> command, String flagsOfNodes, String... args) {
        command.addAll(List.of(args));
        // All nodes would listen on the same default port.
        if (args[0].equals("serve") && !List.of(args).contains("--resp"))
            command.addAll(List.of("--resp", "none"));
        return start(command, flagsOfNodes);
    }

    private static BellProcess start(List<String> command, String flagsOfNodes) {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("BELLWETHER_NODE_FLAGS", flagsOfNodes);
        builder.environment().put("BELLWETHER_DRAIN", "0s");
        builder.environment().keySet()
                .removeIf(name -> name.matches("AWS_.*|(?i)(https?|no)_proxy"));
        builder.environment().putAll(S3_ENVIRONMENT);
        // RocksDB's loader would start three programs to detect this.
        builder.environment().put("ROCKSDB_MUSL_LIBC", "false");
        try {
            return new BellProcess(builder.start());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private void read() {
        try (var in = process.inputReader(UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                NoBrokenInvariants.inspect(line);
                synchronized (lines) {
                    lines.add(line);
                }
            }
        } catch (IOException closed) {
            // The process has ended; its output until then is kept.
        }
    }

    public List<String> lines() {
        synchronized (lines) {
            return List.copyOf(lines);
        }
    }

    public String text() {
        return String.join("\n", lines());
    }

    /// Waits for a line with this beginning, and returns the first one.
    public String awaitLine(String beginning) {
        return awaitLineWithin(Duration.ofMillis(Await.TIMEOUT_MILLIS), beginning);
    }

    String awaitLineWithin(Duration timeout, String beginning) {
        Await.within(timeout, () -> "'" + beginning + "' in:\n" + text(), () -> {
            if (!process.isAlive() && !reader.isAlive() && find(beginning).isEmpty())
                throw new AssertionError("ended without '" + beginning + "':\n" + text());
            return !find(beginning).isEmpty();
        });
        return find(beginning).getFirst();
    }

    private List<String> find(String beginning) {
        return lines().stream().filter(line -> line.startsWith(beginning)).toList();
    }

    /// Waits until the process has ended and all its output is read, and returns the exit code.
    public int awaitExit() {
        return awaitExitWithin(Duration.ofMillis(Await.TIMEOUT_MILLIS));
    }

    public int awaitExitWithin(Duration timeout) {
        try {
            if (!process.waitFor(timeout))
                throw new AssertionError("still running:\n" + text());
            reader.join();
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError(ended);
        }
        return process.exitValue();
    }

    /// Writes a line to the standard input.
    public void type(String line) {
        try {
            process.outputWriter(UTF_8).append(line).append('\n').flush();
        } catch (IOException ended) {
            throw new AssertionError("ended:\n" + text(), ended);
        }
    }

    public void signal(String name) {
        signal(process.pid(), name);
    }

    public static void signal(long pid, String name) {
        try {
            int code = new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid).inheritIO()
                    .start().waitFor();
            if (code != 0)
                throw new AssertionError("kill -" + name + " " + pid + " ended with " + code);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError(ended);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public long pid() {
        return process.pid();
    }

    public List<ProcessHandle> children() {
        return process.children().toList();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        awaitExit();
    }
}
