package org.bellwether.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.daemon.client.Credentials;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.resp.MixedPipeline;
import org.bellwether.resp.RealRedis;
import org.bellwether.resp.RespClient;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.CaseSample;
import org.bellwether.tests.harness.PlainClient;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/// Upgrades clusters of the previous release one node at a time, and older ones all at once.
/// The [CaseSample] chooses among the storage engines and the older releases.
@Tag("long")
@Timeout(600)
class RollingUpgradeTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final OldRelease PREVIOUS = OldRelease.V0_7_0;
    private static final CaseSample SAMPLE = CaseSample.OF_THIS_RUN;
    private static final long LIFETIME_MILLIS = Duration.ofHours(1).toMillis();
    /// The first release cannot store it.
    private static final long FAR_DATE = 9_223_372_036_854_770_000L;

    @TempDir
    Path dir;

    private final int firstPort = Ports.row(3 * NODES.size());
    private final Map<Integer, BellProcess> running = new TreeMap<>();
    private final List<String> keys = new ArrayList<>();
    private final long startMillis = System.currentTimeMillis();

    @BeforeAll
    @Timeout(1_800)
    static void buildReleases() {
        System.out.println("RollingUpgradeTest: " + SAMPLE);
        Stream.of(OldRelease.FIRST, OldRelease.V0_1_0, OldRelease.V0_6_0, PREVIOUS)
                .forEach(OldRelease::jar);
    }

    @AfterEach
    void stopAll() {
        running.values().forEach(BellProcess::close);
    }

    static List<String> someStorages() {
        return SAMPLE.oneIn(2, List.of("rocksdb", "memory"), SAMPLE.newRandom());
    }

    /// With [#someStorages], each run has both engines.
    static List<String> otherStorages() {
        return SAMPLE.oneIn(2, List.of("memory", "rocksdb"), SAMPLE.newRandom());
    }

    /// The last release that is too old is in each run, because its messages differ the least.
    static Stream<OldRelease> olderReleases() {
        return Stream.concat(Stream.of(OldRelease.V0_6_0), SAMPLE
                .oneIn(2, List.of(OldRelease.FIRST, OldRelease.V0_1_0), SAMPLE.newRandom())
                .stream());
    }

    static List<OldRelease> firstOrLastOlderRelease() {
        return SAMPLE.oneIn(2, List.of(OldRelease.FIRST, OldRelease.V0_6_0), SAMPLE.newRandom());
    }

    @ParameterizedTest
    @MethodSource("someStorages")
    void upgradeCanBeTakenBackUntilTheOperatorConfirmsIt(String storage) {
        create(PREVIOUS, "--storage", storage);
        restart(1, BellProcess::start);
        transferTo(1);
        var refused = Typed.run(Exit.NO, "upgrade", "--node", http(1));
        assertTrue(refused.contains("n2, n3"), refused);
        restart(2, BellProcess::start);
        restart(3, BellProcess::start);
        Await.until("the announcement", () -> status().contains("or it happens at"));

        for (int node : NODES)
            restart(node, PREVIOUS::start);
        for (int node : NODES)
            restart(node, BellProcess::start);
        upgrade();
        NODES.forEach(this::checkKeys);
        assertFalse(status().contains("bell upgrade"));
        Typed.run(Exit.OK, "verify", "--node", http(1));

        stop(3);
        try (var tooOld = PREVIOUS.start(options(3))) {
            assertNotEquals(Exit.OK, tooOld.awaitExit());
        }
        start(3, BellProcess::start);
        checkKeys(3);
    }

    /// Each node leads in turn, while one, two and all of them have today's program, and on
    /// the way back.
    @ParameterizedTest
    @MethodSource("otherStorages")
    void leasesHistoryAndIdempotencyKeysWorkInAMixedCluster(String storage) {
        create(PREVIOUS, "--storage", storage);
        var application = new CoordinatingApplication(node -> address(node, 0));

        for (var program : List.<Function<String[], BellProcess>>of(BellProcess::start,
                PREVIOUS::start)) {
            for (int node : NODES) {
                restart(node, program);
                for (int leader : NODES) {
                    transferTo(leader);
                    NODES.forEach(application::writeAndCheck);
                }
                Typed.run(Exit.OK, "verify", "--node", http(1), "--timeout", "30s");
            }
        }
    }

    /// The increment runs on an upgraded leader, and the previous release applies it and its receipt.
    @Test
    void readReplicasAndIncrementsWorkBesideThePreviousRelease() {
        start(1, PREVIOUS::start, "--new");
        start(2, BellProcess::start, "--join", http(1), "--zone", "b", "--read-replica");
        Await.until("the zone", () -> status().matches("(?s).* b\n.*standbys: n2.*"));
        Typed.run(Exit.OK, "lock", "job", "--node", http(1), "--", "true");
        start(3, BellProcess::start, "--join", http(1));
        transferTo(3);
        var increment = Call.json("POST", "/v1/txn",
                Map.of("then", List.of(Map.of("incr", Map.of("key", "n", "by", 7)))))
                .withHeader("Idempotency-Key", "once");
        Retries.untilSuccess(new NodeClient(List.of(address(2, 0)), Duration.ofSeconds(10)),
                increment);
        ask(1, client -> assertEquals("7", client.get("n")));
        Typed.run(Exit.OK, "verify", "--node", http(3), "--timeout", "30s");

        restart(1, BellProcess::start);
        upgrade();
        Await.until("the duty", () -> status().contains("read replicas: n2"));
    }

    @Test
    void clusterOfThePreviousVersionIsFinalized() throws InterruptedException {
        create(PREVIOUS);
        var application = new CoordinatingApplication(node -> address(node, 0));
        for (int node : NODES)
            restart(node, BellProcess::start);
        Await.until("the announcement", () -> status().contains("or it happens at"));
        NODES.forEach(application::writeAndCheck);

        upgradeWhileClientsWrite();
        NODES.forEach(this::checkKeys);
        NODES.forEach(application::writeAndCheck);
        for (int node : NODES) {
            ask(node, client -> assertEquals(Map.of("redeliver-auto", "yes"),
                    client.configGet("redeliver-auto"), "n" + node));
        }
        Typed.run(Exit.OK, "verify", "--node", http(1), "--timeout", "30s");
    }

    /// The leader then executes writes behind the upgrade's entry, before it has applied that.
    private void upgradeWhileClientsWrite() throws InterruptedException {
        var acknowledged = new ConcurrentSkipListSet<String>();
        var writes = new AtomicBoolean(true);
        var writers = Stream.generate(() -> Thread.ofPlatform().daemon()
                .start(() -> write(new AtomicReference<>(Credentials.NONE), acknowledged, writes)))
                .limit(8).toList();
        try {
            Await.until("some writes", () -> acknowledged.size() > 20);
            upgrade();
        } finally {
            writes.set(false);
        }
        for (var writer : writers)
            writer.join();
    }

    /// Node 1 keeps the previous release, first as the leader and then as a replica.
    @Test
    @EnabledIf("org.bellwether.resp.RealRedis#hasVersion7")
    void mixedPipelinesGiveTheRepliesOfRedisDuringAnUpgrade() throws IOException {
        create(PREVIOUS);
        restart(2, BellProcess::start);
        restart(3, BellProcess::start);
        try (var redis = new RealRedis(dir); var theirs = redis.connect()) {
            for (int leader : List.of(1, 2)) {
                transferTo(leader);
                comparePipelines(theirs);
            }
            restart(1, BellProcess::start);
            upgrade();
            comparePipelines(theirs);
        }
    }

    private void comparePipelines(RespClient redis) throws IOException {
        for (int node : NODES) {
            checkKeys(node);
            try (var client = new RespClient(address(node, 2))) {
                for (int i = 0; i < 30; i++)
                    MixedPipeline.assertSameReplies(100L * node + i, client, redis);
            }
        }
        Typed.run(Exit.OK, "verify", "--node", http(1), "--timeout", "30s");
    }

    @Test
    void upgradedClusterBecomesSecureWhileClientsWrite() throws InterruptedException {
        create(OldRelease.FIRST);
        var login = new AtomicReference<>(Credentials.NONE);
        var acknowledged = new ConcurrentSkipListSet<String>();
        var writes = new AtomicBoolean(true);
        var writer = Thread.ofPlatform().daemon().start(() -> write(login, acknowledged, writes));
        Runnable awaitWrites = () -> {
            int before = acknowledged.size();
            Await.until("further writes", () -> acknowledged.size() > before + 20);
        };

        awaitWrites.run();
        replaceAllAtOnce();
        awaitWrites.run();
        upgrade();
        Typed.run(Exit.OK, "secure", "--node", http(1), "--timeout", "30s");
        var password = addUser();
        login.set(Credentials.ofUser(trust(), SecureApplication.USER, password.getBytes(UTF_8)));
        awaitWrites.run();
        Typed.run(Exit.OK, "secure", "--require", "--node", http(1), "--timeout", "30s");
        awaitWrites.run();
        stop(2);
        start(2, BellProcess::start);
        awaitWrites.run();
        writes.set(false);
        writer.join();

        for (int node : NODES) {
            assertTrue(Set.copyOf(Typed.run(Exit.OK, "list", "app:", "--node", http(node),
                    "--timeout", "30s").lines().toList()).containsAll(acknowledged));
            var open = new NodeClient(List.of(address(node, 0)), Duration.ofSeconds(5));
            assertThrows(Failure.class, () -> open.ask(Call.get("/v1/kv/app:0")));
        }
        Typed.run(Exit.OK, "verify", "--node", http(1));
    }

    private SecureApplication createSecure(OldRelease release) {
        create(release);
        try (var secure = release.start("secure", "--node", http(1), "--timeout", "30s")) {
            assertEquals(Exit.OK, secure.awaitExit(), secure::text);
        }
        var password = addUser();
        var tls = trust();
        Typed.run(Exit.OK, "secure", "--require", "--node", http(1), "--timeout", "30s");
        return new SecureApplication(node -> address(node, 2), tls, password);
    }

    @Test
    void feedsBeginWithTheUpgrade_andListingsWorkBefore() {
        create(PREVIOUS);
        restart(2, BellProcess::start);
        transferTo(1);
        var refused = Typed.run(Exit.NO, "feed", "create", "search", "a/", "--node", http(2));
        assertTrue(refused.contains("cluster version 11"), refused);
        Typed.run(Exit.OK, "list", "a/", "--node", http(2), "--timeout", "30s");

        restart(3, BellProcess::start);
        restart(1, BellProcess::start);
        upgrade();
        Await.until("a feed", () -> Typed.run("feed", "create", "search", "a/", "--node", http(2))
                .startsWith("feed search"));
        Typed.run(Exit.OK, "put", "a/1", "x", "--node", http(1), "--timeout", "30s");
        assertTrue(Typed.run(Exit.OK, "feed", "read", "search", "--count", "1", "--node", http(3))
                .endsWith("a/1\tx"));
    }

    @Test
    void commandsReadFromAnOldNode_andRefuseWhatItCannotDo() throws IOException {
        start(1, PREVIOUS::start, "--new");
        ask(1, client -> client.mset("a", "small", "b", "x".repeat(1_100_000)));
        var node = "--node=" + http(1);
        assertEquals("a\tsmall", Typed.run(Exit.OK, "list", "a", "--values", node));
        assertTrue(Typed.run(Exit.OK, "watch", "a", "--initial", "--count=1", node)
                .endsWith("a\tsmall"));
        for (var said : List.of(Typed.run(Exit.UNAVAILABLE, "list", "--values", node),
                Typed.run(Exit.UNAVAILABLE, "watch", "--initial", "--count=2", node),
                Typed.run(Exit.UNAVAILABLE, "export", "-", node)))
            assertTrue(said.contains("an older release"), said);

        var typed = Files.writeString(dir.resolve("typed.jsonl"), """
                {"key":"a","value":"new","content_type":"text/csv"}""").toString();
        Runnable expectRefusal = () -> {
            var said = Typed.run(Exit.NO, "import", typed, "--flush", node);
            assertTrue(said.contains("cluster version 11"), said);
            ask(1, client -> assertEquals("small", client.get("a")));
        };
        expectRefusal.run();
        restart(1, BellProcess::start);
        expectRefusal.run();
        upgrade();
        Typed.run(Exit.OK, "import", typed, "--flush", node);
    }

    @Test
    void mixedClusterBecomesSecureOnlyAfterItsUpgrade() {
        create(PREVIOUS);
        restart(1, BellProcess::start);
        for (int node : List.of(1, 2)) {
            var refused = Typed.run(Exit.NO, "secure", "--node", http(node), "--timeout", "30s");
            assertTrue(refused.contains("`bell upgrade`"), refused);
        }
        restart(2, BellProcess::start);
        restart(3, BellProcess::start);
        upgrade();
        Typed.run(Exit.OK, "secure", "--node", http(1), "--timeout", "30s");
    }

    @Test
    void secureClusterKeepsItsWaitingClients() {
        var application = createSecure(PREVIOUS);
        // A new replica of an old leader, and then a new leader of old replicas.
        replace(3, application);
        application.expectPopsToOutlast(NODES, 2, () -> transferTo(3));
        replace(2, application);
        replace(1, application);
        application.expectPopsToOutlast(NODES, 1, this::upgrade);
        Typed.run(Exit.OK, "verify", "--node", http(1));
    }

    @Test
    void scriptsInTheMembershipMoveToTheTables() {
        var application = createSecure(OldRelease.V0_1_0);
        replaceAllAtOnce();
        replace(3, application);
        try (var client = application.connect(1)) {
            client.scriptLoad("return 'the first change'");
        }
        // After a restart, a node has only the scripts that are replicated.
        for (int node : NODES)
            replace(node, application);
        Typed.run(Exit.OK, "verify", "--node", http(1));
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    void nodeExitsBesideAnOlderRelease_whichGoesOn(OldRelease release) {
        create(release);
        transferTo(1);
        restart(3, release::start);

        stop(3);
        try (var tooNew = BellProcess.start(options(3))) {
            assertEquals(Exit.HALTED, tooNew.awaitExit());
            assertTrue(tooNew.text().contains("n1 runs an older release"), tooNew::text);
        }
        ask(2, client -> client.set("meanwhile", "written"));
        start(3, release::start);
        checkKeys(3);

        replaceAllAtOnce();
        upgrade();
        NODES.forEach(this::checkKeys);
        ask(2, client -> {
            assertEquals("written", client.get("meanwhile"));
            assertEquals(1, client.pexpireAt(keys.getFirst(), FAR_DATE));
            assertEquals(FAR_DATE, client.pexpireTime(keys.getFirst()));
            client.rpush("list", Collections.nCopies(1_000, "element").toArray(String[]::new));
        });
        ask(3, client -> assertEquals(List.of("list", "element"), client.blpop(30, "list")));
        Typed.run(Exit.OK, "verify", "--node", http(1));
    }

    @ParameterizedTest
    @EnumSource(names = {"FIRST", "V0_6_0"})
    void nodeDoesNotJoinAnOlderCluster(OldRelease release) {
        start(1, release::start, "--new");
        ask(1, client -> client.set("key", "value"));
        try (var tooNew = BellProcess.start(options(2, "--join", http(1)))) {
            assertNotEquals(Exit.OK, tooNew.awaitExit());
            assertTrue(tooNew.text().contains("upgrade the cluster first"), tooNew::text);
        }
        assertFalse(status().contains("n2"));
    }

    /// Only the upgraded node has the last write, so only it can be elected.
    @ParameterizedTest
    @MethodSource("firstOrLastOlderRelease")
    void leaderWithoutAnUpgradedMajorityExits_andRaisesNothing(OldRelease release) {
        create(release);
        transferTo(1);
        stop(2);
        ask(1, client -> client.set("last", "written"));
        running.values().forEach(BellProcess::close);

        start(2, release::start);
        try (var tooNew = BellProcess.start(options(1))) {
            assertEquals(Exit.HALTED, tooNew.awaitExit());
            assertTrue(tooNew.text().contains("n2 runs an older release"), tooNew::text);
        }
        start(1, release::start);
        ask(2, client -> assertEquals("written", client.get("last")));
    }

    @Test
    void upgradeFailsWhileTheLeaderIsOlderThanAnotherNode() {
        create(PREVIOUS);
        Typed.run(Exit.OK, "upgrade", "--node", http(1), "--timeout", "30s");
        restart(2, BellProcess::start);
        transferTo(1);
        for (int node : NODES) {
            Await.until("the refusal", () -> Typed.run("upgrade", "--node", http(node))
                    .contains("is the leader, and runs an older binary"));
        }
        Typed.run(Exit.NO, "upgrade", "--node", http(2), "--timeout", "30s");
    }

    private void replaceAllAtOnce() {
        NODES.forEach(this::stop);
        NODES.forEach(node -> running.put(node, BellProcess.start(options(node))));
        running.values().forEach(process -> process.awaitLine("serving"));
    }

    /// Restarts a node with today's program, while clients wait on the others.
    private void replace(int node, SecureApplication application) {
        var others = NODES.stream().filter(other -> other != node).toList();
        application.expectPopsToOutlast(others, node, () -> {
            stop(node);
            start(node, BellProcess::start);
        });
    }

    private void create(OldRelease release, String... options) {
        for (int node : NODES) {
            var how = node == 1 ? Stream.of("--new") : Stream.of("--join", http(1));
            start(node, release::start,
                    Stream.concat(Stream.of(options), how).toArray(String[]::new));
        }
        Await.until("three voters", () -> Typed.run("status", "--json", "--node", http(1))
                .split("\"voter\":true", -1).length == 1 + NODES.size());
    }

    private void transferTo(int node) {
        Await.until("n" + node + " to lead",
                () -> Typed.run("transfer", "n" + node, "--node", http(node))
                        .contains("n" + node + " leads"));
    }

    private void upgrade() {
        Await.until("the upgrade", () -> Typed.run("upgrade", "--node", http(1))
                .equals("cluster version " + RulesVersion.NEWEST + " is in effect"));
    }

    /// Returns the password.
    private String addUser() {
        return Typed.run(Exit.OK, "user", "add", SecureApplication.USER, "--prefix", "app:",
                "--node", http(1), "--timeout", "30s").replaceAll("(?s).*password ", "");
    }

    private ClientTls trust() {
        return ClientTls.trusting(Typed.run(Exit.OK, "ca", "show", "--node", http(1),
                "--timeout", "30s"));
    }

    /// Writes new keys through all nodes, with the login of the moment.
    private void write(AtomicReference<Credentials> login, Set<String> acknowledged,
            AtomicBoolean writes) {
        var clients = new HashMap<List<Object>, NodeClient>();
        for (int i = 0; writes.get(); i++) {
            var now = login.get();
            var node = address(1 + i % NODES.size(), 0);
            try {
                if (clients.computeIfAbsent(List.of(node, now),
                        _ -> new NodeClient(List.of(node), Duration.ofSeconds(5), now))
                        .ask(Call.of("PUT", "/v1/kv/app:" + i)).status() == 201)
                    acknowledged.add("app:" + i);
            } catch (Failure restarting) {
                // The next node takes the next key.
            }
        }
    }

    private String status() {
        return Typed.run("status", "--node", http(1));
    }

    /// Writes a key through the node before it stops, and reads all keys through it afterwards.
    private void restart(int node, Function<String[], BellProcess> program) {
        var key = "key" + keys.size();
        ask(node, client -> client.set(key, key, SetParams.setParams().px(LIFETIME_MILLIS)));
        keys.add(key);
        stop(node);
        start(node, program);
        checkKeys(node);
    }

    private void checkKeys(int node) {
        ask(node, client -> {
            for (var key : keys) {
                assertEquals(key, client.get(key));
                long left = client.pttl(key);
                long passed = System.currentTimeMillis() - startMillis;
                assertTrue(left >= LIFETIME_MILLIS - passed && left <= LIFETIME_MILLIS + passed,
                        () -> key + " has " + left + " ms left");
            }
        });
    }

    /// Repeats the requests while the node is not ready.
    private void ask(int node, Consumer<RedisClient> requests) {
        Await.until("an answer of n" + node, () -> {
            try (var client = PlainClient.jedis(address(node, 2))) {
                requests.accept(client);
                return true;
            } catch (JedisException notYet) {
                return false;
            }
        });
    }

    private void start(int node, Function<String[], BellProcess> program, String... more) {
        var process = program.apply(options(node, more));
        running.put(node, process);
        process.awaitLine("serving");
    }

    private void stop(int node) {
        var process = Objects.requireNonNull(running.remove(node));
        process.signal("TERM");
        process.awaitExit();
    }

    private String[] options(int node, String... more) {
        var options = new ArrayList<>(List.of("serve", "--dir", dir.resolve("n" + node).toString(),
                "--http", http(node), "--peer", address(node, 1).toString(), "--resp",
                address(node, 2).toString()));
        options.addAll(List.of(more));
        return options.toArray(String[]::new);
    }

    private String http(int node) {
        return address(node, 0).toString();
    }

    /// @param offset 0 for HTTP, 1 for peers, 2 for Redis clients
    private Address address(int node, int offset) {
        return new Address("127.0.0.1", firstPort + 3 * (node - 1) + offset);
    }
}
