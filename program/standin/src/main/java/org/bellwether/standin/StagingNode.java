package org.bellwether.standin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.server.Server;
import org.bellwether.server.config.PublicAddresses;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.AccessFiles;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.transfer.importing.ImportException;
import org.bellwether.transfer.resp.Endpoint;

/// Runs a node only to load libraries, or for an export. It listens on random loopback ports, so neither
/// applications nor health checks find it. It advertises its usual addresses, so its membership
/// stays as it is.
final class StagingNode {
    private static final String LOOPBACK = "127.0.0.1";

    /// Work on the node's Redis port.
    @FunctionalInterface
    interface PortTask<T> {
        T run(Endpoint node) throws IOException;
    }

    private StagingNode() {}

    /// Returns the task's result when the node has stopped.
    ///
    /// @param usual has the node's directory, storage engine, memory and placement
    static <T> T run(ServerConfig usual, PublicAddresses advertised, PortTask<T> task)
            throws StartException, IOException {
        // The port stays reserved during the start, or another socket could get it meanwhile.
        var reserved = new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK));
        var resp = new Address(LOOPBACK, reserved.getLocalPort());
        Server.Preparation release = _ -> reserved.close();
        var result = new CompletableFuture<T>();
        var config = config(usual, advertised, resp);
        try (reserved;
                var _ = Server.start(NodeDirectory.open(config), config,
                        result::completeExceptionally, release)) {
            var node = endpoint(usual.dir(), resp);
            // A task may wait for a halted node without end, so it has a thread of its own.
            return result.completeAsync(() -> {
                try {
                    return task.run(node);
                } catch (IOException failed) {
                    throw new CompletionException(failed);
                }
            }, Thread.ofPlatform().daemon().name("staging")::start).join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof ImportException refused) throw refused;
            if (failed.getCause() instanceof Failure refused) throw refused;
            if (failed.getCause() instanceof IOException broken) throw broken;
            throw new IOException(failed.getCause());
        }
    }

    private static ServerConfig config(ServerConfig usual, PublicAddresses advertised,
            Address resp) {
        var noPort = new Address(LOOPBACK, 0);
        return new ServerConfig(usual.dir(), noPort, noPort, false)
                .withAdvertised(advertised.http(), advertised.peer())
                .withResp(resp, advertised.resp().standalone(), Consistency.LINEARIZABLE, null)
                .withStorage(usual.storage()).withMemory(usual.memory())
                .withPlacement(usual.placement());
    }

    private static Endpoint endpoint(Path dir, Address resp) throws IOException {
        var access = AccessFiles.read(dir);
        if (access == null) return new Endpoint(resp, null, Endpoint.Account.NONE);
        var trust = ClientTls.trusting(access.authorities());
        return new Endpoint(resp, new Endpoint.Tls(trust.context(), ClientTls.SERVER_NAME),
                new Endpoint.Account(ClusterSecurity.NODE_USER, Bytes.utf8(access.token())));
    }
}
