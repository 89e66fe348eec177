package org.bellwether.tests.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Machines;
import org.bellwether.tests.redis.GuideApplications.Way;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
/// Runs the blocks of `docs/sharing.md` with three applications. Celery moves in, BullMQ fills its
/// quota, and Sidekiq is flushed and restored through a failover.
@Tag("long")
@Timeout(900)
class SharingGuideTest {
    private static final Path PAGE = Path.of("../docs/sharing.md");
    /// So many that the leader dies while they are restored.
    private static final int FILLER_KEYS = 200_000;

    private GuideCluster cluster;
    private GuideApplications apps;

    @TempDir
    private Path dir;

    private record Application(BellProcess producer, String user, QueueLibrary library,
            String settings) {}

    @BeforeEach
    void prepare() throws Exception {
        cluster = new GuideCluster(dir);
        cluster.create();
        apps = new GuideApplications(cluster);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void eachApplicationKeepsItsJobs_whateverHappensToTheOthers() throws Exception {
        var backups = Files.createDirectory(dir.resolve("backups"));
        cluster.type(1, "bell backups schedule " + backups);
        type("user add shop");
        type("quota-prefixes");
        var sidekiq = start(QueueLibrary.SIDEKIQ);
        var bullMq = start(QueueLibrary.BULLMQ);

        var ofCelery = moveCeleryIn(sidekiq, bullMq);
        var celery = start(QueueLibrary.CELERY);
        var celeryWorker = work(celery);
        expectDone(celeryWorker, ofCelery);
        type("bell export");

        var ofSidekiq = apps.addJobs(sidekiq.producer);
        fillQuotaOf(bullMq, () -> expectDone(celeryWorker, apps.addJobs(celery.producer)));
        assertFalse(celery.producer.text().contains("OOM"), celery.producer::text);

        flushAndRestoreSidekiq(backups,
                () -> expectDone(celeryWorker, apps.addJobs(celery.producer)));
        expectDone(work(sidekiq), ofSidekiq);
        for (var other : List.of(celery.producer, celeryWorker))
            assertFalse(other.text().matches("(?s).*\\b(ERR|NOPERM|OOM|imported).*"),
                    other::text);
    }

    private void type(String part) throws IOException {
        cluster.type(1, "set -e\n" + cluster.block(PAGE, "sh", part));
    }

    private Application start(QueueLibrary library) throws IOException {
        return start(library, apps.settingsOf(library, Way.HAPROXY));
    }

    private Application start(QueueLibrary library, String settings) {
        var user = GuideApplications.userOf(library);
        var producer = cluster.start(user, library.program(), "produce", settings);
        producer.awaitLine("ready");
        return new Application(producer, user, library, settings);
    }

    private BellProcess work(Application app) {
        return cluster.start(app.user, app.library.program(), "work", app.settings);
    }

    private static void expectDone(BellProcess worker, List<String> jobs) {
        jobs.forEach(id -> worker.awaitLine("done " + id));
    }

    /// Returns the jobs that have waited in the old Redis.
    private List<String> moveCeleryIn(Application... others) throws IOException {
        var address = Machines.address(4);
        var redis = cluster.start("admin", List.of("redis-server"), "--protected-mode", "no",
                "--save", "",
                "--bind", address);
        Await.until(redis::text, () -> redis.text().contains("Ready to accept"));
        var old = start(QueueLibrary.CELERY, cluster.save("celeryconfig.py",
                "broker_url = result_backend = 'redis://" + address + "/0'\n"));
        var jobs = new ArrayList<>(apps.addJobs(old.producer));
        try (var importer = cluster.startOnNode(1,
                cluster.block(PAGE, "sh", "--to-database").strip())) {
            importer.awaitLine("the cluster follows");
            jobs.addAll(apps.addJobs(old.producer));
            for (var other : others) {
                apps.addJobs(other.producer);
                assertFalse(other.producer.text().contains("READONLY"), other.producer::text);
            }
            cluster.type(1, "bell import finish");
            assertEquals(0, importer.awaitExit(), importer::text);
        }
        old.producer.close();
        return jobs;
    }

    private void fillQuotaOf(Application bullMq, Runnable meanwhile) {
        var backlog = apps.addJobs(bullMq.producer);
        cluster.type(1, "bell config quota-prefixes bull:=1kb");
        bullMq.producer.type("plain-refused");
        Await.until(bullMq.producer::text, () -> bullMq.producer.text().contains("quota of"));
        assertTrue(cluster.type(1, "bell status").contains("warning: the prefix 'bull:' has"));
        meanwhile.run();

        var worker = work(bullMq);
        expectDone(worker, backlog);
        assertFalse(worker.text().contains("quota of"), worker::text);
    }

    private void flushAndRestoreSidekiq(Path backups, Runnable meanwhile) throws IOException {
        cluster.type(1, "bell config allow-flushdb yes");
        for (int from = 0; from < FILLER_KEYS; from += 10_000) {
            asSidekiq("eval \"for i = ARGV[1], ARGV[1] + 9999 do"
                    + " redis.call('hset', 'filler:' .. i, 'f', i) end\" 0 " + from);
        }
        var keys = asSidekiq("dbsize");
        var before = Instant.now();
        assertEquals("OK", asSidekiq("flushdb"));
        var restore = cluster.block(PAGE, "sh", "bell restore").strip()
                .replace("/var/lib/backups", backups.toString())
                .replace("\"10m ago\"", before.toString());
        Await.until("a backup of that time", () -> cluster
                .type(1, restore.replace("--flush", "--prefix none") + " 2>&1 || true")
                .contains("has no key"));
        cluster.makeLeader(2);

        try (var restoring = cluster.startOnNode(1, restore)) {
            Await.until(restoring::text, () -> !asSidekiq("dbsize").equals("0"));
            cluster.kill(2);
            meanwhile.run();
            assertEquals(0, restoring.awaitExit(), restoring::text);
        }
        assertEquals(keys, asSidekiq("dbsize"));
    }

    private String asSidekiq(String command) {
        var client = cluster.start("sidekiq", List.of("bash"), "-c",
                "REDISCLI_AUTH=$BELLWETHER_PASSWORD redis-cli --user sidekiq -n 1 " + command);
        assertEquals(0, client.awaitExit(), client::text);
        return client.text();
    }
}
