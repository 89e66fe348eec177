package org.bellwether.tests.failover;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.server.config.StartException;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.FaultyDisks;
import org.bellwether.tests.harness.PeerRelays;
import org.bellwether.tests.harness.SmallDisk;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.tests.manual.ManualPage;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/// A secure cluster with default timing and settings, and the manual's configuration of HAProxy.
final class BellwetherServers implements ReplicatedServers {
    private static final int DISK_MEBIBYTES = 1_000;
    /// Less than a node keeps free.
    private static final int LEFT_MEBIBYTES = 50;

    private final SmallDisk smallDisk;
    private final PeerRelays network = new PeerRelays();
    private final FaultyDisks disks;
    private final TestCluster cluster;
    private final Path caFile;
    /// The output of the processes that have ended, by node.
    private final Map<Integer, List<String>> output = new TreeMap<>();

    /// @param hasSmallDisks whether [#fillDisks] works. The nodes then lose their data at a restart
    BellwetherServers(Path dir, boolean hasSmallDisks) throws IOException, StartException {
        disks = new FaultyDisks(dir);
        smallDisk = new SmallDisk(dir);
        // Only partitions need the relays, which cost CPU time and delay each new connection.
        cluster = TestCluster.secureForFaults(
                FailoverRun.hasPartitions() ? network::routeTo : UnaryOperator.identity(),
                hasSmallDisks ? smallDisk.before(DISK_MEBIBYTES) : disks.wrapper(), dir, "--drain",
                "2s");
        caFile = dir.resolve("ca.pem");
    }

    void saveCaFile() throws IOException, InterruptedException {
        Files.writeString(caFile, cluster.get(awaitHealthy(), "/v1/ca.pem"));
    }

    /// After this, a failure repeats none of the earlier jobs.
    void awaitPopsConfirmed() {
        try (var client = connect(awaitHealthy())) {
            Await.until("all pops to be confirmed",
                    () -> client.info("stats").contains("redelivery_kept_pops:0"));
        }
    }

    /// Counts those of the running processes.
    long returnedPops() {
        return NODES.stream().mapToLong(node -> {
            try (var client = connect(node)) {
                return Long.parseLong(client.info("stats")
                        .replaceAll("(?s).*redelivery_returned_pops:(\\d+).*", "$1"));
            }
        }).sum();
    }

    /// Keeps the disks of all nodes full while `meanwhile` runs.
    void fillDisks(boolean leavesSpace, Runnable meanwhile) {
        try {
            for (int node : NODES)
                smallDisk.fill(cluster.process(node), leavesSpace ? LEFT_MEBIBYTES : 0);
            awaitWrites(false);
            meanwhile.run();
            for (int node : NODES)
                smallDisk.makeRoom(cluster.process(node));
            awaitWrites(true);
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /// A node notices a full disk when it needs more of it.
    private void awaitWrites(boolean areAccepted) {
        try (var client = connect(awaitHealthy())) {
            Await.eagerly(areAccepted ? "writes to resume" : "a refusal", () -> {
                try {
                    client.set("ballast", UUID.randomUUID().toString().repeat(1_000));
                    return areAccepted;
                } catch (JedisDataException refused) {
                    return !areAccepted && String.valueOf(refused.getMessage()).startsWith("OOM");
                }
            });
        }
    }

    @SuppressWarnings("deprecation") // The replacement takes no SSLContext.
    private Jedis connect(int node) {
        try {
            var tls = ClientTls.trusting(Files.readString(caFile));
            return new Jedis("127.0.0.1", cluster.resp(node).port(),
                    DefaultJedisClientConfig.builder().ssl(true)
                            .sslSocketFactory(tls.context().getSocketFactory()).user(USER)
                            .password(PASSWORD).serverDefaultProtocol()
                            .timeoutMillis(Await.TIMEOUT_MILLIS).build());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    @Override
    public Path caFile() {
        return caFile;
    }

    @Override
    public List<Integer> sentinelPorts() {
        return NODES.stream().map(node -> cluster.resp(node).port()).toList();
    }

    @Override
    public String haProxyConfig(int port) throws IOException {
        var config = ManualPage.block(Path.of("../docs/one-address.md"), "haproxy", "")
                .replace(":6379", ":" + port).replace("port 7401 ", "")
                .replace("/etc/haproxy/ca.pem", caFile.toString());
        for (int node : NODES) {
            config = config.replace("10.0.0." + node + ":6401",
                    cluster.resp(node) + " port " + cluster.http(node).port());
        }
        return config;
    }

    @Override
    public int awaitLeader(List<Integer> among) {
        return cluster.awaitLeader(among);
    }

    @Override
    public int awaitHealthy() {
        NODES.forEach(cluster::awaitReady);
        return awaitLeader(NODES);
    }

    @Override
    public void signal(int node, String name) {
        cluster.signal(node, name);
    }

    @Override
    public void restart(int node) {
        var process = cluster.process(node);
        cluster.awaitExit(node);
        keepOutput(node, process);
        cluster.start(node);
    }

    private void keepOutput(int node, BellProcess process) {
        output.computeIfAbsent(node, _ -> new ArrayList<>()).addAll(process.lines());
    }

    @Override
    public void handOver(int leader) {
        try (var client = connect(leader)) {
            client.sentinelFailover("mymaster");
        }
    }

    @Override
    public void resume(int node) {
        signal(node, "CONT");
    }

    @Override
    public void stallDisk(int node, Runnable meanwhile) {
        disks.stall(cluster.process(node), meanwhile);
    }

    void transferTo(int node) {
        Await.until("n" + node + " to lead", () -> {
            try {
                cluster.call(awaitHealthy(), "POST", "/v1/cluster/transfer?to=n" + node,
                        new byte[0]);
                return awaitHealthy() == node;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    /// Cuts a node off from its peers, but not from its clients, while `meanwhile` runs.
    void isolate(int node, Runnable meanwhile) {
        network.isolate(cluster.peer(node), cluster.process(node).pid());
        meanwhile.run();
        network.heal();
    }

    @Override
    public void close() throws IOException {
        cluster.processes().forEach(this::keepOutput);
        cluster.close();
        network.close();
        for (var each : output.entrySet())
            Files.write(logs().resolve("n" + each.getKey() + ".log"), each.getValue());
    }
}
