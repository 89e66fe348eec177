package org.bellwether.bench.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three nodes of Bellwether, started as a user does: one with `--new`, and two with `--join`.
final class BellNodes {
    static final String MEMORY_LIMIT = "4g";
    static final String DEPLOYED_MEMORY_LIMIT = "2g";
    private static final Duration START_MAX = Duration.ofMinutes(2);

    private final Launcher launcher;
    private final Path bell;
    private final List<Path> directories;
    private String memoryLimit;
    private final int http;
    private final int resp;
    private final int peer;
    /// The first of the ports at which the nodes reach each other.
    private int advertisedPeer;
    private String expectedTerm = "";
    private IntFunction<List<String>> prefix = _ -> List.of();
    private @Nullable TlsLogin login;
    private boolean spreadsClients;
    private DiskModel disks = DiskModel.SLEEP;
    private final List<Process> processes = new ArrayList<>();

    /// Builds the checkout if necessary, and starts nothing yet.
    BellNodes(Launcher launcher, Path checkout) {
        this(launcher, checkout, MEMORY_LIMIT);
    }

    BellNodes(Launcher launcher, Path checkout, String memoryLimit) {
        this.memoryLimit = memoryLimit;
        this.launcher = launcher;
        this.bell = checkout.resolve("bell");
        this.directories = new ArrayList<>(Collections.nCopies(3, launcher.newDirectory()));
        this.http = launcher.newPorts();
        this.resp = launcher.newPorts();
        this.peer = launcher.newPorts();
        this.advertisedPeer = peer;
        launcher.run(bell, "version");
    }

    /// Chooses the disks of a deployed cluster. Called before it starts.
    BellNodes on(DiskModel model) {
        disks = model;
        return this;
    }

    /// Puts a delay between the nodes. Called before they start.
    void setRoundTrip(Duration time) {
        advertisedPeer = DelayProxy.start(launcher, time, List.of(peer, peer + 1, peer + 2));
    }

    /// Puts words before the command of each node that starts later, such as those of `env`.
    void addPrefix(IntFunction<List<String>> words) {
        var inner = prefix;
        prefix = node -> Stream.concat(words.apply(node).stream(), inner.apply(node).stream())
                .toList();
    }

    /// Starts the nodes as the manual says for production: with TLS, a login and redelivery.
    /// Their disks are slowed, and the clients are spread over all nodes.
    ServerGroup startDeployed(String name) {
        startDeployedWithoutTls(name);
        return secure(name);
    }

    ServerGroup startDeployedWithoutTls(String name) {
        var own = Stream.generate(() -> disks.create(launcher)).limit(3).toList();
        for (int node = 0; node < 3; node++)
            directories.set(node, own.get(node).directory());
        addPrefix(node -> own.get(node).prefix());
        spreadsClients = true;
        startAll(name);
        admin("config", "redeliver-auto", "yes");
        return group(name, 0);
    }

    /// Starts the nodes with their defaults. The leader gets all clients.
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
        Polling.await("three voters", START_MAX,
                () -> status().split("\"voter\": ?true", -1).length == 4);
        expectedTerm = term();
        return new ServerGroup(name, port, List.copyOf(processes), true);
    }

    /// Runs a command of `bell` through the first node, and returns its output.
    String admin(Object... words) {
        return launcher.run(bell, List.of(words), "--node", at(http), "--timeout", "30s");
    }

    private String status() {
        return admin("status", "--json");
    }

    private String term() {
        return Pattern.compile("\"term\": ?[0-9]+").matcher(status()).results().findFirst()
                .orElseThrow().group();
    }

    boolean hadElection() {
        return !term().equals(expectedTerm);
    }

    /// Starts a node, and returns when it has answered a linearizable read.
    Process start(int node, List<String> how) {
        var program = launch(node, how);
        Polling.await("a node", START_MAX, () -> {
            if (!program.process().isAlive()) throw new IllegalStateException(program.output());
            return RedisLine.answers(resp + node, login, "EXISTS", "absent").equals(":0");
        });
        return program.process();
    }

    /// Starts a node, and returns at once.
    Launcher.Program launch(int node, List<String> how) {
        return launcher.start(prefix.apply(node), bell, "serve", how, "--dir", dirOf(node),
                "--memory-limit", memoryLimit, "--http", at(http + node), "--resp",
                at(resp + node),
                "--peer", at(peer + node), "--advertise-peer", at(advertisedPeer + node));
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

    /// Restarts the nodes that have exited, and makes the first one the leader.
    ServerGroup restore(String name) {
        for (int node = 0; node < 3; node++) {
            if (!processes.get(node).isAlive()) restart(node);
        }
        transferTo(0);
        return group(name, 0);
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
        admin("transfer", name);
        expectedTerm = term();
        return group(name, node);
    }

    private ServerGroup group(String name, int leader) {
        var order = IntStream.range(0, 3).mapToObj(i -> (leader + i) % 3).toList();
        var ports = order.stream().limit(spreadsClients ? 3 : 1).map(node -> resp + node).toList();
        return new ServerGroup(name, ports, order.stream().map(processes::get).toList(), login,
                true);
    }

    /// Requires TLS and logins.
    ServerGroup secure(String name) {
        admin("secure", "--require");
        var password = Pattern.compile("password (\\S+)")
                .matcher(admin("user", "add", TlsLogin.USER, "--prefix", ""));
        if (!password.find()) throw new IllegalStateException("`bell user add` shows no password");
        login = TlsLogin.of(password.group(1), dirOf(0).resolve("ca.pem"));
        // A link that was dialed again may have moved the leadership.
        transferTo(0);
        return group(name, 0);
    }

    Path dirOf(int node) {
        return directories.get(node).resolve("n" + node);
    }

    int httpPort() {
        return http;
    }

    private static String at(int port) {
        return "127.0.0.1:" + port;
    }
}
