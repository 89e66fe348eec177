package org.bellwether.tests.etcd;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.etcd.EtcdPort;
import org.bellwether.etcd.Gateway;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.tests.harness.Await;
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
        int port = Ports.row(4);
        address = new Address("127.0.0.1", port);
        resp = new Address("127.0.0.1", port + 1);
        http = new Address("127.0.0.1", port + 2);
        var config = new ServerConfig(dir, http, new Address("127.0.0.1", port + 3), false)
                .withResp(resp, null, Consistency.LINEARIZABLE, null)
                .withFrontEnd(EtcdPort.at(address, null, List.of()));
        Bootstrap.createSingleNodeCluster(config, "n1", 1);
        server = Server.start(config, _ -> {
        });
        gateway = new Gateway(address);
        Await.until("the port to be announced",
                () -> gateway.post("cluster/member/list", "").body().contains("clientURLs"));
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
