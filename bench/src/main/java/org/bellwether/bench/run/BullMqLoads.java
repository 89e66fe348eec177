package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The loads of `bench/bullmq.js`. One process of Node.js serves all turns, so that it stays warm.
final class BullMqLoads {
    /// Stands for an application with several processes. It divides the jobs in flight, and is a
    /// multiple of the number of nodes.
    static final int CLIENTS = 12;
    private static final List<String> PACKAGES = List.of("bullmq@6.9.0", "ioredis@5.8.2",
            "pg@8.16.3");

    private final Process node;

    /// Installs BullMQ, unless an earlier run has done so.
    ///
    /// @param arguments those of the script
    BullMqLoads(Launcher launcher, Path home, Object... arguments) throws IOException {
        var packages = home.resolve("bench/target").resolve(String.join("-", PACKAGES));
        if (!Files.exists(packages.resolve("package-lock.json")))
            launcher.run("npm", "install", "--prefix", packages, "--ignore-scripts", "--no-audit",
                    "--no-fund", PACKAGES);
        this.node = launcher.startPiped("env", "NODE_PATH=" + packages.resolve("node_modules"),
                "node", home.resolve("bench/bullmq.js"), List.of(arguments));
    }

    static boolean canRun() {
        return Launcher.isInstalled("npm");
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
            var fields = new ArrayList<Object>(
                    List.of(mode, time.toMillis(), jobsMax, clients, join(",", servers.ports())));
            var login = servers.login();
            if (login != null) fields.addAll(List.of(TlsLogin.USER, login.password(), login.ca()));
            node.outputWriter(UTF_8).append(join("\t", fields)).append('\n').flush();
            var reply = node.inputReader(UTF_8).readLine();
            if (reply == null) throw new EOFException("BullMQ has failed on " + servers.name());
            var words = reply.split(" ", -1);
            return new Load.Speed(Long.parseLong(words[0]), Double.parseDouble(words[1]),
                    Double.NaN);
        });
    }

    private static String join(String separator, List<?> fields) {
        return fields.stream().map(String::valueOf).collect(Collectors.joining(separator));
    }
}
