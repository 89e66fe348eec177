package org.bellwether.tests.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.frontend.tls.ClientTls;
import org.bellwether.tests.harness.TestCluster;

/// The user `app` of `docs/installing.md`. A [LoadBalancer] adds its TLS and its login to the
/// connections of a program, which so has the permissions of a deployed application.
final class ApplicationUser implements LoadBalancer.Dialer {
    private static final String PASSWORD = TestCluster.ADMIN_PASSWORD;
    private static final String OK = "+OK\r\n";

    private final SocketFactory sockets;

    /// Adds the user to a secure cluster.
    ///
    /// @param settings names and values for `bell config`
    ApplicationUser(TestCluster cluster, Path dir, String... settings)
            throws IOException, InterruptedException {
        cluster.nodes().forEach(cluster::awaitReady);
        var ca = cluster.get(1, "/v1/ca.pem");
        sockets = ClientTls.trusting(ca).context().getSocketFactory();
        var password = Files.writeString(dir.resolve("password"), PASSWORD);
        var asAdmin = List.of("--node=https://" + cluster.http(1), "--user=admin", "--timeout=60s",
                "--ca=" + Files.writeString(dir.resolve("ca.pem"), ca),
                "--password-file=" + password);
        type(Stream.of("user", "add", "app", "--prefix=", "--new-password-file=" + password),
                asAdmin);
        type(Stream.concat(Stream.of("config"), Stream.of(settings)), asAdmin);
    }

    private static void type(Stream<String> command, List<String> options) {
        Typed.run(Exit.OK, Stream.concat(command, options.stream()).toArray(String[]::new));
    }

    @Override
    public Socket dial(Address node) throws IOException {
        var socket = sockets.createSocket(node.host(), node.port());
        try {
            socket.getOutputStream().write(("AUTH app " + PASSWORD + "\r\n").getBytes(UTF_8));
            var reply = new String(socket.getInputStream().readNBytes(OK.length()), UTF_8);
            if (!reply.equals(OK)) throw new IOException("the login failed: " + reply);
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }
}
