package org.bellwether.tests.redis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.NodeJs;
import org.bellwether.tests.harness.TestCluster;
import redis.clients.jedis.Jedis;

/// Three nodes, one plain address for each, and the programs that use them. The address of a node that has died leads to
/// another node.
public final class ApplicationCluster implements AutoCloseable {
    static final Path PROGRAMS = Path.of("src/test/resources/applications").toAbsolutePath();
    static final String PYTHON = "/usr/bin/python3";

    private final TestCluster cluster;
    private final Administrator admin;
    private final List<LoadBalancer> addresses = new ArrayList<>();
    private final List<LoadBalancer> nodeAddresses = new ArrayList<>();
    private final List<BellProcess> programs = new ArrayList<>();

    /// Starts a secure cluster with `--drop-in`, whose programs run as the [ApplicationUser].
    ///
    /// @param settings names and values for `bell config`
    static ApplicationCluster ofManual(Path dir, String... settings) throws Exception {
        return of(TestCluster.dropIn(dir), dir, settings);
    }

    /// Like [#ofManual], with the given nodes, which are closed with the result.
    static ApplicationCluster of(TestCluster cluster, Path dir, String... settings)
            throws Exception {
        try {
            var admin = new Administrator(cluster, dir);
            admin.addApplicationUser();
            admin.run(1,
                    Stream.concat(Stream.of("config"), Stream.of(settings)).toArray(String[]::new));
            return new ApplicationCluster(cluster, admin, ApplicationUser.dialer(cluster));
        } catch (Exception | AssertionError failed) {
            cluster.close();
            throw failed;
        }
    }

    private ApplicationCluster(TestCluster cluster, Administrator admin,
            LoadBalancer.Dialer dialer) {
        this.admin = admin;
        this.cluster = cluster;
        for (int node : cluster.nodes()) {
            addresses.add(new LoadBalancer(Stream
                    .concat(Stream.of(node), cluster.others(node).stream()).map(cluster::resp)
                    .toList(), dialer));
            nodeAddresses.add(new LoadBalancer(List.of(cluster.resp(node)), dialer));
        }
    }

    /// Returns whether a command exists and succeeds.
    static boolean succeeds(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    /// Returns the command that runs one of the programs for Node.js.
    public static List<String> node(String file) {
        return NodeJs.command(PROGRAMS.resolve(file));
    }

    /// Like [#node], for Python.
    public static List<String> python(String file) {
        return List.of(PYTHON, PROGRAMS.resolve(file).toString());
    }

    void configure(String setting, String value) {
        admin.run(1, "config", setting, value);
    }

    List<String> ports() {
        return addresses.stream().map(LoadBalancer::port).toList();
    }

    /// Returns a port for each node, which leads nowhere while that node is down.
    List<String> nodePorts() {
        return nodeAddresses.stream().map(LoadBalancer::port).toList();
    }

    /// Starts a program, which runs until the cluster is closed.
    BellProcess start(List<String> command, String... args) {
        var program = BellProcess.startAs(command, args);
        programs.add(program);
        return program;
    }

    /// Returns what the programs have printed behind a word, such as `done`.
    public static Stream<String> reported(List<BellProcess> programs, String word) {
        var beginning = word + " ";
        return programs.stream().flatMap(program -> program.lines().stream())
                .filter(line -> line.startsWith(beginning))
                .map(line -> line.substring(beginning.length()));
    }

    /// Connects to a node that runs.
    Jedis connect(int database) {
        int node = cluster.nodes().stream().filter(cluster::isRunning).findFirst().orElseThrow();
        int port = Integer.parseInt(nodePorts().get(node - 1));
        var client = new Jedis("127.0.0.1", port, Await.TIMEOUT_MILLIS);
        client.select(database);
        return client;
    }

    /// Returns whether a node has logged a write over a limit. Some libraries hide that error.
    boolean hasRefusedWrite() {
        return cluster.nodes().stream().filter(cluster::isRunning)
                .anyMatch(node -> cluster.text(node).contains("refused a write from"));
    }

    /// Returns when the other nodes have a new leader.
    void killLeader() {
        int leader = cluster.awaitLeader(cluster.nodes());
        cluster.kill(leader);
        cluster.awaitLeader(cluster.others(leader));
    }

    /// Kills each node in turn, and starts it again.
    void restartEach(IntConsumer afterRestart) {
        for (int node : cluster.nodes()) {
            cluster.kill(node);
            cluster.restart(node);
            afterRestart.accept(node);
        }
    }

    int unansweredPops() {
        return addresses.stream().mapToInt(LoadBalancer::unansweredPops).sum();
    }

    /// Returns the errors that the programs have reported and that a failover does not explain.
    List<String> refusals() {
        return complaints().lines().filter(line -> line.matches(".*\\b(ERR|WRONGTYPE|NOPERM) .*"))
                .toList();
    }

    /// Returns the output of all programs without their reports of success.
    private String complaints() {
        return programs.stream().flatMap(program -> program.lines().stream())
                .filter(line -> !line.matches("ready|(added|done|held|saved) .*"))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() throws IOException {
        System.out.println(complaints());
        cluster.nodes().stream().filter(cluster::isRunning).map(cluster::text)
                .forEach(System.out::println);
        programs.forEach(BellProcess::close);
        for (var address : addresses)
            address.close();
        for (var address : nodeAddresses)
            address.close();
        cluster.close();
    }
}
