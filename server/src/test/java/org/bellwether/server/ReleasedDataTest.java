package org.bellwether.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipInputStream;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.StoreFutures;
import org.bellwether.api.Versioned;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.offline.BackupRestore;
import org.bellwether.server.offline.BackupRestore.NewCluster;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Opens a data folder and a backup that the program of commit 0092221 wrote with the same keys, upgrades them, and checks
/// every key.
@Timeout(60)
class ReleasedDataTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /// The key was written with a lifetime of an hour, and the data was saved at most ten seconds later.
    private static final Duration LEFT_MIN = Duration.ofMinutes(59);

    @TempDir
    Path dir;

    private static InputStream resource(String name) {
        return Objects.requireNonNull(
                ReleasedDataTest.class.getResourceAsStream("/released/" + name), name);
    }

    private ServerConfig config() {
        int port = Ports.row(2);
        return new ServerConfig(dir.resolve("n1"), new Address("127.0.0.1", port),
                new Address("127.0.0.1", port + 1), false);
    }

    private static Server start(ServerConfig config) throws Exception {
        return Server.start(config, why -> {
            throw new AssertionError(why);
        });
    }

    private static Map<String, String> expected() {
        var keys = new HashMap<String, String>();
        for (int i = 1; i <= 50; i++)
            keys.put("many:" + i, String.valueOf(i));
        keys.putAll(Map.of("renamed", "value", "hour", "v", "date", "v", "clé", "größe", "binary",
                "a\u0001b", "counter", "42", "padded", "\0\0\0\0\0x"));
        return keys;
    }

    private static Versioned find(StoreFutures client, String key) {
        var outcome = client.read(new Read.Get(Bytes.utf8(key)), Consistency.LINEARIZABLE, TIMEOUT)
                .join();
        var result = assertInstanceOf(Outcome.Applied.class, outcome, key).result();
        return assertInstanceOf(Result.Found.class, result, key).value();
    }

    private static void upgrade(StoreFutures client) {
        Outcome outcome;
        do {
            outcome = client.write(new Command.Upgrade(), TIMEOUT).join();
        } while (outcome instanceof Outcome.Overloaded || outcome instanceof Outcome.NotLeader);
        assertInstanceOf(Outcome.Applied.class, outcome);
    }

    private static void check(StoreFutures client) {
        expected().forEach((key, value) -> assertEquals(value,
                new String(find(client, key).value().array(), UTF_8), key));
        long now = System.currentTimeMillis();
        long left = find(client, "hour").expires() - now;
        assertTrue(left > LEFT_MIN.toMillis() && left <= 3_600_000, "left " + left + " ms");
        // A deadline from before the upgrade counts as a duration, so this one has moved by the time since then.
        assertTrue(find(client, "date").expires() >= 4_102_444_800_000L);
    }

    @Test
    void dataFolderIsUpgraded() throws Exception {
        unzip(resource("folder-0092221.zip"));
        var config = config();
        try (var server = start(config)) {
            var client = server.client(Runnable::run);
            upgrade(client);
            check(client);
        }
        try (var server = start(config)) {
            var client = server.client(Runnable::run);
            upgrade(client);
            check(client);
        }
    }

    @Test
    void restoredBackupHasTheNewestRules() throws Exception {
        var backup = dir.resolve("backup");
        try (var in = resource("backup-0092221")) {
            Files.copy(in, backup);
        }
        var config = config();
        BackupRestore.restore(backup, config, new NewCluster("n1", 1), _ -> {
        });
        try (var server = start(config)) {
            var client = server.client(Runnable::run);
            upgrade(client);
            check(client);
        }
    }

    private void unzip(InputStream from) throws IOException {
        try (var zip = new ZipInputStream(from)) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                var file = dir.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
    }
}
