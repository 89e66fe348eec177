package org.bellwether.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import javax.net.ssl.SSLHandshakeException;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.CertificateFiles;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.frontend.tls.OtherCertificate;
import org.bellwether.server.config.SecurityConfig;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.AccessFiles;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.offline.BackupRestore;
import org.bellwether.server.offline.ClusterRecovery;
import org.bellwether.server.offline.OfflineTools;
import org.bellwether.testing.Await;
import org.bellwether.testing.TestHttp;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One node of a secure cluster, with its real ports.
class SecureNodeTest {
    private static final String PASSWORD = "password of the admin";
    private static final Authority AUTHORITY = Certificates
            .createAuthority(System.currentTimeMillis());
    private static final Duration HANG = Duration.ofSeconds(60);

    private final InitialSecurity initial = InitialSecurity.create(AUTHORITY, PASSWORD, true,
            System.currentTimeMillis());
    private final int ports = Ports.row(3);
    private final Address http = new Address("127.0.0.1", ports);
    private final Address resp = new Address("127.0.0.1", ports + 2);
    /// Offers HTTP/2 in the handshake, as browsers do.
    private final TestHttp client = new TestHttp(builder -> ClientTls
            .trusting(AUTHORITY.certificatePem()).configure(builder)
            .version(HttpClient.Version.HTTP_2));

    @TempDir
    Path dir;

    @AfterEach
    void closeClient() {
        client.close();
    }

    private ServerConfig config(String directory) {
        var peer = new Address("127.0.0.1", ports + 1);
        return LocalServers.config(dir.resolve(directory), http, peer, resp)
                .withStorage(StorageKind.MEMORY);
    }

    private Server create(ServerConfig config) throws StartException {
        Bootstrap.createSingleNodeCluster(config, "n1", 3, initial.settings());
        return start(config);
    }

    private static Server start(ServerConfig config) throws StartException {
        var server = LocalServers.startExisting(config);
        assertInstanceOf(Outcome.Applied.class, server.client(Runnable::run)
                .read(new Read.Size(), Consistency.LINEARIZABLE, HANG).join());
        return server;
    }

    private HttpResponse<String> ask(String method, String target, String login) throws Exception {
        var request = TestHttp.request(method, URI.create("https://" + http + target),
                method.equals("PUT") ? "the value" : "");
        if (!login.isEmpty()) request.header("Authorization", "Bearer " + login);
        return client.send(request);
    }

    private HttpResponse<String> asAdmin(String method, String target) throws Exception {
        return ask(method, target, "admin:" + PASSWORD);
    }

    private static Socket connect(Address to) throws IOException {
        var socket = new Socket(to.host(), to.port());
        socket.setSoTimeout((int) HANG.toMillis());
        return socket;
    }

