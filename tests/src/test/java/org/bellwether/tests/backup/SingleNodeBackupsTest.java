package org.bellwether.tests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.util.List;
import org.bellwether.cli.Typed;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.server.offline.ClusterRecovery;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.exceptions.JedisDataException;

/// One node in the process of the test uploads to a directory.
@Timeout(300)
@Tag("integration")
class SingleNodeBackupsTest extends SingleNodeFixture {
    @Test
    void momentBeforeAFlushIsRestored() throws Exception {
        try (var _ = start(1 << 30); var client = connect()) {
            assertSays("bell backups schedule",
                    assertThrows(JedisDataException.class, client::bgsave).toString());
            assertEquals(0, client.lastsave());
            assertSays("rdb_last_save_time:0\r", client.info("persistence"));
            var restores = new Restores(dir, schedule("--keep 1d").toString());
            client.hset("user", "name", "Ada");
            var before = Restores.now();
            client.flushAll();
            restores.awaitArchived(before);
            restores.check(restored -> {
                assertEquals("Ada", restored.hget("user", "name"));
                assertSays("READONLY",
                        assertThrows(JedisDataException.class, () -> restored.del("user"))
                                .toString());
            }, "--at", before.toString(), "--hold-expiry");

            assertEquals("Background saving started", client.bgsave());
            Await.until("the backup",
                    () -> client.info("persistence").contains("rdb_bgsave_in_progress:0"));
            assertEquals(2, restores.listing().checked().size());
            assertSays("rdb_last_save_time:" + client.lastsave(), client.info("persistence"));
            assertSays("last checked backup: ", bell(Exit.OK, "status"));
            assertSays("can be restored: ", bell(Exit.OK, "backups list"));
            assertSays("they cover",
                    Typed.run(Exit.USAGE, "restore", "--from", dir + "/backups", "--at", "1d ago",
                            "--dir", dir + "/never"));
            bell(Exit.OK, "backups off");
            bell(Exit.NO, "backups");
        }
    }

    /// Release 0.7.0 has accepted such a location.
    @Test
    void onlyANewLocationIsRefusedInsideTheDataDirectory() throws Exception {
        try (var _ = start(1 << 30)) {
            var inside = Files.createDirectory(dir.resolve("n1/backups"));
            for (var each : List.of(inside, dir.resolve("n1/not/yet"))) {
                assertSays("would be lost",
                        bell(Exit.USAGE, "backups schedule " + each + " --no-wait"));
            }

            var location = dir.resolve("link");
            bell(Exit.OK, "backups schedule " + location + " --no-wait");
            Files.createSymbolicLink(location, inside);
            bell(Exit.OK, "backups schedule " + location + " --keep 14d --no-wait");
        }
    }

    @Test
    @Tag("long")
    void heldKeyOutlivesItsDate() throws Exception {
        try (var _ = start(1 << 30); var client = connect()) {
            var restores = new Restores(dir, schedule("--keep 1d").toString());
            client.set("brief", "value");
            client.pexpire("brief", 2_000);
            var before = Restores.now();
            Await.until("the expiry", () -> !client.exists("brief"));
            restores.awaitArchived(before);
            restores.check(restored -> {
                assertEquals("value", restored.get("brief"));
                Await.until("the least TTL", () -> restored.pttl("brief") == 1);
                assertEquals(1, restored.ttl("brief"));
            }, "--at",
                    before.toString(),
                    "--hold-expiry");
            restores.check(restored -> Await.until("the expiry", () -> !restored.exists("brief")),
                    "--at",
                    before.toString());
        }
    }

    /// The log is held for up to 64 MiB here.
    @ParameterizedTest
    @Tag("long")
    @CsvSource({"48, false", "160, true"})
    void writesGoOnWithoutTheDirectory(int mebibytes, boolean leavesGap) throws Exception {
        try (var _ = start(64 << 20); var client = connect()) {
            var directory = schedule("--keep 1d");
            var restores = new Restores(dir, directory.toString());
            var away = Files.move(directory, dir.resolve("away"));
            client.set("count", "0");
            Await.until("the warning",
                    () -> bell(Exit.OK, "status").contains("warning: backups fail"));
            assertSays("there is no directory " + directory, bell(Exit.NO, "backups"));
            assertSays("rdb_last_bgsave_status:err", client.info("persistence"));
            var during = Restores.now();
            for (int i = 0; i < 2 * mebibytes; i++)
                client.set("large", String.valueOf(i % 10).repeat(1 << 19));
            client.incr("count");
            if (leavesGap)
                Await.until("the compaction", () -> Files.exists(dir.resolve("n1/log/base")));

            Files.move(away, directory);
            awaitHealthy();
            var after = Restores.now();
            client.incr("count");
            restores.awaitArchived(after);
            assertEquals(leavesGap, bell(Exit.OK, "backups").contains("last gap"));
            assertEquals(leavesGap, !restores.covers(during));
            restores.check(restored -> assertEquals("1", restored.get("count")), "--at",
                    after.toString());
        }
    }

    @Test
    @Tag("long")
    void oldBackupsGoAndTheirSuccessorsRestore() throws Exception {
        try (var _ = start(1 << 30); var client = connect()) {
            var restores = new Restores(dir, schedule("--every 2s --keep 3s").toString());
            var first = restores.listing().checked().getFirst();
            Await.until("the end of the first backup", () -> {
                client.incr("count");
                return restores.listing().parts().stream().findFirst()
                        .filter(part -> part.first() > first.index() + 1).isPresent();
            });
            var count = client.get("count");
            var moment = Restores.now();
            restores.awaitArchived(moment);
            bell(Exit.OK, "backups off");
            assertFalse(restores.listing().checked().contains(first));
            assertEquals(1, restores.listing().spans().size());
            restores.check(restored -> assertEquals(count, restored.get("count")), "--at",
                    moment.toString());
        }
    }

    @Test
    @Tag("long")
    void recoveredClusterKeepsTheScheduleAndItsKey() throws Exception {
        var key = "--key-file " + Files.writeString(dir.resolve("key"), "k".repeat(40));
        try (var _ = start(1 << 30)) {
            schedule(key + " --keep 1d");
        }
        Typed.run(Exit.OK, "recover", "--force", "--dir", dir + "/n1");
        try (var _ = start(1 << 30)) {
            write("after the recovery");
            awaitHealthy();
        }
        assertSays("choose one with --cluster", restore(Exit.USAGE, key));
        var recovered = " --cluster " + ClusterRecovery.clusterOf(dir.resolve("n1"));
        assertSays(" 1 keys", restore(Exit.OK, key + recovered));
    }

    @Test
    @Tag("long")
    void recoveredCopyWarnsAndUploadsNothing() throws Exception {
        Restores restores;
        try (var _ = start(1 << 30)) {
            restores = new Restores(dir, schedule("--keep 1d").toString());
        }
        Typed.run(Exit.OK, "recover", "--force", "--copy", "--dir", dir + "/n1");
        try (var _ = start(1 << 30)) {
            bell(Exit.NO, "backups now");
            assertSays("backups were disabled", bell(Exit.OK, "status"));
            assertEquals(1, restores.listing().checked().size());
            schedule("--keep 1d");
        }
    }
}
