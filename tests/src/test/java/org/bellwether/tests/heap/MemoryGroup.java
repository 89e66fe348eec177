package org.bellwether.tests.heap;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A cgroup of Linux with a limit for memory and without swap, as a container has.
record MemoryGroup(Path dir, boolean isVersion1) implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    /// Skips the test if this process may not create one.
    static MemoryGroup create(String name, long limitBytes) throws IOException {
        assumeTrue(Files.isDirectory(ROOT), "needs the cgroups of Linux");
        var own = Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .filter(line -> line.contains(":memory:")).findAny();
        var parent = own.map(line -> ROOT.resolve("memory" + line.split(":", 3)[2])).orElse(ROOT);
        assumeTrue(Files.isWritable(parent), "needs the permission to create a cgroup");
        var group = new MemoryGroup(
                Files.createDirectory(
                        parent.resolve("bellwether-" + ProcessHandle.current().pid() + "-" + name)),
                own.isPresent());
        Files.writeString(
                group.dir.resolve(group.isVersion1 ? "memory.limit_in_bytes" : "memory.max"),
                "" + limitBytes);
        Files.writeString(
                group.dir.resolve(group.isVersion1 ? "memory.swappiness" : "memory.swap.max"), "0");
        Runtime.getRuntime().addShutdownHook(new Thread(group::removeIfLeft));
        return group;
    }

    /// The signal that interrupts a test run does not reach these processes, which have their own session.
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

    /// Returns the words before a command that runs in this group, with the environment of `./bell`.
    /// As a session of its own, it gets an equal share of the CPU, however many threads the others have.
    List<String> prefix() {
        return List.of("setsid", "bash", "-ec",
                "echo $$ >\"$0/cgroup.procs\"; . ../build/jvm.sh; exec \"$@\"", dir.toString());
    }

    /// Returns the memory that the kernel cannot take back, so without cached files.
    long anonymousBytes() throws IOException {
        var name = isVersion1 ? "rss " : "anon ";
        return Files.readAllLines(dir.resolve("memory.stat")).stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length()))).sum();
    }

    @Override
    public void close() throws IOException {
        Files.delete(dir);
    }
}
