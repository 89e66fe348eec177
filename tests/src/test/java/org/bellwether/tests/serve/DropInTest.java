package org.bellwether.tests.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bellwether.cli.Typed;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.SafeEncoder;

/// The option `--drop-in` in each way to create a cluster, and what it allows applications.
@Tag("integration")
@Timeout(300)
class DropInTest {
    private static final String PASSWORD = "password-of-all";
    private static final String EVENTS = "notify-keyspace-events";

    @TempDir
    Path dir;
    private final int ports = Ports.row(16);
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (var each : opened.reversed())
            each.close();
    }

    @Test
    void applicationsMayFlushAndTurnEventsOn_butLiftNoGuard() throws IOException {
        var password = Files.writeString(dir.resolve("password"), PASSWORD);
        Typed.run(Exit.OK, "ca", "create", dir.toString());
        serve(0, "--new", "--drop-in", "--ca-key-file", dir.resolve("ca.key"),
                "--admin-password-file", password, "--resp-password-file", password)
                .awaitLine("serving");
        expectApplicationPermissions(logIn("default"));

        Typed.run(Exit.OK, "user", "add", "app", "--prefix=", "--new-password-file=" + password,
                "--node=https://" + http(0), "--ca=" + dir.resolve("ca.pem"), "--user=admin",
                "--password-file=" + password, "--timeout=60s");
        var app = logIn("app");
        expectApplicationPermissions(app);

        var admin = logIn("admin");
        for (var rules : List.of("~shop:* +@all -@admin", "%R~* +@all -@admin",
                "~* +@all -@dangerous", "~* +@all -config -flushdb")) {
            var limited = withRules(admin, rules);
            assertRefused("NOPERM", limited::flushDB);
            assertThrows(JedisDataException.class, () -> limited.eval("redis.call('flushdb')"));
            assertRefused("NOPERM", () -> limited.configGet("*"));
            assertRefused("NOPERM", () -> limited.configSet(EVENTS, ""));
        }

        admin.set("shop:1", "1");
        var shop = withRules(admin, "%R~shop:* +@all -@admin -@scripting");
        assertEquals("[[shop:1], [0, [shop:1]], shop:1]",
                transaction(shop, "KEYS *", "SCAN 0", "RANDOMKEY"));

        admin.configSet(Map.of("allow-flushdb", "no", "allow-app-config", "no"));
        assertRefused("`bell config allow-flushdb yes`", app::flushDB);
        assertRefused("`bell config allow-flushdb yes`", () -> app.eval("redis.call('flushdb')"));
        assertRefused("`bell config allow-app-config yes`", () -> app.configGet(EVENTS));
        var tuner = withRules(admin, "~* +@write +config|set");
        assertRefused("only an administrator", () -> tuner.configSet("allow-flushdb", "yes"));
    }

    private static void expectApplicationPermissions(Jedis app) {
        assertEquals("yes yes yes", presets(app));
        app.set("job", "1");
        app.select(1);
        List<Runnable> flushes = List.of(app::flushDB, () -> app.eval("redis.call('flushdb')"),
                () -> transaction(app, "FLUSHDB"), () -> transaction(app, "KEYS *", "FLUSHDB"));
        for (var flush : flushes) {
            app.set("page", "old");
            flush.run();
            assertEquals(0, app.dbSize());
        }
        app.configSet(EVENTS, "xE");
        assertEquals(Map.of(EVENTS, "xE"), app.configGet(EVENTS));
        transaction(app, "CONFIG SET " + EVENTS + " gE");
        assertEquals(Map.of(EVENTS, "gE"), app.configGet(EVENTS));

        assertRefused("--resp-flush", app::flushAll);
        assertRefused("--resp-flush", () -> app.eval("redis.call('flushall')"));
        assertRefused("NOPERM", () -> app.configSet("allow-flushdb", "yes"));
        assertRefused("NOPERM", () -> app.configSet(EVENTS, "", "maxmemory", "1"));
        app.select(0);
        assertEquals("1", app.get("job"));
    }

    @Test
    void initPresetsTheSettings_andNeitherARestartNorAJoinDoes() {
        var first = serve(0, "--join", http(0));
        Await.until(first::text, () -> first.text().contains("`bell init"));
        Typed.run(Exit.OK, "init", "--drop-in", "--node", http(0), "--timeout=60s");
        first.close();

        try (var afterKill = serve(0)) {
            afterKill.awaitLine("serving");
            assertEquals("yes yes yes", presets(connect(0)));
            Typed.run(Exit.OK, "config", "allow-flushdb", "no", "--node", http(0), "--timeout=60s");
        }
        serve(0, "--new", "--drop-in").awaitLine("serving");
        serve(1, "--join", http(0), "--drop-in").awaitLine("n2 has caught up");
        var joined = connect(1);
        assertEquals(0, joined.dbSize());
        assertEquals("yes no yes", presets(joined));
    }

    @Test
    void restoredClusterKeepsItsGuards() {
        var backup = dir.resolve("backup").toString();
        try (var original = serve(0, "--new")) {
            original.awaitLine("serving");
            connect(0).set("job", "1");
            Typed.run(Exit.OK, "backup", backup, "--node", http(0), "--timeout=60s");
        }
        Typed.run(Exit.OK, "restore", backup, "--dir=" + dir.resolve("n1"), "--http", http(1),
                "--peer", peer(1));
        serve(1, "--new", "--drop-in").awaitLine("serving");
        var client = connect(1);
        assertEquals("1", client.get("job"));
        assertEquals("no no yes", presets(client));
        assertRefused("`bell config allow-flushdb yes`", client::flushDB);
    }

    @Test
    void clusterFileOverridesOnlyTheSettingsThatItNames() throws IOException {
        var file = Files.writeString(dir.resolve("cluster.conf"),
                "[settings]\nallow-flushdb = no\ntimeout = 900\n");
        serve(0, "--join", http(0), "--bootstrap", "--drop-in", "--cluster-file", file)
                .awaitLine("serving");
        var client = connect(0);
        assertEquals("yes no yes", presets(client));
        Await.until("the cluster file", () -> client.configGet("timeout").containsValue("900"));
        assertEquals("yes no yes", presets(client));
    }

    @Test
    void devPresetsTheSettings() {
        var dev = start(Stream.of("dev", "--drop-in", "--nodes", 1, "--dir", dir, "--http-port",
                ports, "--peer-port", ports + 2, "--resp-port", ports + 4));
        Await.until(dev::text, () -> Typed.run("config", "allow-app-config", "--node", http(0))
                .endsWith("yes"));
        dev.signal("TERM");
        dev.awaitExit();
    }

    private String http(int node) {
        return "127.0.0.1:" + (ports + node);
    }

    private String peer(int node) {
        return "127.0.0.1:" + (ports + 2 + node);
    }

    private BellProcess serve(int node, Object... options) {
        return start(Stream.concat(Stream.of("serve", "--dir", dir.resolve("n" + node), "--http",
                http(node), "--peer", peer(node), "--resp",
                "127.0.0.1:" + (ports + 4 + node)), Stream.of(options)));
    }

    private BellProcess start(Stream<?> words) {
        var process = BellProcess.start(words.map(String::valueOf).toArray(String[]::new));
        opened.add(process);
        return process;
    }

    private Jedis connect(int node) {
        var client = new Jedis("127.0.0.1", ports + 4 + node, Await.TIMEOUT_MILLIS);
        opened.add(client);
        return client;
    }

    @SuppressWarnings("deprecation") // The replacement takes no SSLContext.
    private Jedis logIn(String user) throws IOException {
        var tls = ClientTls.trusting(Files.readString(dir.resolve("ca.pem")));
        var client = new Jedis("127.0.0.1", ports + 4, DefaultJedisClientConfig.builder().ssl(true)
                .sslSocketFactory(tls.context().getSocketFactory()).user(user).password(PASSWORD)
                .serverDefaultProtocol().timeoutMillis(Await.TIMEOUT_MILLIS).build());
        opened.add(client);
        return client;
    }

    private Jedis withRules(Jedis admin, String rules) throws IOException {
        admin.aclSetUser("other", ("reset on >" + PASSWORD + " " + rules).split(" ", -1));
        return logIn("other");
    }

    private static String transaction(Jedis client, String... lines) {
        client.sendCommand(Protocol.Command.MULTI);
        for (var line : lines) {
            var words = line.split(" ", -1);
            client.sendCommand(Protocol.Command.valueOf(words[0]),
                    Arrays.copyOfRange(words, 1, words.length));
        }
        return SafeEncoder.encodeObject(client.sendCommand(Protocol.Command.EXEC)).toString();
    }

    private static String presets(Jedis client) {
        var all = client.configGet("*");
        return all.get("allow-app-config") + " " + all.get("allow-flushdb") + " "
                + all.get("redeliver-auto");
    }

    private static void assertRefused(String part, Executable command) {
        var error = String.valueOf(assertThrows(JedisDataException.class, command).getMessage());
        assertTrue(error.contains(part), error);
    }
}
