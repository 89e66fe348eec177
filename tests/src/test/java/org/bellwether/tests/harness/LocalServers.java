package org.bellwether.tests.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Address;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap.Founder;
import org.bellwether.server.folder.FolderCluster;
import org.bellwether.transport.Ports;

/// Up to four nodes in the process of the test, numbered from 1. They may be of different clusters.
public final class LocalServers implements AutoCloseable {
    private final Path dir;
    private final int ports = Ports.row(8);
    private final List<Server> started = new ArrayList<>();

    public LocalServers(Path dir) {
        this.dir = dir;
    }

    public Founder node(int number) {
        return new Founder(dir.resolve("n" + number), "n" + number,
                new Address("127.0.0.1", ports + number - 1),
                new Address("127.0.0.1", ports + number + 3));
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

    public Server start(Founder node) throws StartException {
        return start(node, _ -> {}, _ -> null);
    }

    public Server start(Founder node, Consumer<Throwable> onHalt, FolderCluster.Check check)
            throws StartException {
        var server = Server.start(new ServerConfig(node.dir(), node.http(), node.peer(), false)
                .withStorage(StorageKind.MEMORY), onHalt, check);
        started.add(server);
        return server;
    }

    @Override
    public void close() {
        started.forEach(Server::close);
    }
}
