package org.bellwether.etcd.rpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.etcd.EtcdCluster;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class StalledSnapshotTest {
    @Test
    void clientThatReadsNothingForFiveMinutesIsDisconnected(@TempDir Path dir) throws Exception {
        try (var cluster = new EtcdCluster(dir, 1);
                var client = new Socket(cluster.gateway().address().host(),
                        cluster.gateway().address().port())) {
            var value = new byte[1_000_000];
            new Random(1).nextBytes(value);
            for (int i = 0; i < 12; i++)
                cluster.write(new Command.Put(Bytes.utf8("k" + i), Bytes.wrap(value)));
            client.getOutputStream()
                    .write("POST /v3/maintenance/snapshot HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
            assertEquals('H', client.getInputStream().read());

            assertEquals(1, connectionsAfter(Duration.ofMinutes(2), cluster));
            Await.eagerly("the end of the connection",
                    () -> connectionsAfter(Duration.ofMinutes(6), cluster) == 0);
        }
    }

    private static int connectionsAfter(Duration time, EtcdCluster cluster) {
        return cluster.withPort(port -> {
            ((RpcServer) port).checkConnections(System.nanoTime() + time.toNanos());
            return port.clientPort().connectionCount();
        });
    }
}
