package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The running servers of one system. The first one leads.
///
/// @param ports    those that the clients are spread over, beginning with the leader's
/// @param login    null if the servers have no TLS
/// @param compiles whether it runs on a JVM, and needs a long warm-up
record ServerGroup(String name, List<Integer> ports, List<Process> processes,
        @Nullable TlsLogin login, boolean compiles) {
    private static final Duration QUIET_CHECK = Duration.ofMillis(100);
    private static final int QUIET_CHECKS_MAX = 20;
    private static final Duration CLOCK_TICK = Duration.ofMillis(10);

    /// Servers without TLS, whose leader gets all clients.
    ServerGroup(String name, int port, List<Process> processes, boolean compiles) {
        this(name, List.of(port), processes, null, compiles);
    }

    /// Returns the leader's port.
    int port() {
        return ports.getFirst();
    }

    int portOf(int client) {
        return ports.get(client % ports.size());
    }

    /// Connects the client with this number to its server, and logs in. Client 0 gets the leader.
    RedisLine connect(int client) throws IOException {
        return new RedisLine(portOf(client), login);
    }

    void kill() {
        for (var server : processes) {
            server.descendants().forEach(ProcessHandle::destroyForcibly);
            server.destroyForcibly().onExit().join();
        }
    }

    /// Returns the CPU time of all servers and their child processes so far, including the kernel's.
    Duration processorTime() {
        if (!processes.stream().allMatch(Process::isAlive))
            throw new IllegalStateException("a server of " + name + " has exited");
        return CLOCK_TICK.multipliedBy(processes.stream()
                .flatMap(each -> Stream.concat(Stream.of(each.toHandle()), each.descendants()))
                .mapToLong(ServerGroup::ticksOf).sum());
    }

    /// Adds the fields 14 to 17 of proc_pid_stat(5), which include the children that have exited.
    private static long ticksOf(ProcessHandle process) {
        var stat = read(Path.of("/proc/" + process.pid() + "/stat"));
        return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).split(" ", -1)).skip(12).limit(4)
                .mapToLong(Long::parseLong).sum();
    }

    /// Returns the CPU time of each JIT compiler thread. A sum could shrink, because idle ones exit.
    Map<Path, Duration> compilerTimes() {
        return processes.stream().flatMap(each -> threadsNamed(each, "C[12] Compiler.*").stream())
                .collect(Collectors.toMap(thread -> thread, ServerGroup::timeOf));
    }

    /// Returns the processor time of the thread that executes the commands: the leader's event loop,
    /// or the main thread of Redis.
    Duration loopTime() {
        var leader = processes.getFirst();
        var main = Path.of("/proc/" + leader.pid() + "/task/" + leader.pid());
        return compiles
                ? threadsNamed(leader, "node-.*").stream().map(ServerGroup::timeOf)
                        .reduce(Duration.ZERO, Duration::plus)
                : timeOf(main);
    }

    private static List<Path> threadsNamed(Process process, String pattern) {
        try (var threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return threads.filter(thread -> read(thread.resolve("comm")).strip().matches(pattern))
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static Duration timeOf(Path thread) {
        var fields = read(thread.resolve("schedstat")).split(" ", -1);
        return fields[0].isEmpty() ? Duration.ZERO : Duration.ofNanos(Long.parseLong(fields[0]));
    }

    /// Returns an empty text if the thread has ended.
    private static String read(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    long leaderMegabytes() {
        var status = read(Path.of("/proc/" + processes.getFirst().pid() + "/status"));
        var resident = Pattern.compile("VmRSS:\\s*([0-9]+) kB").matcher(status);
        if (!resident.find())
            throw new IllegalStateException("the leader of " + name + " has ended");
        return Long.parseLong(resident.group(1)) * 1024 / 1_000_000;
    }

    /// Waits a moment for the work that a load has left, so that the next system does not pay for it.
    void awaitQuiet() {
        for (int i = 0; i < QUIET_CHECKS_MAX; i++) {
            var before = processorTime();
            LockSupport.parkNanos(QUIET_CHECK.toNanos());
            if (processorTime().minus(before).compareTo(QUIET_CHECK.dividedBy(3)) < 0) return;
        }
    }
}
