package org.bellwether.cli.security;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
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
import org.bellwether.tests.harness.Terminal;
import org.bellwether.text.Shell;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/// An open cluster becomes secure while it serves, and is administered with `bell` on the machine of its nodes. The tests
/// are the steps of one story.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("integration")
class SecureCommandsTest {
    @TempDir
    static Path dir;
    private LocalServers nodes;
    private List<Server> servers;
    private Thread writer;
    private volatile boolean writes = true;
    private final Set<Bytes> acknowledged = ConcurrentHashMap.newKeySet();

    @BeforeAll
    void start() throws Exception {
        nodes = new LocalServers(dir);
        servers = nodes.startCluster(3);
        var client = servers.get(1).client(Runnable::run);
        writer = Thread.ofPlatform().daemon().start(() -> {
            for (int i = 0; writes; i++) {
                var key = Bytes.utf8("written:" + i);
                if (client.write(new Command.Put(key, key), Ack.QUORUM, Duration.ofSeconds(5))
                        .join() instanceof Outcome.Applied)
                    acknowledged.add(key);
                LockSupport.parkNanos(20_000_000);
            }
        });
        Await.until("the first write", () -> !acknowledged.isEmpty());
    }

    @AfterAll
    void stop() {
        writes = false;
        nodes.close();
    }

    /// @param command words that are separated by blanks
    private String bell(int exit, int node, String command) {
        // The nodes run in this process, so their log goes to the same output.
        return Typed.run(exit, words(node, command)).replaceAll("(?m)^\\S+Z (INFO|WARN) .*\\R?", "")
                .stripTrailing();
    }

    private String bell(String command) {
        return bell(Exit.OK, 1, command);
    }

    private String[] words(int node, String command) {
        return (command + " --timeout 60s --node " + nodes.http(node)).split(" ", -1);
    }

    private static Path file(String name, String content) throws IOException {
        return Files.writeString(dir.resolve(name), content);
    }

    private static String as(String user, String passwordFile) {
        return " --ca " + dir.resolve("ca.pem") + " --user " + user + " --password-file "
                + dir.resolve(passwordFile);
    }

    private static String passwordIn(String output) {
        var found = Pattern.compile("password ([a-z2-7]{26})").matcher(output);
        assertTrue(found.find(), output);
        return found.group(1);
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    @Order(1)
    void clusterGetsUsersAndTls_whileOpenClientsGoOn() throws Exception {
        assertContains("bell secure", bell(Exit.NO, 1, "user add app"));
        assertContains("redis://" + nodes.resp(1), bell("connect"));
        assertContains("does not use TLS", Typed.run(Exit.USAGE, "status", "--timeout", "60s",
                "--node", "https://" + nodes.http(1)));
        var said = bell("secure");
        file("admin", passwordIn(said));
        assertContains("still open", said);
        Await.until("the login of the node",
                () -> Files.exists(nodes.directory(1).resolve("node.http")));
        Await.until("TLS between all nodes", () -> SecurityStatus.ask(new NodeClient(
                List.of(nodes.http(1)), Duration.ofSeconds(30))).missing().isEmpty());
        file("ca.pem", bell("ca show"));
        // As `>` of Windows PowerShell saves it.
        var wide = Files.writeString(dir.resolve("wide.pem"), bell("ca show"), UTF_16);
        bell("status --ca " + wide);
        assertContains("optional", bell("status" + as("admin", "admin")));
        assertContains("optional", Typed.run(Exit.OK, "status", "--timeout", "60s", "--node",
                "https://" + nodes.http(1) + "/"));
        try (var open = new Jedis(nodes.resp(3).host(), nodes.resp(3).port(),
                Await.TIMEOUT_MILLIS)) {
            assertEquals("OK", open.set("open", "client"));
            assertTrue(SecurityStatus.ask(new NodeClient(List.of(nodes.http(3)),
                    Duration.ofSeconds(30))).openClients() >= 2);

            assertContains("the cluster is secure", bell("secure --require"));
            Await.until("the end of the plain connection", () -> {
                try {
                    open.ping();
                    return false;
                } catch (JedisException closed) {
                    return closed instanceof JedisConnectionException;
                }
            });
        }
        assertEquals("client", bell(Exit.OK, 2, "get open"));
    }

    @Test
    @Order(2)
    void userHasOnlyItsPrefix_andChangesCountOnEveryNode() throws Exception {
        file("app", passwordIn(bell("user add app --prefix app: --read shared:")));
        assertContains("exists already", bell(Exit.NO, 2, "user add app"));
        assertContains("no user", bell(Exit.NO, 2, "user set other --admin"));
        assertContains("omit the *", bell(Exit.USAGE, 1, "user add other --read a*"));
        assertContains("read app:*, read shared:*, write app:*, channel app:*", bell("user list"));
        bell("put app:1 one" + as("app", "app"));
        assertContains("may not", bell(Exit.USAGE, 1, "put shared:1 one" + as("app", "app")));
        assertContains("may not", bell(Exit.USAGE, 1, "user list" + as("app", "app")));
        assertContains("may not",
                bell(Exit.USAGE, 1, "backup " + dir.resolve("backup") + as("app", "app")));

        bell("user set app --keep-passwords --new-password-file "
                + file("chosen", "\uFEFFa.chosen:päss\r\n"));
        assertEquals("one", bell("get app:1" + as("app", "app")));
        assertEquals("one", bell("get app:1" + as("app", "chosen")));
        Files.writeString(dir.resolve("windows"), "\"a.chosen:päss\" \r\n", UTF_16);
        assertEquals("one", bell("get app:1" + as("app", "windows")));
        assertContains("spaces or quotes around it", bell("user add quoted --read app:"
                + " --new-password-file " + dir.resolve("windows")));
        assertEquals("one", bell("get app:1" + as("quoted", "windows")));
        assertContains("wrong user", bell(Exit.USAGE, 1, "get app:1" + as("quoted", "chosen")));
        bell("user set app --new-password-file " + dir.resolve("chosen"));
        Await.until("the old password to end on n3",
                () -> Typed.run(words(3, "get app:1" + as("app", "app"))).contains("wrong user"));
        assertContains("8 characters",
                bell(Exit.USAGE, 1, "user set app --new-password-file " + file("short", "abc")));
        assertContains("no administrator", bell(Exit.NO, 1, "user remove admin"));
    }

    @Test
    @Order(3)
    void linesOfConnectWork() throws Exception {
        assumeTrue(Terminal.has("curl") && Terminal.has("redis-cli"),
                "curl and redis-cli are not on the PATH");
        var lines = bell("connect app");
        var script = new StringBuilder("set -e\n");
        lines.lines().filter(line -> line.matches("(read|for node) .*"))
                .forEach(line -> script.append(line).append('\n'));
        // Debian's package is for Debian's Python.
        script.append(
                "if /usr/bin/python3 -c 'import redis' 2>/dev/null; then /usr/bin/python3 -c ")
                .append(Shell.quote("import os, redis\n" + lines.lines()
                        .filter(line -> line.matches("(nodes|login|client) = .*"))
                        .collect(Collectors.joining("\n"))
                        + "\nassert client.get('app:1') == b'one'"))
                .append("; fi");
        var shell = new ProcessBuilder("bash", "-c", script.toString()).redirectErrorStream(true)
                .redirectInput(file("typed", "a.chosen:päss\n").toFile()).start();
        var said = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, shell.waitFor(), said);
        assertContains("\"security\":\"required\"", said);
        assertContains("PONG", said);
    }

