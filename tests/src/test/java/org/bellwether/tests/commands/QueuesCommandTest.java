package org.bellwether.tests.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.client.Credentials;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.testing.Await;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ListDirection;
import redis.clients.jedis.exceptions.JedisDataException;

/// Tests the job queues in `bell queues`, `bell status` and the metrics.
class QueuesCommandTest {
    private static final int POPS = 20;
    private static final Duration TIMEOUT = Duration.ofMillis(Await.TIMEOUT_MILLIS);

    @TempDir
    Path dir;
    private final int ports = Ports.row(3);
    private Server server;
    private Jedis redis;

    private Address address(int offset) {
        return new Address("127.0.0.1", ports + offset);
    }

    @BeforeEach
    void start() throws Exception {
        server = LocalServers.startSingle(
                LocalServers.config(dir.resolve("n1"), address(0), address(1), address(2)));
        var http = new NodeClient(List.of(address(0)), TIMEOUT);
        Await.until("the node", () -> http.ask(Call.get("/readyz")).status() == 200);
        Await.until("the newest rules", () -> Typed.run("upgrade", "--node", address(0).toString())
                .endsWith("is in effect"));
        redis = new Jedis(address(2).host(), address(2).port(), Await.TIMEOUT_MILLIS);
    }

    @AfterEach
    void stop() {
        redis.close();
        server.close();
    }

    private String bell(String line) {
        return Typed.run(Exit.OK, (line + " --timeout 60s --node " + address(0)).split(" ", -1));
    }

    /// Adds twice as many jobs as it takes.
    private void work(String queue) {
        var key = queue.getBytes(ISO_8859_1);
        for (int i = 0; i < POPS; i++) {
            redis.lpush(key, key, key);
            redis.rpop(key);
        }
    }

    private static void assertSays(String expected, String said) {
        assertTrue(said.replaceAll(" +", " ").contains(expected), said);
    }

    @Test
    void statusNamesOnlyTheQueuesAtRisk_untilItsAdviceIsFollowed() {
        assertSays("no queues", bell("queues"));
        bell("config redeliver-auto no redeliver-prefixes queue: redeliver-exclude tokens");
        List.of("default", "queue:\033\377", "tokens").forEach(this::work);
        for (int i = 0; i < POPS; i++) {
            redis.lpush("moved", "job");
            redis.lmove("moved", "running", ListDirection.RIGHT, ListDirection.LEFT);
        }
        redis.lpush("replies", "awaited", "abandoned");
        redis.rpop("replies");

        var table = bell("queues");
        for (var part : List.of("\n20 0 ", " ago 0 none list 0 default", "library list 0 moved",
                "redelivery list 0 queue:\\x1b\\xff", "excluded list 0 tokens"))
            assertSays(part, table);
        assertSays("jobs of 'default'; `bell config redeliver-auto yes`", bell("status"));
        bell("config redeliver-auto yes");
        assertSays("`bell config redeliver-prefixes \"queue: default\"`", bell("status"));

        bell("config redeliver-all yes");
        assertFalse(bell("status").contains("lose jobs"));
    }

    @Test
    void statusSaysWhyACoveredQueueIsAtRisk() {
        bell("config redeliver-all yes");
        for (int i = 0; i < POPS; i++) {
            redis.lpush("jobs", "job");
            redis.eval("local job = redis.call('lpop', KEYS[1]) redis.call('set', KEYS[2], job)"
                    + " return job", 2, "jobs", "worker");
        }
        assertSays("'jobs'; redelivery is on, but cannot keep a pop that also writes another key",
                bell("status"));
    }

    private void awaitWithheld(String queue) {
        Await.until("the warning", () -> {
            var _ = redis.rpop(queue);
            return bell("status").contains("the jobs of '" + queue + "'");
        });
    }

    private boolean isFull() {
        try {
            redis.append("probe", "x");
            return false;
        } catch (JedisDataException refused) {
            return String.valueOf(refused.getMessage()).startsWith("OOM");
        }
    }

    private String metrics() {
        return new NodeClient(List.of(address(0)), TIMEOUT).ask(Call.get("/metrics")).text();
    }

    @Test
    void statusSaysWhyJobsAreWithheld_untilTheQueueIsDeletedOrThereIsSpace() {
        var queues = List.of("huey.redis.mail", "huey.redis.video");
        for (var queue : queues)
            redis.lpush(queue, Collections.nCopies(1000, "job").toArray(String[]::new));
        redis.configSet("maxmemory", "1000");
        Await.until("a refusal", this::isFull);
        for (int i = 0; i < 9; i++)
            redis.set("celery-task-meta-" + i, "r".repeat(1 << 20));
        queues.forEach(this::awaitWithheld);

        for (var command : List.of("status", "queues")) {
            assertSays("warning: the jobs of 'huey.redis.mail' in database 0 are withheld, because"
                    + " the cluster is full, and workers have stored more than they have freed."
                    + " Delete keys, or raise maxmemory", bell(command));
        }
        assertSays("\"reason\":\"reserve_spent\"", bell("queues --json"));
        assertSays("queue_withheld{database=\"0\",key=\"huey.redis.mail\"} 1", metrics());

        redis.del("huey.redis.mail");
        var status = bell("status");
        assertFalse(status.contains("huey.redis.mail"), status);
        assertSays("'huey.redis.video' in database 0 are withheld", status);

        redis.configSet("maxmemory", "0");
        Await.until("the end of the warning", () -> !bell("status").contains("withheld"));
        assertSays("queue_withheld{database=\"0\",key=\"huey.redis.video\"} 0", metrics());
    }

    @Test
    void aUserSeesOnlyTheQueuesThatItMayRead() throws Exception {
        bell("config redeliver-prefixes secret:safe");
        List.of("app:mail", "secret:mail", "secret:safe").forEach(this::work);
        bell("secure");
        var password = Files.writeString(dir.resolve("password"), "password-of-app");
        bell("user add app --metrics --read app: --new-password-file " + password);
        var ca = Files.writeString(dir.resolve("ca.pem"), bell("ca show"));
        var login = " --user app --password-file " + password + " --ca " + ca;
        Await.until("the node's certificate", () -> Typed.exitCode(
                ("status --node " + address(0) + login).split(" ", -1)) == Exit.OK);

        var json = bell("queues --json" + login);
        assertEquals(Set.of("queues", "step_ms"), NodeJson.object(json.getBytes(UTF_8)).keySet());
        var metrics = new NodeClient(List.of(address(0)), TIMEOUT, Credentials.ofUser(
                ClientTls.trusting(Files.readString(ca)), "app", Files.readAllBytes(password)))
                .ask(Call.get("/metrics")).text();
        assertSays("bellwether_job_queue_length{database=\"0\",key=\"app:mail\"} 20", metrics);
        assertSays("bellwether_job_queue_length{database=\"\",key=\"\"} 40", metrics);
        for (var said : List.of(json, metrics, bell("status" + login))) {
            assertSays("app:mail", said);
            assertFalse(said.contains("secret"), said);
        }
    }
}
