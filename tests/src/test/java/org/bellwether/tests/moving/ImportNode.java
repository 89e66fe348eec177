package org.bellwether.tests.moving;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.server.config.StartException;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;
import redis.clients.jedis.Jedis;

/// A cluster of one node in the process of the test, and `bell` commands for it.
final class ImportNode implements AutoCloseable {
    final Address resp;
    final Address http;
    private final Server server;

    ImportNode(Path dir) throws StartException {
        this(dir, Ports.row(3));
    }

    /// @param port for Redis clients; the node also takes the next two
    ImportNode(Path dir, int port) throws StartException {
        resp = new Address("127.0.0.1", port);
        http = new Address("127.0.0.1", port + 1);
        var peer = new Address("127.0.0.1", port + 2);
        server = LocalServers.startSingle(LocalServers.config(dir, http, peer, resp));
        Await.until("the node",
                () -> Typed.run(withNode("import", "status")).contains("imports nothing"));
    }

    /// Runs `bell` in this process, and returns its output.
    String run(int exitCode, Object... arguments) {
        return Typed.run(exitCode, withNode(arguments));
    }

    BellProcess start(Object... arguments) {
        return BellProcess.start(withNode(arguments));
    }

    private String[] withNode(Object... arguments) {
        return Stream.concat(Stream.of(arguments), Stream.of("--node=" + http))
                .map(Object::toString).toArray(String[]::new);
    }

    Jedis connect() {
        return new Jedis(resp.host(), resp.port(), Await.TIMEOUT_MILLIS);
    }

    @Override
    public void close() {
        server.close();
    }
}
