package org.bellwether.bench.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Three nodes of Bellwether, started as a user does: one with `--new`, and two with `--join`.
final class BellNodes {
    static final String MEMORY_LIMIT = "4g";
    private static final Duration START_MAX = Duration.ofMinutes(2);

    private final Launcher launcher;
    private final Path bell;
    private final Path folder;
    private String memoryLimit;
    private final int http;
    private final int resp;
    private final int peer;
    /// The first of the ports at which the nodes reach each other.
    private int advertisedPeer;
    private String firstTerm = "";
    private final List<Process> processes = new ArrayList<>();

    /// Builds the checkout if necessary, and starts nothing yet.
    BellNodes(Launcher launcher, Path checkout) {
        this(launcher, checkout, MEMORY_LIMIT);
    }

    BellNodes(Launcher launcher, Path checkout, String memoryLimit) {
        this.memoryLimit = memoryLimit;
        this.launcher = launcher;
        this.bell = checkout.resolve("bell");
        this.folder = launcher.newFolder();
        this.http = launcher.newPorts();
        this.resp = launcher.newPorts();
        this.peer = launcher.newPorts();
        this.advertisedPeer = peer;
        launcher.run(bell, "version");
    }

    /// Puts a delay between the nodes. Called before they start.
    void setRoundTrip(Duration time) {
        advertisedPeer = launcher.newPorts();
        var routes = IntStream.range(0, 3).mapToObj(i -> advertisedPeer + i + ":" + (peer + i));
        var proxy = launcher.start(Peers.java(), DelayProxy.class.getName(), time.toMillis(),
                routes.toList());
        BenchCluster.await("the proxy", START_MAX, () -> proxy.output().contains("ready"));
    }

    ServerGroup startAll(String name) {
        return startAll(name, resp, _ -> List.of());
    }

    /// Like [#startAll(String)]; the group has the port for the clients of etcd.
    ServerGroup startAllForEtcd(String name) {
        int etcd = launcher.newPorts();
        return startAll(name, etcd, node -> List.of("--etcd", at(etcd + node)));
    }

    private ServerGroup startAll(String name, int port, IntFunction<List<String>> options) {
        for (int node = 0; node < 3; node++) {
            var how = new ArrayList<>(node == 0 ? List.of("--new") : List.of("--join", at(http)));
            how.addAll(options.apply(node));
            processes.add(start(node, how));
        }
        BenchCluster.await("three voters", START_MAX,
                () -> status().split("\"voter\": ?true", -1).length == 4);
        firstTerm = term();
        return new ServerGroup(name, port, List.copyOf(processes), List.of(), true);
    }

    private String status() {
        return launcher.run(bell, "status", "--json", "--node", at(http));
    }

    private String term() {
        return Pattern.compile("\"term\": ?[0-9]+").matcher(status()).results().findFirst()
                .orElseThrow().group();
    }

    boolean hadElection() {
        return !term().equals(firstTerm);
    }

    /// Starts a node, and returns when it has answered a linearizable read.
    Process start(int node, List<String> how) {
        var program = launcher.start(bell, "serve", how, "--dir", folder.resolve("n" + node),
                "--memory-limit", memoryLimit, "--http", at(http + node), "--resp",
                at(resp + node),
                "--peer", at(peer + node), "--advertise-peer", at(advertisedPeer + node));
        BenchCluster.await("a node", START_MAX, () -> {
            if (!program.process().isAlive()) throw new IllegalStateException(program.output());
            return RedisLine.answers(resp + node, "EXISTS", "absent").equals(":0");
        });
        return program.process();
    }

    /// Stops a node, and returns the time from its next start until it serves.
    Duration restart(int node) {
        var old = processes.get(node);
        old.destroy();
        old.onExit().join();
        long began = System.nanoTime();
        processes.set(node, start(node, List.of()));
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /// Restarts one node after the other with another memory limit.
    ServerGroup restartAll(String limit) {
        memoryLimit = limit;
        for (int node = 0; node < 3; node++)
            restart(node);
        return transferTo(0);
    }

    /// Makes another node the leader, and returns the group that begins with it.
    ServerGroup transferTo(int node) {
        var name = "n" + (node + 1);
        launcher.run(bell, "transfer", name, "--node", at(http), "--timeout", "30s");
        var order = new ArrayList<>(processes);
        Collections.rotate(order, -node);
        return new ServerGroup(name, resp + node, order, List.of(), true);
    }

    /// Requires TLS and logins, and returns the nodes for a user with a prefix.
    ServerGroup secure(ServerGroup open) {
        var admin = List.of("--node", at(http), "--timeout", "30s");
        launcher.run(bell, "secure", "--require", admin);
        var password = Pattern.compile("password (\\S+)")
                .matcher(launcher.run(bell, "user", "add", "bench", "--prefix", "key:", admin));
        if (!password.find()) throw new IllegalStateException("`bell user add` shows no password");
        // A link that was dialed again may have moved the leadership.
        launcher.run(bell, "transfer", "n1", admin);
        return new ServerGroup(open.name(), resp, open.processes(),
                List.of("--tls", "--cacert", folder.resolve("n0/ca.pem").toString(), "--user",
                        "bench", "-a", password.group(1)),
                true);
    }

    int httpPort() {
        return http;
    }

    private static String at(int port) {
        return "127.0.0.1:" + port;
    }
}
