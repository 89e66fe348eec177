package org.bellwether.tests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.RespAddresses;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.Bootstrap.Founder;
import org.bellwether.server.folder.FolderCluster;
import org.bellwether.transport.Ports;

/// Up to four nodes in the process of the test, numbered from 1. They may be of different clusters.
public final class LocalServers implements AutoCloseable {
    private static final int NODES_MAX = 4;

    private final Path dir;
    private final int ports = Ports.row(3 * NODES_MAX);
    private final List<Server> started = new ArrayList<>();

    public LocalServers(Path dir) {
        this.dir = dir;
    }

    /// Returns the configuration of a node with a port for Redis clients.
    public static ServerConfig config(Path dir, Address http, Address peer, Address resp) {
        return new ServerConfig(dir, http, peer, false).withResp(resp, null,
                Consistency.LINEARIZABLE, null);
    }

    /// Starts a node that the caller closes. A new directory gets a cluster of one voter.
    public static Server startSingle(ServerConfig config) throws StartException {
        if (!Bootstrap.isNode(config.dir())) Bootstrap.createSingleNodeCluster(config, "n1", 1);
        return Server.start(config, Throwable::printStackTrace);
    }

    /// Creates a cluster of the first nodes, and starts them with ports for Redis clients.
    public List<Server> startCluster(int nodes) throws StartException {
        Bootstrap.createCluster(IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> new Founder(folder(number), "n" + number, http(number),
                        peer(number), new RespAddresses(resp(number), null)))
                .toList());
        var servers = new ArrayList<Server>();
        for (int number = 1; number <= nodes; number++)
            servers.add(startWithResp(number));
        return servers;
    }

    public Path folder(int number) {
        return dir.resolve("n" + number);
    }

    public Address http(int number) {
        return address(0, number);
    }

    private Address peer(int number) {
        return address(1, number);
    }

    public Address resp(int number) {
        return address(2, number);
    }

    private Address address(int kind, int number) {
        return new Address("127.0.0.1", ports + kind * NODES_MAX + number - 1);
    }

    public Founder node(int number) {
        return new Founder(folder(number), "n" + number, http(number), peer(number));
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
        return start(config(folder(number), http(number), peer(number), resp(number)), _ -> {},
                _ -> null);
    }

    public Server start(Founder node) throws StartException {
        return start(node, _ -> {}, _ -> null);
    }

    public Server start(Founder node, Consumer<Throwable> onHalt, FolderCluster.Check check)
            throws StartException {
        return start(new ServerConfig(node.dir(), node.http(), node.peer(), false), onHalt, check);
    }

    private Server start(ServerConfig config, Consumer<Throwable> onHalt, FolderCluster.Check check)
            throws StartException {
        var server = Server.start(config.withStorage(StorageKind.MEMORY), onHalt, check);
        started.add(server);
        return server;
    }

    @Override
    public void close() {
        started.forEach(Server::close);
    }
}
