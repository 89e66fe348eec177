package org.bellwether.bench.run;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The loads of `bench/bullmq.js`. [#finished] works off the jobs that [#added] has left.
final class BullMqLoads {
    private static final List<String> PACKAGES = List.of("bullmq@6.9.0", "ioredis@5.8.2",
            "pg@8.16.3");

    private final Launcher launcher;
    private final Path script;
    private final Path packages;

    /// Installs BullMQ, unless an earlier run has done so.
    BullMqLoads(Launcher launcher, Path home) {
        this.launcher = launcher;
        this.script = home.resolve("bench/bullmq.js");
        this.packages = home.resolve("bench/target").resolve(String.join("-", PACKAGES));
        if (!Files.exists(packages.resolve("package-lock.json")))
            launcher.run("npm", "install", "--prefix", packages, "--ignore-scripts", "--no-audit",
                    "--no-fund", PACKAGES);
    }

    static boolean canRun() {
        return Launcher.isInstalled("npm");
    }

    List<Load> both() {
        return List.of(added(Integer.MAX_VALUE), finished());
    }

    Load added(int jobsMax) {
        return load("added", jobsMax);
    }

    Load finished() {
        return load("finished", Integer.MAX_VALUE);
    }

    private Load load(String mode, int jobsMax) {
        return new Load("BullMQ, jobs " + mode, (servers, time, _) -> {
            var output = launcher.run("env", "NODE_PATH=" + packages.resolve("node_modules"),
                    "node", script, servers.port(), mode, time.toMillis(), jobsMax,
                    servers.name().startsWith("PostgreSQL") ? PostgresServers.POOL : List.of());
            var words = output.strip().lines().toList().getLast().split(" ", -1);
            return new Load.Speed(Long.parseLong(words[0]), Double.parseDouble(words[1]),
                    Double.NaN);
        });
    }
}