    private static String sendPlain(Address to, String request) throws IOException {
        try (var socket = connect(to)) {
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    @Test
    void plainRequestsGetAnErrorInTheirProtocol_andDoNothing() throws Exception {
        try (var _ = create(config("n1"))) {
            var refusal = sendPlain(http,
                    "PUT /v1/kv/k HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer admin:"
                            + PASSWORD + "\r\nContent-Length: 500000\r\n\r\n"
                            + "v".repeat(500_000));
            assertTrue(refusal.startsWith("HTTP/1.1 400") && refusal.contains("https://"), refusal);
            assertEquals("-ERR this port takes TLS only\r\n", sendPlain(resp, "SET k v\r\n"));
            assertEquals(404, asAdmin("GET", "/v1/kv/k").statusCode());
            assertEquals("https://" + http,
                    asAdmin("GET", "/version").headers().firstValue("KV-Leader").orElseThrow());
        }
    }

    @Test
    void requiringTlsClosesPlainConnections_butNotThoseBeforeTheirHandshake() throws Exception {
        var config = config("n1");
        Bootstrap.createSingleNodeCluster(config, "n1", 3, InitialSecurity
                .create(AUTHORITY, PASSWORD, false, System.currentTimeMillis()).settings());
        try (var _ = start(config)) {
            assertEquals(201, asAdmin("PUT", "/v1/kv/k").statusCode());
            // A port accepts in order, so a silent connection is known when the plain one is answered.
            try (var silentHttp = connect(http);
                    var silentResp = connect(resp);
                    var lateHttp = connect(http);
                    var lateResp = connect(resp);
                    var plainHttp = connect(http);
                    var plainResp = connect(resp)) {
                var livez = "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n";
                assertReply("HTTP/1.1 200", plainHttp, livez);
                assertReply("+PONG", plainResp, "PING\r\n");

                assertEquals(200, asAdmin("POST", "/v1/security/require").statusCode());
                plainHttp.getInputStream().readAllBytes();
                plainResp.getInputStream().readAllBytes();

                assertReply("HTTP/1.1 200", withTls(silentHttp), livez);
                var encrypted = withTls(silentResp);
                assertReply("-NOAUTH Authentication required.\r\n", encrypted, "GET k\r\n");
                assertReply("+OK", encrypted, "AUTH admin \"" + PASSWORD + "\"\r\n");
                // Having connected earlier does not let a client go on without TLS.
                assertReply("HTTP/1.1 400", lateHttp, livez);
                assertReply("-ERR this port takes TLS only", lateResp, "GET k\r\n");
            }
        }
    }

    private static Socket withTls(Socket plain) throws IOException {
        return ClientTls.trusting(AUTHORITY.certificatePem()).context().getSocketFactory()
                .createSocket(plain, "127.0.0.1", plain.getPort(), true);
    }

    private static void assertReply(String beginning, Socket socket, String request)
            throws IOException {
        socket.getOutputStream().write(request.getBytes(US_ASCII));
        assertEquals(beginning,
                new String(socket.getInputStream().readNBytes(beginning.length()), US_ASCII));
    }

    @Test
    void metricsNeedALoginUnlessTheyAreOpened() throws Exception {
        try (var _ = create(config("n1"))) {
            assertEquals(401, ask("GET", "/metrics", "").statusCode());
        }
        try (var _ = start(config("n1").withSecurity(new SecurityConfig(false, null, true)))) {
            assertEquals(200, ask("GET", "/metrics", "").statusCode());
            assertEquals(401, ask("GET", "/v1/cluster", "").statusCode());
        }
    }

    @Test
    void onlyTheAddressInAJoinWithAValidTokenIsDialed() throws Exception {
        var loopback = InetAddress.getLoopbackAddress();
        try (var _ = create(config("n1"));
                var refused = new ServerSocket(0, 1, loopback);
                var invited = new ServerSocket(0, 1, loopback)) {
            for (var login : List.of("", "+join." + Secrets.random(), "admin.wrong"))
                assertEquals(401, ask("POST", join(refused), login).statusCode());
            assertEquals(200, ask("POST", join(invited), "+join." + initial.token().secret())
                    .statusCode());
            invited.setSoTimeout((int) HANG.toMillis());
            try (var link = invited.accept()) {
                assertEquals(22, link.getInputStream().read(), "the first byte of TLS");
            }
            refused.setSoTimeout(1);
            assertThrows(SocketTimeoutException.class, refused::accept);
        }
    }

    private static String join(ServerSocket peer) {
        return "/v1/cluster/join?nonce=" + UUID.randomUUID() + "&peer=127.0.0.1:"
                + peer.getLocalPort() + "&http=127.0.0.1:0";
    }

    @Test
    @Tag("integration")
    void operatorsCertificateIsLoadedAgainWhenItsFilesFit() throws Exception {
        var first = OtherCertificate.create(Instant.now().plus(Duration.ofDays(90)));
        var second = OtherCertificate.create(Instant.now().plus(Duration.ofDays(1)));
        var certificate = Files.writeString(dir.resolve("tls.crt"), first.certificatePem());
        var key = Files.writeString(dir.resolve("tls.key"), second.keyPem());
        var mismatch = assertThrows(IOException.class,
                () -> new CertificateFiles(certificate, key));
        assertTrue(String.valueOf(mismatch.getMessage()).contains("does not belong"));
        Files.writeString(key, first.keyPem());
        try (var _ = create(config("n1").withSecurity(
                new SecurityConfig(false, new CertificateFiles(certificate, key), false)))) {
            assertTrue(isShown(first, "localhost"));
            assertFalse(isShown(first, "127.0.0.1"), "the names of another authority are checked");

            Files.writeString(certificate, second.certificatePem());
            // Our own programs still get the certificate of the cluster.
            Await.until("a warning",
                    () -> asAdmin("GET", "/v1/cluster").body().contains("does not belong"));
            assertTrue(isShown(first, "localhost"));
            Files.writeString(key, second.keyPem());
            Await.until("the new certificate", () -> isShown(second, "localhost"));
            Await.until("its end",
                    () -> asAdmin("GET", "/v1/cluster").body().contains("is valid until"));
        }
    }

    @Test
    @Tag("integration")
    void certificateWithAnyKindOfKeyIsServed_orTheEarlierOneStays() throws Exception {
        var end = Instant.now().plus(Duration.ofDays(90));
        var served = OtherCertificate.create("Ed25519", "CN=localhost", end, false);
        var file = Files.writeString(dir.resolve("tls.pem"), served.pem());
        try (var _ = create(config("n1").withSecurity(
                new SecurityConfig(false, new CertificateFiles(file, file), false)))) {
            assertTrue(isShown(served, "localhost"));
            Files.writeString(file,
                    OtherCertificate.create("secp256k1", "CN=localhost", end, false).pem());
            Await.until("a warning",
                    () -> asAdmin("GET", "/v1/cluster").body().contains("cannot sign"));
            assertTrue(asAdmin("GET", "/metrics").body()
                    .contains("bellwether_self_check_failing{check=\"tls_cert\"} 1"));
            assertTrue(isShown(served, "localhost"));
        }
    }

    @Test
    void auditLogAndListOfUsersShowWhatRedisClientsChange() throws Exception {
        try (var _ = create(config("n1")); var redis = withTls(connect(resp))) {
            var requests = List.of("AUTH admin \"" + PASSWORD + "\"",
                    "ACL SETUSER hashes on ~hä* +@hash", "ACL SETUSER hashes +@list", "FAILOVER",
                    "SENTINEL FAILOVER mymaster", "REPLICAOF NO ONE", "QUIT\r\n");
            redis.getOutputStream().write(String.join("\r\n", requests).getBytes(ISO_8859_1));
            redis.getInputStream().readAllBytes();
            var user = asAdmin("GET", "/v1/users/hashes").body();
            assertTrue(user.contains("\"acl\":\"~h\\\\xe4* -@all +@hash +@list\""), user);
        }
        var changes = Files.readString(dir.resolve("n1/audit/changes.log"));
        assertTrue(changes.contains("hashes: rights [], ACL [~h\\\\xe4* -@all +@hash]"), changes);
        assertTrue(changes.contains("hashes: ACL [~h\\\\xe4* -@all +@hash +@list]"), changes);
        assertEquals(3, changes.lines().filter(line -> line.contains(
                "\"user\":\"admin\",\"from\":\"127.0.0.1\",\"action\":\"transfer\"")).count(),
                changes);
    }

    private boolean isShown(OtherCertificate certificate, String host) throws Exception {
        var uri = URI.create("https://" + host + ":" + http.port() + "/livez");
        try (var other = new TestHttp(
                ClientTls.trusting(certificate.certificatePem())::configure)) {
            return other.send(TestHttp.request("GET", uri, "")).statusCode() == 200;
        } catch (SSLHandshakeException untrusted) {
            return false;
        }
    }

    @Test
    void restoredAndRecoveredClustersKeepUsersAndAuthority_butNoToken() throws Exception {
        try (var _ = create(config("n1"))) {
            assertEquals(201, asAdmin("PUT", "/v1/kv/k").statusCode());
        }
        var backup = dir.resolve("backup");
        OfflineTools.backUp(dir.resolve("n1"), backup);
        OfflineTools.restore(backup, config("restored"),
                new BackupRestore.NewCluster("n1", 3, false, false,
                        security -> security
                                .next(Objects.requireNonNull(SecuritySettings.of(security))
                                        .withAuthorities(List.of(AUTHORITY)).encode())));
        ClusterRecovery.recover(dir.resolve("n1"), null);
        for (var made : Map.of("restored", "restore", "n1", "recover").entrySet()) {
            try (var _ = start(config(made.getKey()))) {
                assertEquals(401, ask("GET", "/v1/kv/k", "").statusCode());
                assertEquals("the value", asAdmin("GET", "/v1/kv/k").body());
                assertEquals("{\"invitations\":[]}", asAdmin("GET", "/v1/invitations").body());
                assertTrue(asAdmin("GET", "/v1/audit").body()
                        .contains("\"action\":\"" + made.getValue()));
            }
        }
        OfflineTools.restore(backup, config("copy"),
                new BackupRestore.NewCluster("n1", 3, true, false));
        try (var _ = start(config("copy"))) {
            assertTrue(sendPlain(http, "GET /v1/kv/k HTTP/1.0\r\n\r\n").endsWith("the value"));
        }
    }

    @Test
    void auditLogSaysWhoDidWhat_andNoFileHasAPassword() throws Exception {
        String made;
        try (var _ = create(config("n1"))) {
            asAdmin("PUT", "/v1/kv/k");
            made = asAdmin("POST", "/v1/invitations").body();
            asAdmin("GET", "/v1/backup");
            // Typed into the field for the name.
            ask("GET", "/version", "my-secret-password:admin");
            ask("GET", "/version", "admin:wrong");
        }
        var changes = Files.readString(dir.resolve("n1/audit/changes.log"));
        for (var action : List.of("invitation_added", "backup")) {
            assertTrue(changes.contains("\"user\":\"admin\",\"from\":\"127.0.0.1\",\"action\":\""
                    + action), changes);
        }
        var logins = Files.readString(dir.resolve("n1/audit/logins.log"));
        assertTrue(logins.contains("\"user\":\"admin\",\"from\":\"127.0.0.1\",\"action\":\"login\","
                + "\"result\":\"refused\""), logins);
        assertFalse((changes + logins).contains("the value"));
        var secrets = List.of(PASSWORD, "my-secret-password", initial.token().secret(),
                made.replaceAll(".*\\.|\".*", ""));
        try (var files = Files.walk(dir)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var content = new String(Files.readAllBytes(file), ISO_8859_1);
                for (var secret : secrets)
                    assertFalse(content.contains(secret), file + " has " + secret);
                if (!file.endsWith(AccessFiles.AUTHORITIES) && !file.endsWith("node.pid")) {
                    assertEquals("rw-------",
                            PosixFilePermissions.toString(Files.getPosixFilePermissions(file)),
                            file::toString);
                }
            }
        }
    }
}
