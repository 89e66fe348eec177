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

    BullMqLoads(Launcher launcher, Path home) throws IOException {
        this.script = new NodeJsScript(launcher, home, "bullmq.js");
    }

    /// Returns a load that adds jobs, and one that finishes all of them.
    List<Load> both() {
        return List.of(load("added"), load("finished"));
    }

    private Load load(String mode) {
        return new Load("BullMQ, jobs " + mode, (servers, time, _) -> {
            var ports = servers.ports().stream().map(String::valueOf)
                    .collect(Collectors.joining(","));
            return script.runTurn(servers, mode, time.toMillis(), CLIENTS, ports);
        });
    }
}
