package org.bellwether.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.Bootstrap.Founder;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Assertions;

/// Up to four nodes in the process of the test, numbered from 1. They may be of different clusters.
public final class LocalServers implements AutoCloseable {
    private static final int NODES_MAX = 4;

    private final Path dir;
    private final int ports = Ports.row(4 * NODES_MAX);
    private final List<Server> started = new ArrayList<>();

    public LocalServers(Path dir) {
        this.dir = dir;
    }

    /// Returns the configuration of a node with a port for Redis clients.
    public static ServerConfig config(Path dir, Address http, Address peer, Address resp) {
        return new ServerConfig(dir, http, peer, false).withResp(resp, null,
                Consistency.LINEARIZABLE, null);
    }

    public ServerConfig config(int number) {
        return config(directory(number), http(number), peer(number), resp(number));
    }

    public ServerConfig inMemory(int number) {
        return config(number).withStorage(StorageKind.MEMORY);
    }

    /// Starts a node that the caller closes. A new directory gets a cluster of one voter.
    public static Server startSingle(ServerConfig config) throws StartException {
        if (!Bootstrap.isNode(config.dir())) Bootstrap.createSingleNodeCluster(config, "n1", 1);
        return startExisting(config);
    }

    /// Starts a node that the caller closes. Closing fails if the node leaves writes unsaved.
    public static Server startExisting(ServerConfig config) throws StartException {
        return Server.start(config, Assertions::fail);
    }

    /// Creates a cluster of the first nodes, and starts them with ports for Redis clients.
    public List<Server> startCluster(int nodes) throws StartException {
        return startCluster(nodes, this::inMemory);
    }

    /// Starts the first nodes, each as configured for its number. New directories get a cluster.
    public List<Server> startCluster(int nodes, IntFunction<ServerConfig> configOf)
            throws StartException {
        var configs = IntStream.rangeClosed(1, nodes).mapToObj(configOf).toList();
        if (!Bootstrap.isNode(directory(1))) {
            var founders = new ArrayList<Founder>();
            for (var config : configs)
                founders.add(Bootstrap.firstNode(config, "n" + (founders.size() + 1)));
            Bootstrap.createCluster(founders);
        }
        var servers = new ArrayList<Server>();
        for (var config : configs)
            servers.add(closeLater(startExisting(config)));
        return servers;
    }

    public Path directory(int number) {
        return dir.resolve("n" + number);
    }

    public Address http(int number) {
        return address(0, number);
    }

    public Address peer(int number) {
        return address(1, number);
    }

    public Address resp(int number) {
        return address(2, number);
    }

    /// Returns an address for a further protocol.
    public Address extra(int number) {
        return address(3, number);
    }

    private Address address(int kind, int number) {
        return new Address("127.0.0.1", ports + kind * NODES_MAX + number - 1);
    }

    public Founder node(int number) {
        return new Founder(directory(number), "n" + number, http(number), peer(number));
    }

    /// Copies the directory of a stopped node to that of another number, and returns that node.
    public Founder copy(Founder original, int number) throws IOException {
        var copy = node(number);
        try (var all = Files.walk(original.dir())) {
            for (var each : all.toList())
                Files.copy(each, copy.dir().resolve(original.dir().relativize(each)));
        }
        return copy;
    }

    public Server startWithResp(int number) throws StartException {
        return closeLater(startExisting(inMemory(number)));
    }

    public Server start(Founder node) throws StartException {
        return start(node, _ -> {});
    }

    public Server start(Founder node, Consumer<Throwable> onHalt) throws StartException {
        var config = new ServerConfig(node.dir(), node.http(), node.peer(), false);
        return closeLater(Server.start(config.withStorage(StorageKind.MEMORY), onHalt));
    }

    private Server closeLater(Server server) {
        started.add(server);
        return server;
    }

    @Override
    public void close() {
        started.forEach(Server::close);
    }
}
