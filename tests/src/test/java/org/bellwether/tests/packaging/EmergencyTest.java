package org.bellwether.tests.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Packages;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/// An operator's worst day, with the packaged program and a user for the service: the majority is lost, root recovers the
/// survivor, two new nodes join, and the old ones return.
@Tag("long")
class EmergencyTest {
    private static final int SERVICE = 65_534;
    private static final String PASSWORD = "password-of-admin";
    private static final int USERS = 200;

    @TempDir
    Path dir;
    private final int ports = Ports.row(15);
    private final Map<Integer, BellProcess> running = new TreeMap<>();
    private String bell = "";

    @AfterEach
    void killNodes() {
        running.values().forEach(BellProcess::close);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theRecoveredClusterGrows_andTheOldNodesStop() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can change users");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        Packages.current().unpackArchive(dir);
        bell = dir.resolve("bin/bell").toString();
        var password = Files.writeString(dir.resolve("password"), PASSWORD).toString();
        start(1, "--new", "--admin-password-file", password).awaitLine("serving");
        join(2, 1);
        join(3, 2);
        awaitThreeVoters();
        String script;
        try (var redis = redis(1, "admin")) {
            var hash = redis.aclGetUser("admin").getPasswords().getFirst();
            for (int user = 0; user < USERS; user++) {
                redis.aclSetUser("tenant" + user, "on", "#" + hash, "~tenant" + user + ":*",
                        "+@all");
            }
            script = redis.scriptLoad("return redis.call('INCR', KEYS[1]) --" + "x".repeat(99_000));
            assertEquals(1L, redis.evalsha(script, 1, "tenant7:visits"));
        }

        killNodes();
        try (var recovery = BellProcess.startAs(List.of(bell), "recover", "--force", "--dir",
                directory(1).toString())) {
            assertEquals(Exit.OK, recovery.awaitExit(), recovery::text);
            assertTrue(recovery.text().contains("systemctl disable"), recovery::text);
        }
        var survivor = start(1, "--new", "--admin-password-file", password);
        survivor.awaitLine("serving");
        join(4, 1);
        join(5, 4);
        awaitThreeVoters();

        for (int old : List.of(2, 3, 2)) {
            var returned = start(old, joining(old, 1));
            assertEquals(Exit.REMOVED, returned.awaitExit(), returned::text);
            assertTrue(returned.text().contains("`bell recover` has replaced"), returned::text);
        }
        var status = ask(1, "status");
        assertEquals(2, status.lines().filter(line -> line.contains("has returned")).count(),
                status);
        try (var redis = redis(5, "tenant7")) {
            assertEquals(2L, redis.evalsha(script, 1, "tenant7:visits"));
        }
        var log = survivor.text();
        assertFalse(log.contains("Connection refused") || log.contains("far behind"), log);
    }

    private Path directory(int node) {
        return dir.resolve("machine" + node);
    }

    /// @param kind 0 for HTTP, 1 for peers, 2 for Redis clients
    private String address(int node, int kind) {
        return "127.0.0.1:" + (ports + 3 * (node - 1) + kind);
    }

    /// Runs the node as the service does.
    private BellProcess start(int node, String... options) throws IOException {
        Files.setAttribute(Files.createDirectories(directory(node)), "unix:uid", SERVICE);
        var args = new ArrayList<>(List.of("serve", "--dir", directory(node).toString(), "--http",
                address(node, 0), "--peer", address(node, 1), "--resp", address(node, 2),
                "--memory-limit", "1g"));
        args.addAll(List.of(options));
        var process = BellProcess.startAs(List.of("setpriv", "--reuid=" + SERVICE,
                "--regid=" + SERVICE, "--clear-groups", bell), args.toArray(String[]::new));
        running.put(node, process);
        return process;
    }

    private String[] joining(int node, int through) {
        return new String[]{"--join", address(through, 0), "--token-file",
                dir.resolve("token" + node).toString()};
    }

    private void join(int node, int through) throws IOException {
        Files.writeString(dir.resolve("token" + node),
                ask(through, "invite").replaceAll("(?s).*BELLWETHER_TOKEN=(\\S+).*", "$1"));
        var process = start(node, joining(node, through));
        Await.until(process::text, () -> process.text().contains(" has caught up"));
    }

    private void awaitThreeVoters() {
        Await.until("three voters", () -> ask(1, "status").contains("3 of 3 voters"));
    }

    private String ask(int node, String command) {
        return Typed.run(Exit.OK, command, "--node", address(node, 0), "--timeout", "60s", "--ca",
                directory(1).resolve("ca.pem").toString(), "--user", "admin", "--password-file",
                dir.resolve("password").toString());
    }

    private Jedis redis(int node, String user) throws IOException {
        var tls = ClientTls.trusting(Files.readString(directory(1).resolve("ca.pem")));
        var address = Address.parse(address(node, 2));
        var socket = tls.context().getSocketFactory().createSocket(address.host(), address.port());
        socket.setSoTimeout(Await.TIMEOUT_MILLIS);
        return new Jedis(() -> socket,
                DefaultJedisClientConfig.builder().user(user).password(PASSWORD).build());
    }
}
