package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.bellwether.resp.UsersTest.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.config.RespConfig.Waiver;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Redis connections with TLS keep the limits and the orderly end of plain ones.
@Timeout(120)
class RespTlsTest {
    private static final SecuritySettings REQUIRED = UsersTest.with(ADMIN)
            .withAuthorities(List.of(Certificates.createAuthority(System.currentTimeMillis())));
    private static final String VALUE = "v".repeat(1 << 20);
    private static final int UNSENT_BYTES_MAX = 1 << 20;

    private RealNode node;

    private static RealNode newNode(SecuritySettings settings, Duration authTimeout)
            throws Exception {
        var usual = RealNode.BOUNDS;
        var node = new RealNode(RespConfig.DEFAULT, new RespBounds(usual.connectionsMax(),
                usual.pipelineMax(), usual.pipelineBytes(), usual.startedBytes(), usual.readsMax(),
                UNSENT_BYTES_MAX, usual.heldBytesMax(), usual.trackedBytesMax(), usual.silence(),
                usual.linger(), authTimeout, usual.timeout()));
        node.set(settings);
        node.renewCertificate(settings);
        return node;
    }

    @BeforeEach
    void start() throws Exception {
        node = newNode(REQUIRED, RealNode.HANG);
    }

    @AfterEach
    void stop() throws Exception {
        node.close();
    }

    private Socket socket() throws IOException {
        return new Socket(node.address.host(), node.address.port());
    }

    private RespClient encrypt(Socket plain, String fingerprint) throws IOException {
        return new RespClient(ClientTls.recognising(fingerprint).context().getSocketFactory()
                .createSocket(plain, node.address.host(), node.address.port(), true));
    }

    private RespClient encrypt(Socket plain) throws IOException {
        return encrypt(plain, AuthorityTrust.fingerprint(REQUIRED.authority().certificate()));
    }

    private RespClient logIn(Socket plain) throws IOException {
        var client = encrypt(plain);
        assertEquals("+OK", client.say("AUTH admin pw"));
        return client;
    }

    @Test
    void aReplyThatIsSentInSlicesKeepsItsPlace() throws Exception {
        try (var client = logIn(socket())) {
            client.say("SETRANGE k 2200000 x");
            client.raw("PING\r\nGETRANGE k 0 -1\r\nQUIT\r\n");
            assertEquals("+PONG", client.read());
            assertEquals("\0".repeat(2_200_000) + "x", client.read());
            assertEquals("+OK", client.read());
            client.assertEnded();
        }
    }

    @Test
    void plainConnectionsEndWhenTlsBecomesRequired() throws Exception {
        node.close();
        node = newNode(REQUIRED.withRequired(false), RealNode.HANG);
        try (var plain = UsersTest.connect(node, "admin"); var encrypted = logIn(socket())) {
            node.set(REQUIRED);
            plain.assertEnded();
            assertEquals("+PONG", encrypted.say("PING"));
        }
        // First while the node makes its new certificate, then with it.
        for (int i = 0; i < 2; i++) {
            try (var late = node.connect()) {
                assertEquals("-ERR this port takes TLS only", late.say("AUTH admin pw"));
                late.assertEnded();
            }
            node.renewCertificate(REQUIRED);
        }
    }

    @Test
    void portThatWaivesTlsServesBothKindsOfClientsAfterALogin() throws Exception {
        node.close();
        node = new RealNode(RespConfig.DEFAULT.waiving(Waiver.TLS), RealNode.BOUNDS);
        node.set(REQUIRED.withRequired(false));
        node.renewCertificate(REQUIRED.withRequired(false));
        try (var early = UsersTest.connect(node, "admin")) {
            node.set(REQUIRED);
            node.renewCertificate(REQUIRED);
            assertEquals("+OK", early.say("SET k v"));
        }
        try (var plain = node.connect(); var encrypted = logIn(socket())) {
            assertEquals("-NOAUTH Authentication required.", plain.say("GET k"));
            assertEquals("+OK", plain.say("AUTH admin pw"));
            assertEquals("v", plain.say("GET k"));
            assertEquals("v", encrypted.say("GET k"));
        }
    }

