package org.bellwether.tests.moving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.server.config.StartException;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.TestCluster;
import redis.clients.jedis.Jedis;

/// A cluster of three nodes, and the `bell` commands that move its data.
final class MovingCluster implements AutoCloseable {
    final TestCluster nodes;
    private final List<BellProcess> commands = new ArrayList<>();

    MovingCluster(Path dir) throws StartException {
        nodes = TestCluster.steadyWithRedis(dir, "--resp-flush");
        nodes.nodes().forEach(nodes::awaitReady);
    }

    /// Starts `bell`, with the nodes behind these arguments.
    BellProcess start(String... arguments) {
        var all = nodes.nodes().stream().map(node -> nodes.http(node).toString())
                .collect(Collectors.joining(","));
        var command = BellProcess.start(
                Stream.concat(Stream.of(arguments), Stream.of("--node", all))
                        .toArray(String[]::new));
        commands.add(command);
        return command;
    }

    /// Runs `bell`, and returns its output.
    String run(int exitCode, String... arguments) {
        var command = start(arguments);
        assertEquals(exitCode, command.awaitExit(), command::text);
        return command.text();
    }

    /// Starts an import, and returns when it follows its source.
    BellProcess follow(String... arguments) {
        var importer = start(
                Stream.concat(Stream.of("import"), Stream.of(arguments)).toArray(String[]::new));
        importer.awaitLine("the cluster follows");
        return importer;
    }

    Address resp() {
        return nodes
                .resp(nodes.nodes().stream().filter(nodes::isRunning).findFirst().orElseThrow());
    }

    Jedis connect() {
        return new Jedis(resp().host(), resp().port(), Await.TIMEOUT_MILLIS);
    }

    void killAndRestartLeader() {
        int leader = nodes.awaitLeader(nodes.nodes());
        nodes.kill(leader);
        nodes.awaitLeader(nodes.others(leader));
        nodes.restart(leader);
    }

    /// Returns when the Redis that follows the first node has all its data.
    void awaitReplica() {
        try (var node = connect()) {
            // A read lets the node catch up.
            node.dbSize();
            Await.until(() -> node.info("replication"),
                    () -> node.info("replication").contains("caught_up=1"));
        }
    }

    @Override
    public void close() {
        commands.forEach(command -> {
            System.out.println(command.text());
            command.close();
        });
        nodes.close();
    }
}
