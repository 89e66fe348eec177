package org.bellwether.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Tables;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class StopTest {
    private static final Bytes KEY = Bytes.utf8("k");

    /// With many keys, applying the end of the log again takes most of the time of a start.
    @Test
    void stoppedNodeHasSavedItsTables(@TempDir Path dir) throws Exception {
        var config = new LocalServers(dir).config(1);
        try (var server = LocalServers.startSingle(config)) {
            var client = server.client(Runnable::run);
            Outcome outcome;
            do {
                outcome = client.write(new Command.Put(KEY, KEY), Duration.ofSeconds(10)).get();
            } while (outcome instanceof Outcome.Overloaded || outcome instanceof Outcome.NotLeader);
        }
        try (var tables = Tables.open(config.dir(), StorageKind.ROCKSDB)) {
            var saved = tables.storage().get(KEY);
            assertEquals(KEY, saved == null ? null : saved.value());
        }
    }
}
