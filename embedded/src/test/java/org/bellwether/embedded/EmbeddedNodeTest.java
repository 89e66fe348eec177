package org.bellwether.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.FeedListener;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Limits;
import org.bellwether.api.RemovedException;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.disk.Directories;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.testing.Await;
import org.bellwether.testing.TestHttp;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class EmbeddedNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes VALUE = Bytes.utf8("value");

    @TempDir
    Path dir;
    private final List<EmbeddedNode> nodes = new ArrayList<>();

    @AfterEach
    void close() {
        nodes.forEach(EmbeddedNode::close);
    }

    private NodeConfig config(int number) {
        return NodeConfig.in(dir.resolve("n" + number)).listen("127.0.0.1:" + Ports.row(1));
    }

    private EmbeddedNode add(EmbeddedNode node) {
        nodes.add(node);
        return node;
    }

    private static KeyValueClient client(EmbeddedNode node) {
        return node.client().with(Consistency.LINEARIZABLE, TIMEOUT);
    }

    @Test
    void feedKeepsItsChangesUntilAListenerReturns_alsoThroughARestart() throws Exception {
        var config = config(1);
        var before = client(add(EmbeddedNode.create(config)));
        assertTrue(before.createFeed("search", List.of(KEY)).join());
        var written = before.put(KEY, VALUE).join();
        var seen = new LinkedBlockingQueue<String>();
        var crashes = new AtomicBoolean(true);
        var listener = new FeedListener() {
            @Override
            public void changed(List<WatchEvent> changes) {
                if (crashes.getAndSet(false)) throw new IllegalStateException("crash");
                changes.forEach(change -> seen.add("change " + change.revision()));
            }

            @Override
            public void resync(Revision since) {
                seen.add("resync " + since);
            }
        };
        assertThrows(ExecutionException.class,
                () -> before.consume("search", listener).join().ended().get(1, TimeUnit.MINUTES));
        nodes.getFirst().close();

        var client = client(add(EmbeddedNode.start(config)));
        var watch = client.consume("search", listener).join();
        assertEquals("change " + written, seen.poll(1, TimeUnit.MINUTES));
        var cleared = client.write(new Command.Clear(), Ack.QUORUM, TIMEOUT).join().orThrow().at();
        assertEquals("resync " + cleared, seen.poll(1, TimeUnit.MINUTES));
        assertEquals("change " + client.put(KEY, VALUE).join(), seen.poll(1, TimeUnit.MINUTES));
        Await.until("the acknowledgement", () -> client.feeds().join().getFirst().changes() == 0);

        assertTrue(client.deleteFeed("search").join());
        var ended = assertThrows(ExecutionException.class,
                () -> watch.ended().get(1, TimeUnit.MINUTES));
        assertTrue(String.valueOf(ended.getMessage()).contains("no feed"), ended::toString);
    }

    @Test
    void secureClusterTakesNodesOfThisProcess_andOthersWithAToken() throws Exception {
        var http = "127.0.0.1:" + Ports.row(1);
        var first = add(EmbeddedNode.create(config(1).http(http).secure("a good password")));
        client(first).put(KEY, VALUE).join();
        var second = add(EmbeddedNode.join(config(2), client(first)));
        assertEquals(VALUE, client(second).get(KEY).join().orElseThrow().value());

        var refused = assertThrows(NodeStartException.class,
                () -> EmbeddedNode.join(config(3), http));
        assertTrue(String.valueOf(refused.getMessage()).contains("NodeConfig.token"));
        var tls = ClientTls.trusting(Files.readString(dir.resolve("n1/ca.pem")));
        try (var admin = new TestHttp(tls::configure)) {
            var uri = URI.create("https://" + http + "/v1/invitations?timeout=30s");
            var token = admin.send(TestHttp.request("POST", uri, "")
                    .header("Authorization", "Bearer admin.a good password")).body()
                    .replaceAll(".*\"token\":\"|\"}", "");
            var third = add(EmbeddedNode.join(config(3).token(token), http));
            assertEquals(VALUE, client(third).get(KEY).join().orElseThrow().value());
        }
    }

    @Test
    @Tag("integration")
    void nodeWithoutItsLogHeals_andWithoutItsDirectoryCreatesNoSecondCluster() throws Exception {
        var config = config(1).secure("a good password");
        var first = add(EmbeddedNode.create(config));
        for (int number = 2; number <= 3; number++)
            add(EmbeddedNode.join(config(number).http("127.0.0.1:" + Ports.row(1)), client(first)));
        Await.until("three voters", () -> voters(first) == 3);
        client(first).put(KEY, VALUE).join();
        first.close();

        Directories.delete(dir.resolve("n1/log"));
        // A busy machine may miss the short time in which the node listens for the others.
        Await.until("a start", () -> {
            try {
                return nodes.add(EmbeddedNode.start(config));
            } catch (NodeStartException notDialed) {
                return false;
            }
        });
        assertEquals(VALUE, client(nodes.getLast()).get(KEY).join().orElseThrow().value());
        nodes.getLast().close();

        Directories.delete(dir.resolve("n1"));
        var stopped = assertThrows(Exception.class,
                () -> add(EmbeddedNode.create(config)).stopped().get(1, TimeUnit.MINUTES));
        assertTrue(stopped.toString().contains("a second cluster"), stopped::toString);
    }

    @Test
    void nodeJoinsOverHttp_whenTheUsersFillTheSettings() throws Exception {
        var initial = InitialSecurity.create(null, "a good password", true,
                System.currentTimeMillis());
        var settings = Objects.requireNonNull(SecuritySettings.of(initial.settings()));
        var rules = List.of(new Rule(Permission.READ, Bytes.utf8("p".repeat(8_000))));
        for (int i = 0; i < 65; i++)
            settings = settings.withUser(new User("u" + i, true, List.of(), rules));
        var full = initial.settings().next(settings.encode());
        assertTrue(full.content().length() > Limits.SECURITY_BYTES_MAX - 8_000);
        var http = "127.0.0.1:" + Ports.row(1);
        var config = config(1).http(http);
        Bootstrap.createSecureCluster(config.forServer(true), "n1", full);
        client(add(EmbeddedNode.start(config))).put(KEY, VALUE).join();

        var second = add(EmbeddedNode.join(config(2).token(initial.token().text()), http));
        assertEquals(VALUE, client(second).get(KEY).join().orElseThrow().value());
    }

    private static long voters(EmbeddedNode node) {
        return node.cluster().join().members().stream().filter(each -> each.member().voter())
                .count();
    }

    private NodeConfig onAnyPorts(int number) {
        var any = "127.0.0.1:0";
        return NodeConfig.in(dir.resolve("n" + number)).listen(any).http(any).resp(any);
    }

    @Test
    void nodesGetFreePorts_andAReadReplicaGetsNoVote() throws Exception {
        var first = add(EmbeddedNode.create(onAnyPorts(1)));
        client(first).put(KEY, VALUE).join();
        var config = onAnyPorts(2).readReplica();
        var replica = add(EmbeddedNode.join(config, first.self().http().toString()));
        Await.until("the duty", () -> first.cluster().join().members().stream()
                .anyMatch(each -> each.member().placement().isReadReplica()));
        var peer = replica.self().peer();
        replica.close();

        var again = add(EmbeddedNode.start(config));
        assertEquals(peer, again.self().peer());
        assertEquals(VALUE, client(again).get(KEY).join().orElseThrow().value());
        var check = TestHttp.request("GET", again.self().http(), "/role/replica?exclude_standby",
                "");
        Await.until("a ready replica", () -> TestHttp.once(check).statusCode() == 200);
        assertEquals(1, voters(first));
    }

    @Test
    void writesContinueAfterTheLeaderIsClosed() throws Exception {
        var first = add(EmbeddedNode.create(config(1)));
        var second = add(EmbeddedNode.join(config(2), first.client()));
        var third = add(EmbeddedNode.join(config(3).name("third"), second.client()));
        client(third).put(KEY, VALUE).join();
        Await.until("three voters", () -> voters(third) == 3);
        assertEquals(VALUE, client(second).get(KEY).join().orElseThrow().value());
        first.close();
        client(second).put(KEY, KEY).join();
        assertEquals(KEY, client(third).get(KEY).join().orElseThrow().value());
    }

    @Test
    void callbackThatBlocksOrThrowsDoesNotHurtTheNode() throws Exception {
        var node = add(EmbeddedNode.create(config(1)));
        client(node).put(KEY, VALUE).join();
        long term = node.cluster().join().term();
        var end = new CountDownLatch(1);
        var blocked = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < 100; i++) {
            var _ = client(node).put(KEY, VALUE).thenRun(() -> {
                throw new IllegalStateException("a mistake of the program");
            });
            blocked.add(client(node).put(KEY, VALUE).thenAccept(_ -> awaitLatch(end)));
        }
        assertEquals(VALUE, client(node).get(KEY).join().orElseThrow().value());
        assertEquals(term, node.cluster().join().term());
        assertFalse(node.stopped().isDone());
        end.countDown();
        blocked.forEach(CompletableFuture::join);
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void everyFutureOfAClosedNodeCompletes() throws Exception {
        var node = EmbeddedNode.create(config(1));
        var closing = CompletableFuture.runAsync(node::close);
        var writes = new ArrayList<CompletableFuture<Revision>>();
        while (!closing.isDone() && writes.size() < 10_000)
            writes.add(client(node).put(KEY, VALUE));
        closing.join();
        writes.add(client(node).put(KEY, VALUE));
        for (var write : writes)
            write.handle((_, _) -> true).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        var failure = assertThrows(CompletionException.class, writes.getLast()::join);
        assertInstanceOf(IllegalStateException.class, failure.getCause());
        node.close();
        node.stopped().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void dataIsThereAfterARestart() throws Exception {
        var config = config(1);
        assertFalse(EmbeddedNode.exists(config));
        try (var node = EmbeddedNode.create(config)) {
            client(node).put(KEY, VALUE).join();
        }
        assertTrue(EmbeddedNode.exists(config));
        var again = add(EmbeddedNode.start(NodeConfig.in(dir.resolve("n1"))));
        assertEquals(VALUE, client(again).get(KEY).join().orElseThrow().value());
    }

    @Test
    void followerGetsTheChangesOfItsPrefixInOrder() throws Exception {
        var node = add(EmbeddedNode.create(config(1)));
        var changes = new LinkedBlockingQueue<String>();
        var stop = node.follow(Bytes.utf8("user/"), new Recorder(changes));
        for (var key : List.of("user/1", "use", "user/2", "zebra", "user/"))
            client(node).put(Bytes.utf8(key), VALUE).join();
        for (var key : List.of("user/1", "user/2", "user/"))
            assertEquals(key, changes.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        stop.run();
        client(node).put(Bytes.utf8("user/3"), VALUE).join();
        client(node).get(KEY).join();
        assertTrue(changes.isEmpty());
        node.close();
        stop.run();
        assertThrows(IllegalStateException.class,
                () -> node.follow(Bytes.EMPTY, new Recorder(changes)));
    }

    @Test
    void removedNodeStopsAndSaysWhy() throws Exception {
        var first = add(EmbeddedNode.create(config(1)));
        var second = add(EmbeddedNode.join(config(2), first.client()));
        var id = second.cluster().join().members().stream()
                .filter(each -> each.member().name().equals("n2")).findFirst().orElseThrow()
                .member().id();
        first.client().write(new Command.Remove(id), Ack.QUORUM, TIMEOUT).join().orThrow();
        var stopped = assertThrows(ExecutionException.class,
                () -> second.stopped().get(60, TimeUnit.SECONDS));
        assertInstanceOf(RemovedException.class, stopped.getCause());
    }

    @Test
    void portsForClientsAreOpenedOnRequest() throws Exception {
        var http = "127.0.0.1:" + Ports.row(1);
        var node = add(EmbeddedNode.create(config(1).http(http)));
        client(node).put(KEY, VALUE).join();
        var request = TestHttp.request("GET", URI.create("http://" + http + "/v1/kv/key"), "");
        assertEquals("value", TestHttp.once(request).body());
    }

    @Test
    void nodeJoinsAClusterOfOtherProcessesOverHttp() throws Exception {
        var http = "127.0.0.1:" + Ports.row(1);
        var first = add(EmbeddedNode.create(config(1).http(http)));
        var second = add(EmbeddedNode.join(config(2), http));
        client(second).put(KEY, VALUE).join();
        assertEquals(2, first.cluster().join().members().size());
        assertRefused("there is a node named n2 already",
                () -> EmbeddedNode.join(config(3).name("n2"), http));
    }

    private interface Start {
        EmbeddedNode run() throws NodeStartException;
    }

    private void assertRefused(String why, Start start) {
        var refused = assertThrows(NodeStartException.class, () -> add(start.run()));
        var message = String.valueOf(refused.getMessage());
        assertTrue(message.contains(why), message);
        assertFalse(message.contains("--"), message + " names a command-line option");
    }

    @Test
    void wrongStartsAreRefusedWithTheReason() throws Exception {
        var config = config(1);
        assertRefused("there is no node in", () -> EmbeddedNode.start(config));
        var node = add(EmbeddedNode.create(config));
        assertRefused("in use", () -> EmbeddedNode.start(config));
        node.close();
        assertRefused("holds a node already", () -> EmbeddedNode.create(config));
        assertRefused("holds a node already", () -> EmbeddedNode.join(config, node.client()));
        assertRefused("could not join: the node is closed",
                () -> EmbeddedNode.join(config(2), node.client()));
        assertRefused("NodeConfig.insecure()",
                () -> EmbeddedNode.create(config(3).listen("192.0.2.1:7501")));
        assertRefused("NodeConfig.insecure()",
                () -> EmbeddedNode.start(config.http("192.0.2.1:7401")));
    }

    @Test
    void addressesThatNoNodeCanReachAreRefused() {
        var config = NodeConfig.in(dir);
        for (var text : List.of("0.0.0.0:7501", "[::]:7501", "0.0.0.0:0", "nowhere"))
            assertThrows(IllegalArgumentException.class, () -> config.listen(text), text);
    }

    @Test
    void tablesNeedSomeMemory() {
        var config = NodeConfig.in(dir);
        assertThrows(IllegalArgumentException.class, () -> config.tableMemory(31 << 20));
        config.tableMemory(32 << 20);
    }
}
