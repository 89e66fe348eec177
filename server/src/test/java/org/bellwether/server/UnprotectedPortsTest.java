package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.frontend.security.PortPassword;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StorageKind;
import org.bellwether.testing.TestHttp;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class UnprotectedPortsTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({"0.0.0.0, true, true", "127.0.0.1, true, false", "0.0.0.0, false, false"})
    void statusNamesTheReachablePortsThatBypassThePassword(String peerHost, boolean hasPassword,
            boolean warns) throws Exception {
        int ports = Ports.row(3);
        var http = new Address("127.0.0.1", ports);
        var peer = new Address(peerHost, ports + 1);
        var config = new ServerConfig(dir, http, peer, true).withStorage(StorageKind.MEMORY)
                .withAdvertised(null, new Address("127.0.0.1", peer.port()))
                .withResp(new Address("127.0.0.1", ports + 2), null, Consistency.LINEARIZABLE,
                        hasPassword ? new PortPassword(List.of(Bytes.utf8("secret"))) : null);
        try (var _ = LocalServers.startSingle(config)) {
            var status = TestHttp.once(TestHttp.request("GET", http, "/v1/cluster")).body();
            assertEquals(warns, status.contains("keys are open on --peer " + peer + ";"), status);
        }
    }
}
