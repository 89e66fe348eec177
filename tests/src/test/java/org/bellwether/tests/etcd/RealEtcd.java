package org.bellwether.tests.etcd;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.etcd.Gateway;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.transport.Ports;

/// One `etcd` process on loopback.
final class RealEtcd implements AutoCloseable {
    final Address address;
    final Gateway gateway;
    private final BellProcess process;

    RealEtcd(Path dir) {
        this(dir, Ports.row(2));
    }

    /// @param port for clients; it also takes the next one
    RealEtcd(Path dir, int port) {
        assumeTrue(Terminal.has("etcd"), "etcd is not installed");
        var peer = "http://127.0.0.1:" + (port + 1);
        address = new Address("127.0.0.1", port);
        process = BellProcess.startAs(List.of("etcd"), "--data-dir", dir.toString(),
                "--listen-client-urls", "http://" + address, "--advertise-client-urls",
                "http://" + address, "--listen-peer-urls", peer, "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster", "default=" + peer);
        gateway = new Gateway(address);
        Await.until(process::text, () -> process.text().contains("serving insecure client requests")
                || process.text().contains("serving client traffic"));
    }

    @Override
    public void close() {
        gateway.close();
        process.close();
    }
}
