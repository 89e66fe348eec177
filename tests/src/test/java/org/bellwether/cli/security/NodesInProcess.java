package org.bellwether.cli.security;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.RespAddresses;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.Bootstrap.Founder;
import org.bellwether.transport.Ports;

/// Three nodes of an open cluster in the process of the test, numbered from 1, for tests of commands that need no node to die.
final class NodesInProcess implements AutoCloseable {
    private static final int NODES = 3;

    private final Path dir;
    private final int ports = Ports.row(3 * NODES);
    private final Map<Integer, Server> running = new TreeMap<>();

    NodesInProcess(Path dir) throws StartException {
        this.dir = dir;
        Bootstrap.createCluster(IntStream.rangeClosed(1, NODES)
                .mapToObj(node -> new Founder(folder(node), "n" + node, http(node), port(1, node),
                        new RespAddresses(resp(node), null)))
                .toList());
        for (int node = 1; node <= NODES; node++)
            start(node);
    }

    private Address port(int kind, int node) {
        return new Address("127.0.0.1", ports + kind * NODES + node - 1);
    }

    Address http(int node) {
        return port(0, node);
    }

    Address resp(int node) {
        return port(2, node);
    }

    Path folder(int node) {
        return dir.resolve("n" + node);
    }

    void start(int node) throws StartException {
        running.put(node, Server.start(new ServerConfig(folder(node), null, null, false)
                .withStorage(StorageKind.MEMORY)
                .withResp(resp(node), null, Consistency.LINEARIZABLE, null), _ -> {}));
    }

    void stop(int node) {
        requireNonNull(running.remove(node)).close();
    }

    KeyValueClient client(int node) {
        return requireNonNull(running.get(node)).client(Runnable::run);
    }

    @Override
    public void close() {
        running.values().forEach(Server::close);
    }
}