    @Test
    @Order(4)
    void listingGoesOnAtAnotherNode() throws Exception {
        var login = Credentials.ofUser(ClientTls.trusting(Files.readString(dir.resolve("ca.pem"))),
                "app", "a.chosen:päss".getBytes(UTF_8));
        bell("put app:2 two");
        var timeout = Duration.ofSeconds(30);
        var first = NodeJson.object(new NodeClient(List.of(nodes.http(1)), timeout, login)
                .ask(Call.get("/v1/kv?prefix=app:&limit=1")));
        assertContains("app:2", new NodeClient(List.of(nodes.http(2)), timeout, login)
                .ask(Call.get("/v1/kv?timeout=30s&cursor=" + first.get("next"))).text());
    }

    @Test
    @Order(5)
    void tokensAreListedAndRevoked() {
        var said = bell("invite --once --expires 2h");
        assertContains(" bell serve --join " + nodes.http(1) + ",", said);
        var id = said.split("[ ,]", -1)[1];
        assertContains(id, bell("invite --list"));
        assertFalse(bell("invite --list").contains("bw1."));
        bell("invite --revoke " + id);
        assertFalse(bell("invite --list").contains(id));
    }

    @Test
    @Order(6)
    void authorityIsReplacedInTwoSteps() throws Exception {
        assertEquals("lb.example", bell("ca names --add lb.example"));
        var next = dir.resolve("next");
        Typed.run(Exit.OK, "ca", "create", next.toString());
        assertContains("exists already", Typed.run(Exit.NO, "ca", "create", next.toString()));
        bell("ca rotate --prepare");
        assertContains("bell ca rotate --cancel", bell("status"));
        bell("ca rotate --cancel");
        assertFalse(bell("status").contains("prepared"));
        bell("ca rotate --prepare --ca-key-file " + next.resolve("ca.key"));
        var withNew = as("admin", "admin").replace(dir.resolve("ca.pem").toString(),
                next.resolve("ca.pem").toString());
        bell("status" + as("admin", "admin"));
        bell("status" + withNew);
        assertContains("prepared earlier", bell("ca rotate"));
        for (int node : List.of(1, 2, 3)) {
            Await.until("the old authority to end", () -> Typed
                    .run(words(node, "status" + as("admin", "admin"))).contains("cannot prove"));
            bell(Exit.OK, node, "status" + withNew);
        }
        servers.getLast().close();
        nodes.startWithResp(3);
        assertEquals("one", bell(Exit.OK, 3, "get app:1"));
    }

    @Test
    @Order(7)
    void noAcknowledgedWriteIsLost_andEveryChangeIsInTheAuditLog() throws Exception {
        int before = acknowledged.size();
        Await.until("further writes", () -> acknowledged.size() > before);
        writes = false;
        writer.join();
        assertTrue(bell(Exit.OK, 3, "list written:").lines().map(Bytes::utf8)
                .collect(Collectors.toSet()).containsAll(acknowledged));
        bell("verify");
        assertContains("bell ca rotate", bell("remove n3"));
        var audit = bell("audit");
        for (var action : List.of("security_enabled", "security_required", "user_added",
                "user_changed", "invitation_added", "invitation_removed", "authority_cancelled",
                "name_added",
                "authority_added", "authority_replaced", "remove"))
            assertContains("\"action\":\"" + action + "\"", audit);
        assertContains("\"user\":\"app\"", bell("audit --logins"));
    }
}
