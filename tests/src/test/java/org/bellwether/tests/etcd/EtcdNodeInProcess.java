package org.bellwether.tests.etcd;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.etcd.EtcdPort;
import org.bellwether.etcd.Gateway;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.server.config.StartException;
import org.bellwether.testing.Await;
import org.bellwether.testing.TestHttp;
import org.bellwether.transport.Ports;
import redis.clients.jedis.Jedis;

/// A cluster of one node with a port for the clients of etcd, in the process of the test.
final class EtcdNodeInProcess implements AutoCloseable {
    final Address address;
    final Address resp;
    final Address http;
    final Gateway gateway;
    private final Server server;

    EtcdNodeInProcess(Path dir) throws StartException {
        this(dir, Ports.row(4));
    }

    /// @param port the first of four
    EtcdNodeInProcess(Path dir, int port) throws StartException {
        address = new Address("127.0.0.1", port);
        resp = new Address("127.0.0.1", port + 1);
        http = new Address("127.0.0.1", port + 2);
        var config = LocalServers.config(dir, http, new Address("127.0.0.1", port + 3), resp)
                .withFrontEnd(EtcdPort.at(address, null, List.of()));
        server = LocalServers.startSingle(config);
        gateway = new Gateway(address);
        Await.until("the port to be announced",
                () -> gateway.post("cluster/member/list", "").body().contains("clientURLs"));
    }

    /// Sends a request to the HTTP API.
    ///
    /// @param line    the method and the target
    /// @param headers names and values
    HttpResponse<String> ask(String line, String body, String... headers) {
        var words = line.split(" ", 2);
        var request = TestHttp.request(words[0], http, words[1], body);
        return gateway.send(headers.length == 0 ? request : request.headers(headers),
                HttpResponse.BodyHandlers.ofString());
    }

    /// Returns the first text or number with this name in a successful JSON response.
    static String field(HttpResponse<String> response, String name) {
        var found = Pattern.compile('"' + name + "\":\"?([^\",}]+)").matcher(response.body());
        assertTrue(response.statusCode() < 300 && found.find(), response::body);
        return found.group(1);
    }

    Jedis redis() {
        return new Jedis(resp.host(), resp.port(), Await.TIMEOUT_MILLIS);
    }

    @Override
    public void close() {
        gateway.close();
        server.close();
    }
}
