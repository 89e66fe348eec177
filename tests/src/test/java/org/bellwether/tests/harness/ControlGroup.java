package org.bellwether.tests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Collectors;

/// A cgroup of Linux with the limits of a container: memory without swap, and optionally CPU.
public final class ControlGroup implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");
    /// The default of Linux and of Kubernetes.
    private static final long CPU_PERIOD_MICROS = 100_000;

    public final long limitBytes;
    private final String name;
    private final boolean isVersion1;
    private final Path dir;
    /// Version 1 has a directory for each controller.
    private final Set<Path> dirs = new CopyOnWriteArraySet<>();

    /// Skips the test if this process may not create one.
    public ControlGroup(String name, long limitBytes) throws IOException {
        assumeTrue(Files.isDirectory(ROOT), "needs the cgroups of Linux");
        this.name = "bellwether-" + ProcessHandle.current().pid() + "-" + name;
        this.limitBytes = limitBytes;
        this.isVersion1 = !parentOf("memory").equals(ROOT);
        this.dir = directoryOf("memory");
        Files.writeString(dir.resolve(isVersion1 ? "memory.limit_in_bytes" : "memory.max"),
                "" + limitBytes);
        Files.writeString(dir.resolve(isVersion1 ? "memory.swappiness" : "memory.swap.max"), "0");
        Runtime.getRuntime().addShutdownHook(new Thread(this::removeIfLeft));
    }

    /// Whether this process may create one.
    public static boolean isAvailable() throws IOException {
        return Files.isDirectory(ROOT) && Files.isWritable(parentOf("memory"));
    }

    private static Path parentOf(String controller) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .map(line -> line.split(":", 3))
                .filter(fields -> List.of(fields[1].split(",", -1)).contains(controller))
                .map(fields -> ROOT.resolve(controller + fields[2])).findAny().orElse(ROOT);
    }

    private Path directoryOf(String controller) throws IOException {
        var parent = parentOf(controller);
        assumeTrue(Files.isWritable(parent), "needs the permission to create a cgroup");
        var created = Files.createDirectories(parent.resolve(name));
        dirs.add(created);
        return created;
    }

    /// The first call must precede [#prefix]. Skips the test if the kernel has no such limit.
    public void limitCpu(double cores) throws IOException {
        var quota = directoryOf("cpu").resolve(isVersion1 ? "cpu.cfs_quota_us" : "cpu.max");
        assumeTrue(Files.exists(quota), "needs cgroups with a CPU limit");
        Files.writeString(quota, "" + Math.round(cores * CPU_PERIOD_MICROS));
    }

    /// The signal that interrupts a test run does not reach these processes, which have their own
    /// session.
    private void removeIfLeft() {
        if (!Files.exists(dir)) return;
        try {
            for (var pid : Files.readAllLines(dir.resolve("cgroup.procs"))) {
                ProcessHandle.of(Long.parseLong(pid)).ifPresent(process -> {
                    process.destroyForcibly();
                    process.onExit().join();
                });
            }
            close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Returns the words before a command that runs in this group, with the environment of
    /// `./bell`. As a session of its own, it gets an equal share of the CPU, however many threads
    /// the others have.
    public List<String> prefix() {
        var enter = dirs.stream().map(each -> "echo $$ >'" + each + "/cgroup.procs'; ")
                .collect(Collectors.joining());
        return List.of("setsid", "bash", "-ec", enter + ". ../build/jvm.sh; exec \"$@\"", name);
    }

    /// Returns the memory that the kernel cannot take back, so without cached files.
    public long anonymousBytes() throws IOException {
        var label = isVersion1 ? "rss " : "anon ";
        return Files.readAllLines(dir.resolve("memory.stat")).stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length()))).sum();
    }

    @Override
    public void close() throws IOException {
        for (var each : dirs)
            Files.delete(each);
    }
}
