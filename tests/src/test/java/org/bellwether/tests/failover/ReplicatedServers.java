package org.bellwether.tests.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.tests.harness.TestCluster;

/// Three servers on loopback, numbered from 1, of which one leads. Clients use TLS and a password.
interface ReplicatedServers extends AutoCloseable {
    List<Integer> NODES = List.of(1, 2, 3);
    String USER = InitialSecurity.ADMIN;
    String PASSWORD = TestCluster.ADMIN_PASSWORD;

    Path caFile();

    List<Integer> sentinelPorts();

    String haProxyConfig(int port) throws IOException;

    /// Waits until these servers follow one of them, and returns it.
    int awaitLeader(List<Integer> among);

    /// Waits until the leader may fail, and returns it.
    int awaitHealthy();

    void signal(int node, String name);

    /// Starts a server again when its process has ended.
    void restart(int node);

    /// Returns when another server leads.
    void handOver(int leader);

    /// Lets a suspended server continue.
    void resume(int node);

    /// Blocks the fsyncs of a server while `meanwhile` runs.
    void stallDisk(int node, Runnable meanwhile);

    /// Returns the directory for the output of the run's programs, and creates it.
    default Path logs() throws IOException {
        return Files.createDirectories(Path.of("target/failover", getClass().getSimpleName()));
    }

    @Override
    void close() throws IOException;

    static List<Integer> others(int node) {
        return NODES.stream().filter(other -> other != node).toList();
    }
}
