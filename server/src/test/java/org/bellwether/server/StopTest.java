package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.Tables;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class StopTest {
    private static final Bytes KEY = Bytes.utf8("k");

    /// With many keys, applying the end of the log again takes most of the time of a start.
    @Test
    void stoppedNodeHasSavedItsTables(@TempDir Path dir) throws Exception {
        int port = Ports.row(2);
        Bootstrap.createCluster(List.of(new Bootstrap.Founder(dir, "n1",
                new Address("127.0.0.1", port), new Address("127.0.0.1", port + 1))));
        try (var server = Server.start(new ServerConfig(dir, null, null, false), why -> {
            throw new AssertionError(why);
        })) {
            var client = server.client(Runnable::run);
            Outcome outcome;
            do {
                outcome = client.write(new Command.Put(KEY, KEY), Duration.ofSeconds(10)).get();
            } while (outcome instanceof Outcome.Overloaded || outcome instanceof Outcome.NotLeader);
        }
        try (var tables = Tables.open(dir, StorageKind.ROCKSDB)) {
            var saved = tables.storage().get(KEY);
            assertEquals(KEY, saved == null ? null : saved.value());
        }
    }
}
