package org.bellwether.bench.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Three servers of a peer that elects its leader. They can be restarted with their data.
final class PeerCluster {
    private static final Duration START_MAX = Duration.ofMinutes(1);

    private final String name;
    private final int firstPort;
    private final boolean compiles;
    private final IntFunction<Launcher.Program> start;
    private final Probe probe;
    private final List<Process> processes = new ArrayList<>();

    /// Tells the role of a server from a report about it.
    ///
    /// @param report  fetches the report from a port
    /// @param serving a text in the report of a server that leads or follows
    /// @param leading a text in the leader's report
    record Probe(IntFunction<Callable<String>> report, String serving, String leading) {
        private boolean finds(String text, int port) {
            try {
                return report.apply(port).call().contains(text);
            } catch (Exception starting) {
                return false;
            }
        }
    }

    /// @param start starts the server with this number, whose port is so far above the first
    PeerCluster(String name, int firstPort, boolean compiles, IntFunction<Launcher.Program> start,
            Probe probe) {
        this.name = name;
        this.firstPort = firstPort;
        this.compiles = compiles;
        this.start = start;
        this.probe = probe;
        for (int i = 0; i < 3; i++)
            processes.add(start.apply(i).process());
    }

    /// Restarts the servers that have exited, and waits until all serve.
    ServerGroup restore() {
        for (int i = 0; i < 3; i++) {
            if (!processes.get(i).isAlive()) processes.set(i, start.apply(i).process());
        }
        Polling.await(name, START_MAX, () -> reporting(probe.serving).count() == 3);
        int leader = reporting(probe.leading).findFirst().orElseThrow();
        var order = IntStream.range(0, 3).mapToObj(i -> (leader + i) % 3).toList();
        return new ServerGroup(name, firstPort + leader,
                order.stream().map(processes::get).toList(), compiles);
    }

    /// Returns the ports for clients, beginning with the leader's.
    List<Integer> ports() {
        int leader = restore().port() - firstPort;
        return IntStream.range(0, 3).mapToObj(i -> firstPort + (leader + i) % 3).toList();
    }

    private IntStream reporting(String text) {
        return IntStream.range(0, 3).filter(i -> probe.finds(text, firstPort + i));
    }
}
