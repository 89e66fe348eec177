package org.bellwether.bench.run;

import java.util.List;
import java.nio.file.Path;
import java.nio.file.Files;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

/// The three running servers of one system. The first one leads, and gets the load.
///
/// @param port          of the first server
/// @param clientOptions for `redis-benchmark`, such as a login
/// @param compiles      whether it runs on a JVM, and needs a long warm-up
record ServerGroup(String name, int port, List<Process> processes, List<String> clientOptions,
        boolean compiles) {
    private static final Duration QUIET_CHECK = Duration.ofMillis(100);
    private static final int QUIET_CHECKS_MAX = 20;

    /// Returns the processor time of all servers so far, including the kernel's.
    Duration processorTime() {
        return processes.stream().map(each -> each.info().totalCpuDuration().orElseThrow(
                () -> new IllegalStateException("a server of " + name + " has ended")))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /// Returns the processor time of the thread that executes the commands: the leader's event loop,
    /// or the main thread of Redis.
    Duration loopTime() {
        var leader = processes.getFirst();
        var main = Path.of("/proc/" + leader.pid() + "/task/" + leader.pid());
        return compiles ? threadTime(leader, "node-") : timeOf(main);
    }

    private static Duration threadTime(Process process, String namePrefix) {
        try (var threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            return threads.filter(thread -> read(thread.resolve("comm")).startsWith(namePrefix))
                    .map(ServerGroup::timeOf).reduce(Duration.ZERO, Duration::plus);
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
