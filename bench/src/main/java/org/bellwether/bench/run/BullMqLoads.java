package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// The loads of `bench/bullmq.js`.
final class BullMqLoads {
    /// Stands for an application with several processes. It divides the jobs in flight, and is a
    /// multiple of the number of nodes.
    static final int CLIENTS = 12;

    private final NodeJsScript script;

    /// @param arguments those of the script
    BullMqLoads(Launcher launcher, Path home, Object... arguments) throws IOException {
        this.script = new NodeJsScript(launcher, home, "bullmq.js", arguments);
    }

    /// Returns a load that adds jobs, and one that finishes all of them.
    List<Load> both(int clients) {
        return both(clients, Integer.MAX_VALUE);
    }

    List<Load> both(int clients, int jobsMax) {
        return List.of(load("added", clients, jobsMax), load("finished", clients, jobsMax));
    }

    private Load load(String mode, int clients, int jobsMax) {
        var name = clients == 1 ? "BullMQ, " + mode + ", one client" : "BullMQ, jobs " + mode;
        return new Load(name, (servers, time, _) -> {
            var ports = servers.ports().stream().map(String::valueOf)
                    .collect(Collectors.joining(","));
            return script.runTurn(servers, mode, time.toMillis(), jobsMax, clients, ports);
        });
    }
}
