package org.bellwether.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.client.Bellwether;
import org.bellwether.client.ClientBuilder;
import org.bellwether.server.directory.AccessFiles;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client of a secure cluster. It is given the address of a read replica, and finds the leader.
class RemoteClientTest extends KeyValueClientContract {
    private static final String PASSWORD = "a good password";
    private static final List<EmbeddedNode> NODES = new ArrayList<>();
    private static Path ca;
    private static Bellwether client;

    @BeforeAll
    static void start(@TempDir Path dir) throws NodeStartException {
        NODES.add(EmbeddedNode.create(config(dir.resolve("n1")).secure(PASSWORD)));
        NODES.add(EmbeddedNode.join(config(dir.resolve("n2")).readReplica(),
                NODES.getFirst().client()));
        ca = dir.resolve("n1").resolve(AccessFiles.AUTHORITIES);
        Await.until("the file of the CA", () -> Files.exists(ca));
        client = builder().ca(ca).user("admin", PASSWORD).connect();
    }

    private static NodeConfig config(Path directory) {
        return NodeConfig.in(directory).listen("127.0.0.1:0").http("127.0.0.1:0");
    }

    private static ClientBuilder builder() {
        return Bellwether.builder(NODES.getLast().self().http().toString())
                .connectTimeout(Duration.ofMinutes(1));
    }

    @AfterAll
    static void stop() {
        client.close();
        NODES.reversed().forEach(EmbeddedNode::close);
        NODES.clear();
    }

    @Override
    protected KeyValueClient client() {
        return client;
    }

    @Override
    protected KeyValueClient forRedisCommands() {
        return NODES.getFirst().client();
    }

    private static void assertFails(String reason, ClientBuilder builder) {
        var failure = assertThrows(OutcomeException.class, builder::connect);
        assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::toString);
    }

    @Test
    void wrongOptionsFailAtOnce_andSayWhatIsMissing() {
        assertFails("takes TLS only", builder());
        assertFails("cannot prove that it belongs", builder().user("admin", PASSWORD));
        assertFails("authenticate as a user", builder().ca(ca));
        assertFails("wrong user or password", builder().ca(ca).user("admin", "another password"));
        assertThrows(IllegalArgumentException.class,
                builder().ca(ca.resolveSibling("missing.pem"))::connect);
    }

    /// A port of a container does that while its node starts.
    @Test
    void aHandshakeThatIsCutOffIsTriedAgain() throws IOException {
        try (var port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            port.setSoTimeout(Await.TIMEOUT_MILLIS);
            var connecting = Thread.startVirtualThread(() -> assertThrows(OutcomeException.class,
                    Bellwether.builder("127.0.0.1:" + port.getLocalPort()).ca(ca)
                            .connectTimeout(Duration.ofMinutes(1))::connect));
            for (int i = 0; i < 5; i++) {
                try (var accepted = port.accept()) {
                    assertTrue(accepted.getInputStream().read(new byte[4_096]) > 0);
                }
            }
            connecting.interrupt();
        }
    }

    @Test
    void readsThatWaitForALaterRevisionHoldUpNoOthers() {
        var timeout = Duration.ofMinutes(1);
        try (var own = builder().ca(ca).user("admin", PASSWORD).connect()) {
            var store = own.with(Consistency.LINEARIZABLE, timeout).blocking();
            var far = new Consistency.AtLeast(
                    new Revision(store.put("held-up", "no").number() + 1_000_000));
            var waiting = new ArrayList<CompletableFuture<Outcome>>();
            for (int i = 0; i < 8; i++) {
                waiting.add(own.read(new Read.Get(Bytes.utf8("held-up")), far, timeout));
                assertEquals(Optional.of("no"), store.get("held-up"));
            }
            assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));
        }
    }

    @Test
    void writesWhoseOutcomesDoNotFitIntoOneReplyAllGetThem() {
        var key = Bytes.utf8("large-outcomes");
        var value = Bytes.wrap(new byte[1_000_000]);
        var timeout = Duration.ofMinutes(1);
        client.write(new Command.Put(key, value), Ack.QUORUM, timeout).join().orThrow();
        var put = new Command.Put(key, key, Condition.ABSENT);
        for (var outcome : Stream.generate(() -> client.write(put, Ack.QUORUM, timeout)).limit(12)
                .toList())
            assertEquals(value.length(), outcome.join().valueBytes());
    }

    @Test
    void theBuilderSetsTheShortForms_andAClosedClientFails() {
        var local = builder().ca(ca).user("admin", PASSWORD).consistency(Consistency.LOCAL)
                .timeout(Duration.ofMinutes(1)).connect();
        var store = local.blocking();
        for (int i = 0; i < 50; i++) {
            store.put("own-write", "v" + i);
            assertEquals(Optional.of("v" + i), store.get("own-write"));
        }
        assertEquals(Consistency.LOCAL, local.consistency());
        local.close();
        assertThrows(IllegalStateException.class, () -> store.get("own-write"));
    }
}
