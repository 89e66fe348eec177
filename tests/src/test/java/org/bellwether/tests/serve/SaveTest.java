package org.bellwether.tests.serve;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.bellwether.cli.Typed;
import org.bellwether.disk.Directories;
import org.bellwether.resp.NeedsRedis;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;

/// Backup jobs that send `SAVE` or `BGSAVE` to `bell redis-server`, and copy `dump.rdb`.
@Tag("integration")
@NeedsRedis
class SaveTest extends SaveFixture {
    @Test
    void aCopyHasTheCurrentData_andTheWayBackStillWorks() throws IOException {
        var original = Files.readAllBytes(dump());
        long saved;
        try (var node = start(); var client = connect(node)) {
            Typed.run(0, "config", "allow-redis-conf", "no", "allow-app-config", "no", "--node",
                    http);
            assertEquals(1000, client.lastsave());
            var pipeline = client.pipelined();
            for (var order : List.of("first", "second", "new")) {
                pipeline.set("order", order);
                pipeline.sendCommand(Protocol.Command.BGSAVE, "SCHEDULE");
            }
            pipeline.sync();
            Await.until("the save",
                    () -> client.info("persistence").contains("bgsave_in_progress:0"));
            saved = client.lastsave();
            assertNotEquals(1000, saved);
            assertEquals(saved, client.eval("return redis.call('lastsave')"));
            assertCopyHas("new");
            assertInfo(client, "rdb_changes_since_last_save:0");
            assertInfo(client, "rdb_last_bgsave_status:ok");
            assertThrows(JedisDataException.class,
                    () -> client.sendCommand(Protocol.Command.SAVE, "now"));
            assertInfo(client, "rdb_last_bgsave_status:err");
            client.set("order", "latest");
        }
        assertArrayEquals(original,
                Files.readAllBytes(volume.resolve("bellwether.imported-1/dump.rdb")));

        Files.writeString(volume.resolve("temp-bellwether.part"), "REDIS0010");
        try (var node = start(); var client = connect(node)) {
            assertEquals(saved, client.lastsave());
            assertInfo(client, "rdb_changes_since_last_save:1");
            assertFalse(Files.exists(volume.resolve("temp-bellwether.part")));
        }
        Typed.run(0, "back-to-redis", "--dir", volume.toString());
        inRedis(volume, "yes", redis -> assertEquals("latest", redis.get("order")));
    }

    @Test
    void aJobThatAsksForAnAofFindsNoOldOne() throws IOException {
        var aof = volume.resolve("appendonlydir");
        Files.createSymbolicLink(aof, volume.relativize(Files.move(aof, elsewhere.resolve("aof"))));
        try (var node = start(); var client = connect(node)) {
            assertThrows(JedisDataException.class, client::bgrewriteaof);
            Await.until("the end of the rewrite",
                    () -> client.info("persistence").contains("aof_rewrite_in_progress:0"));
            assertInfo(client, "aof_last_bgrewrite_status:err");
            assertFalse(Files.exists(aof));
            assertTrue(Files.isDirectory(volume.resolve("bellwether.imported-1/appendonlydir")));
            client.save();
        }
    }

    @Test
    void aNewClusterImportsTheFile_andNeverAnOlderAof() throws IOException {
        try (var node = start(); var client = connect(node)) {
            assertEquals(Map.of("dir", volume.toString(), "dbfilename", "dump.rdb"),
                    client.configGet("dir", "dbfilename"));
            client.hset("session", "token", "t");
            client.hexpire("session", 9000, "token");
            client.set("order", "new");
            client.save();
            Files.copy(dump(), elsewhere.resolve("copy"));
            client.flushDB();
            client.save();
        }
        Files.move(elsewhere.resolve("copy"), dump(), StandardCopyOption.REPLACE_EXISTING);
        assertRefused("have changed");

        Directories.delete(volume.resolve("bellwether"));
        Files.move(volume.resolve("bellwether.imported-1/appendonlydir"),
                volume.resolve("appendonlydir"));
        var time = Files.getLastModifiedTime(dump());
        Files.setLastModifiedTime(dump(), FileTime.fromMillis(0));
        assertRefused("either may have the latest data");

        Files.setLastModifiedTime(dump(), time);
        try (var node = start(); var client = connect(node)) {
            assertEquals("new", client.get("order"));
            assertTrue(client.httl("session", "token").getFirst() > 0);
        }
    }

    @Test
    void lastsaveWaitsForTheFile_andForTheScheduledBackup() throws IOException {
        try (var node = start(); var client = connect(node)) {
            client.set("order", "new");
            var obstacle = blockSaves();
            assertThrows(JedisDataException.class, client::save);
            assertInfo(client, "rdb_last_bgsave_status:err");
            assertCopyHas("old");
            Directories.delete(obstacle);

            var backups = Files.createDirectory(elsewhere.resolve("backups"));
            Typed.run(0, "backups", "schedule", backups.toString(), "--node", http);
            assertEquals(1000, client.lastsave());
            var unmounted = Files.move(backups, elsewhere.resolve("unmounted"));
            Files.createFile(backups);
            client.save();
            assertCopyHas("new");
            Await.until("the failed backup",
                    () -> client.info("persistence").contains("status:err"));
            assertEquals(1000, client.lastsave());

            Files.delete(backups);
            Files.move(unmounted, backups);
            client.bgsave();
            Await.until("the backup", () -> client.lastsave() > 1000);
        }
    }
}
