package org.bellwether.tests.serve;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.bellwether.cli.Typed;
import org.bellwether.disk.Directories;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/// Backup jobs that only copy `dump.rdb`, and operators that only change the image back.
@Tag("integration")
@NeedsRedis
class SaveRulesTest extends SaveFixture {
    private static void awaitSaved(Jedis client) {
        Await.until(() -> client.info("persistence"), () -> client.info("persistence")
                .matches("(?s).*rdb_changes_since_last_save:0\r.*rdb_last_bgsave_status:ok.*"));
    }

    private void assertRedisRefuses(String usesAof) {
        try (var redis = startRedis(volume, usesAof)) {
            assertEquals(1, redis.awaitExit(), redis::text);
            assertTrue(redis.text().contains("bell back-to-redis"), redis::text);
        }
    }

    private static void stop(BellProcess node) {
        node.signal("TERM");
        node.awaitExit();
    }

    @Test
    void theFileFollowsTheRulesAndAStop_andRedisNeverStartsEmpty() throws IOException {
        var original = Files.readAllBytes(dump());
        try (var node = start("1 2"); var client = connect(node)) {
            assertEquals(Map.of("save", "1 2"), client.configGet("save"));
            awaitSaved(client);
            client.set("order", "newer");
            client.set("order", "new");
            awaitSaved(client);
            assertCopyHas("new");
            assertNotEquals(1000, client.lastsave());
            client.set("order", "latest");
            stop(node);
        }
        assertCopyHas("latest");
        assertArrayEquals(original,
                Files.readAllBytes(volume.resolve("bellwether.imported-1/dump.rdb")));
        assertFalse(Files.exists(volume.resolve("appendonlydir")));
        assertRedisRefuses("yes");

        try (var node = start("1 2"); var client = connect(node)) {
            client.set("order", "last");
        }
        assertRedisRefuses("yes");
        Typed.run(0, "back-to-redis", "--dir", volume.toString());
        inRedis(volume, "yes", redis -> assertEquals("last", redis.get("order")));
    }

    @Test
    void theWithdrawnFileOfAnotherClusterIsKept() throws IOException {
        try (var node = start("1 1"); var client = connect(node)) {
            client.set("order", "only copy");
            stop(node);
        }
        var onlyCopy = Files.move(dump(), elsewhere.resolve("stale"));
        Directories.delete(volume.resolve("bellwether"));
        try (var node = start("1 1"); var client = connect(node)) {
            awaitSaved(client);
            Files.copy(onlyCopy, volume.resolve("bellwether.stale"));
            client.save();
        }
        assertEquals(-1,
                Files.mismatch(onlyCopy, volume.resolve("bellwether.imported-1/bellwether.stale")));
    }

    @Test
    void infoShowsASaveByRule() {
        try (var node = start("1 1"); var client = connect(node)) {
            client.setrange("large", 8 << 20, "x");
            Await.eagerly("a running save", () -> client.incr("changes") > 0
                    && client.info("persistence").contains("rdb_bgsave_in_progress:1"));
            awaitSaved(client);
            Await.until("its end",
                    () -> client.info("persistence").contains("rdb_bgsave_in_progress:0"));
        }
    }

    @Test
    void aSaveByRuleMakesUpForAFailedRequest() throws IOException {
        try (var node = start("1 1"); var client = connect(node)) {
            awaitSaved(client);
            var obstacle = blockSaves();
            assertThrows(JedisDataException.class, client::save);
            long held = client.lastsave();
            Directories.delete(obstacle);
            Await.until("a later LASTSAVE",
                    () -> client.incr("changes") > 0 && client.lastsave() > held);
            awaitSaved(client);
        }
    }

    @Test
    void aFileThatCannotBeRenewedGoes_unlessItWasRequested() throws IOException {
        appendonly = "no";
        try (var node = start("1 1"); var client = connect(node)) {
            client.save();
            var obstacle = blockSaves();
            client.set("order", "new");
            Await.until(node::text, () -> node.text().contains("cannot save"));
            assertInfo(client, "rdb_last_bgsave_status:err");
            stop(node);
            assertCopyHas("old");
            Directories.delete(obstacle);
        }
        try (var node = start("1 1"); var client = connect(node)) {
            awaitSaved(client);
            assertCopyHas("new");
            var obstacle = blockSaves();
            client.set("order", "latest");
            Await.until(node::text, () -> Files.notExists(dump()));
            assertRedisRefuses("no");
            Directories.delete(obstacle);
            awaitSaved(client);
            assertFalse(Files.exists(volume.resolve("bellwether.stale")));
            inRedis(volume, "no", redis -> assertEquals("latest", redis.get("order")));

            blockSaves();
            client.set("order", "last");
            stop(node);
            assertTrue(Files.notExists(dump()));
        }
        Typed.run(0, "back-to-redis", "--dir", volume.toString());
        inRedis(volume, "no", redis -> assertEquals("last", redis.get("order")));
    }
}