    @Test
    @Tag("long")
    void unreadRepliesAreCountedAndLimited_andArriveLater() throws Exception {
        int count = 40;
        try (var client = logIn(socket())) {
            assertEquals("+OK", client.send("SET", "k", VALUE).read());
            client.raw("GET k\r\nPING\r\n".repeat(count));
            Await.eagerly("the socket to fill", () -> node.isClogged(client.port()));
            long unsent = node.unsentBytes(client.port());
            assertTrue(unsent <= 4L * UNSENT_BYTES_MAX, unsent + " bytes unsent");
            Await.eagerly("unsent replies to be counted",
                    () -> heldBytes() > UNSENT_BYTES_MAX / 2);
            for (int i = 0; i < count; i++) {
                assertEquals(VALUE, client.read());
                assertEquals("+PONG", client.read());
            }
            Await.eagerly("the memory to be free", () -> heldBytes() < 100_000);
        }
    }

    private long heldBytes() {
        try {
            return node.heldBytes();
        } catch (Exception broken) {
            throw new AssertionError(broken);
        }
    }

    @Test
    @Tag("long")
    void clientMaySendItsWholePipelineBeforeItReads() throws Exception {
        var text = "t".repeat(10_000);
        int count = 2_000;
        try (var client = logIn(socket())) {
            client.raw(RespClient.request("ECHO", text).repeat(count));
            for (int i = 0; i < count; i++)
                assertEquals(text, client.read());
        }
    }

    @Test
    void largeReplyIsCompleteBeforeTheEnd() throws Exception {
        try (var client = logIn(socket())) {
            client.send("SET", "k", VALUE).line("MGET k k k k k k k k").line("QUIT");
            assertEquals("+OK", client.read());
            assertEquals(8, ((List<?>) client.read()).stream().filter(VALUE::equals).count());
            assertEquals("+OK", client.read());
            client.assertEnded();
        }
    }

    @Test
    void requestsAreAnsweredAfterTheClientHasClosedItsSideOfTheSocket() throws Exception {
        var plain = socket();
        try (var client = logIn(plain)) {
            node.hold();
            client.line("SET k v");
            node.awaitHeld(1);
            plain.shutdownOutput();
            node.letGo();
            assertEquals("+OK", client.read());
            client.assertEnded();
        }
    }

    @Test
    void connectionEndsAfterTheClientHasEndedTls() throws Exception {
        try (var client = logIn(socket()); var other = logIn(socket())) {
            client.line("SET k v").endOutput();
            Await.eagerly("the end", () -> !node.isConnected(client.port()));
            assertEquals("v", other.say("GET k"));
        }
    }

    @Test
    void clientThatStillSendsGetsTheProtocolError() throws Exception {
        try (var client = encrypt(socket())) {
            client.send("SET", "k", VALUE.repeat(8));
            assertEquals("-ERR Protocol error: unauthenticated bulk length", client.read());
            client.assertEnded();
        }
    }

    @Test
    void unfinishedHandshakeTimesOut() throws Exception {
        node.close();
        node = newNode(REQUIRED, Duration.ofMillis(100));
        try (var silent = node.connect(); var slow = node.connect()) {
            // The header of a handshake record, without its content.
            slow.raw("\u0016\u0003\u0001\u0001\u0000");
            silent.assertEnded();
            Await.eagerly("the end", () -> !node.isConnected(slow.port()));
        }
    }

    @Test
    void failedHandshakeIsNotLoggedAsABug() throws Exception {
        var log = new ByteArrayOutputStream();
        var before = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));
        try (var garbled = node.connect(); var distrustful = encrypt(socket(), "another")) {
            int port = distrustful.port();
            garbled.raw("\u0016\u0003\u0001\u0000\u0004abcd");
            assertThrows(IOException.class, garbled::read);
            assertThrows(IOException.class, () -> distrustful.say("PING"));
            Await.eagerly("the end",
                    () -> !node.isConnected(garbled.port()) && !node.isConnected(port));
        } finally {
            System.setErr(before);
        }
        assertFalse(log.toString(UTF_8).contains("Exception"), () -> log.toString(UTF_8));
    }
}
