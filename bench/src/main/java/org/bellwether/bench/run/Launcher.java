package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Starts the programs of one part of the run, each with a log in a directory of its own. Closing it ends
/// them and deletes the directory.
final class Launcher implements AutoCloseable {
    private static final Duration HANG = Duration.ofMinutes(5);
    private static final int PORTS_PER_BLOCK = 4;

    private final Path dir;
    private final List<Process> started = Collections.synchronizedList(new ArrayList<>());
    private final List<Path> mountPoints = new CopyOnWriteArrayList<>();
    private final Thread onInterrupt = new Thread(this::cleanUp);
    /// Below the ports that the system gives to clients.
    private int nextPort = 21_000;

    Launcher(Path parent) {
        try {
            this.dir = Files.createTempDirectory(Files.createDirectories(parent), "run-");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        Runtime.getRuntime().addShutdownHook(onInterrupt);
    }

    static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(each -> Files.isExecutable(Path.of(each, program)));
    }

    /// Returns a new, empty directory.
    Path newDirectory() {
        try {
            return Files.createTempDirectory(dir, "data-");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Returns a new directory, from which anything is unmounted at the end.
    Path newMountPoint() {
        mountPoints.add(newDirectory());
        return mountPoints.getLast();
    }

    /// Compiles the resource `NAME.c` into a new directory, and returns the result.
    Path compile(String name, String... options) {
        var result = newDirectory().resolve(name);
        var source = result.resolveSibling(name + ".c");
        try (var text = Launcher.class.getResourceAsStream("/" + name + ".c")) {
            Files.copy(Objects.requireNonNull(text), source);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        run("cc", "-O2", List.of(options), "-o", result, source);
        return result;
    }

    /// Returns the first of four free ports.
    int newPorts() {
        while (!IntStream.range(nextPort, nextPort + PORTS_PER_BLOCK).allMatch(Launcher::isFree))
            nextPort += PORTS_PER_BLOCK;
        nextPort += PORTS_PER_BLOCK;
        return nextPort - PORTS_PER_BLOCK;
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    /// A process with the file that gets its output.
    record Program(Process process, Path log) {
        String output() {
            try {
                return Files.readString(log, ISO_8859_1);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    /// @param words a list among them stands for its elements
    Program start(Object... words) {
        try {
            var log = Files.createTempFile(dir, "output-", ".log");
            var builder = builder(words).redirectErrorStream(true).redirectOutput(log.toFile());
            return new Program(launch(builder), log);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Starts a program whose output the caller reads. Its errors go to the terminal.
    Process startPiped(Object... words) throws IOException {
        return launch(builder(words).redirectError(ProcessBuilder.Redirect.INHERIT));
    }

    private ProcessBuilder builder(Object... words) {
        var builder = new ProcessBuilder(flatten(List.of(words)).toList());
        // Each checkout chooses the flags of its own nodes.
        builder.environment().remove("BELLWETHER_NODE_FLAGS");
        return builder.directory(dir.toFile());
    }

    private Process launch(ProcessBuilder builder) throws IOException {
        var process = builder.start();
        started.add(process);
        return process;
    }

    private static Stream<String> flatten(Object word) {
        return word instanceof List<?> list
                ? list.stream().flatMap(Launcher::flatten)
                : Stream.of(word.toString());
    }

    /// Runs a program to its end, and returns its output.
    ///
    /// @throws IllegalStateException if it fails or hangs
    String run(Object... words) {
        var program = start(words);
        var process = program.process.onExit()
                .completeOnTimeout(program.process, HANG.toSeconds(), TimeUnit.SECONDS).join();
        if (!process.isAlive() && process.exitValue() == 0) return program.output();
        process.destroyForcibly();
        throw new IllegalStateException(words[0] + " has failed: " + program.output());
    }

    /// Returns the first version number in the output of a command.
    String version(Object... words) {
        var found = Pattern.compile("[0-9]+(\\.[0-9]+){1,2}").matcher(run(words));
        return found.find() ? found.group() : "";
    }

    /// Copies the output of all programs so far, in place of an earlier copy.
    void saveOutput(Path file) throws IOException {
        try (var all = Files.newOutputStream(file);
                var logs = Files.newDirectoryStream(dir, "output-*.log")) {
            for (var log : logs) {
                all.write(("== " + log.getFileName() + "\n").getBytes(ISO_8859_1));
                Files.copy(log, all);
            }
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(onInterrupt);
        cleanUp();
    }

    private void cleanUp() {
        // Clients end before their servers, or they would report the lost connections.
        for (var process : List.copyOf(started).reversed()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
        for (var mounted : mountPoints.reversed())
            start("umount", "--lazy", mounted).process().onExit().join();
        try (var files = Files.walk(dir)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList())
                Files.delete(file);
        } catch (IOException failed) {
            System.err.println("cannot delete " + dir + ": " + failed);
        }
    }
}
