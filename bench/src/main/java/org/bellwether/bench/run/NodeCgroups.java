package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// A cgroup without swap for each of three nodes. As in a container, its limit includes the files
/// that the kernel caches for the node. Closing the groups kills their processes.
final class NodeCgroups implements AutoCloseable {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    private final List<Path> groups = new CopyOnWriteArrayList<>();

    /// Prints a warning if this process cannot create cgroups.
    ///
    /// @param limit such as `1g`
    NodeCgroups(String limit) {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        try {
            for (int node = 0; node < 3; node++)
                create("bellwether-" + ProcessHandle.current().pid() + "-" + node, limit);
        } catch (IOException failed) {
            System.err.println("cgroups are unavailable, so the nodes run without: " + failed);
            close();
        }
    }

    private void create(String name, String limit) throws IOException {
        var ofVersion1 = Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .filter(line -> line.contains(":memory:"))
                .map(line -> ROOT.resolve("memory" + line.split(":", 3)[2])).findAny();
        groups.add(Files.createDirectory(ofVersion1.orElse(ROOT).resolve(name)));
        set(ofVersion1.isPresent() ? "memory.limit_in_bytes" : "memory.max", limit);
        set(ofVersion1.isPresent() ? "memory.swappiness" : "memory.swap.max", "0");
    }

    private void set(String name, String value) throws IOException {
        Files.writeString(groups.getLast().resolve(name), value, StandardOpenOption.WRITE);
    }

    boolean areAvailable() {
        return !groups.isEmpty();
    }

    /// Returns the words before a command that runs in the group of this node.
    List<String> prefix(int node) {
        return areAvailable()
                ? List.of("sh", "-ec", "echo $$ >\"$0/cgroup.procs\"; exec \"$@\"",
                        groups.get(node).toString())
                : List.of();
    }

    @Override
    public synchronized void close() {
        for (var group : groups) {
            try {
                for (var pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
                    ProcessHandle.of(Long.parseLong(pid)).ifPresent(process -> {
                        process.destroyForcibly();
                        process.onExit().join();
                    });
                }
                Files.delete(group);
            } catch (IOException failed) {
                System.err.println("cannot delete " + group + ": " + failed);
            }
        }
        groups.clear();
    }
}
