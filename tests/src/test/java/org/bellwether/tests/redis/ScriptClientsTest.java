package org.bellwether.tests.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.ByteArrayCodec;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.NodeJs;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Published libraries for locks and rate limits, whose clients compete on the followers while the leader dies.
///
/// The programs in `script-clients` take the followers' ports, and print one number per round: how many clients hold the lock,
/// or how many requests a limit has granted.
@Timeout(300)
@Tag("long")
class ScriptClientsTest {
    private static final Path PROGRAMS = Path.of("src/test/resources/script-clients");
    private static final String PYTHON = "/usr/bin/python3";
    /// As in `rate-limiter.js`.
    private static final int LIMIT = 20;
    /// Before the leader's death, and again after it.
    private static final int ROUNDS = 10;

    /// @param most the highest number that a round may have
    private record Library(String name, int most, List<Integer> rounds) {
        Library(String name, int most) {
            this(name, most, new CopyOnWriteArrayList<>());
        }

        /// Waits for each round by itself, because a round has hundreds of requests.
        void awaitMore() {
            int before = rounds.size();
            for (int round = 1; round <= ROUNDS; round++) {
                int enough = before + round;
                Await.until(() -> name + " after " + rounds, () -> rounds.size() >= enough);
            }
        }
    }

    @TempDir
    Path dir;
    private TestCluster cluster;
    private int leader;
    private final List<String> followerPorts = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        cluster = TestCluster.dropIn(dir);
        opened.add(cluster);
        new Administrator(cluster, dir).addApplicationUser();
        leader = cluster.awaitLeader(cluster.nodes());
        var dialer = ApplicationUser.dialer(cluster);
        for (int node : cluster.others(leader)) {
            var address = new LoadBalancer(List.of(cluster.resp(node)), dialer);
            opened.add(address);
            followerPorts.add(address.port());
        }
    }

    @AfterEach
    void stop() throws Exception {
        for (var each : opened.reversed())
            each.close();
    }

    @Test
    void bucket4jAndTheLockOfRedisPyHoldThroughTheLeadersDeath() throws Exception {
        assumeTrue(ApplicationCluster.succeeds(PYTHON, "-c", "import redis"),
                "python3-redis is not installed");
        var lock = List.of(PYTHON, PROGRAMS.resolve("python-lock.py").toString());
        expectLimitsThroughFailover(List.of(startBucket4j(), startProgram(lock, 1)));
    }

    @Test
    void redlockAndRateLimiterFlexibleHoldThroughTheLeadersDeath() throws Exception {
        expectLimitsThroughFailover(
                List.of(startProgram(NodeJs.command(PROGRAMS.resolve("redlock.js")), 1),
                        startProgram(NodeJs.command(PROGRAMS.resolve("rate-limiter.js")), LIMIT)));
    }

    /// A request with an unknown outcome may use up a token, so single rounds may stay below the limit.
    private void expectLimitsThroughFailover(List<Library> libraries) {
        libraries.forEach(Library::awaitMore);
        cluster.kill(leader);
        cluster.awaitLeader(cluster.others(leader));
        libraries.forEach(Library::awaitMore);
        for (var library : libraries) {
            var rounds = List.copyOf(library.rounds());
            assertEquals(library.most(), Collections.max(rounds), library.toString());
            assertTrue(rounds.subList(rounds.size() - ROUNDS, rounds.size())
                    .contains(library.most()), library.toString());
        }
    }

    private Library startProgram(List<String> program, int most) throws IOException {
        var command = new ArrayList<>(program);
        command.addAll(followerPorts);
        var process = new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        var library = new Library(program.getLast(), most);
        var reader = Thread.ofPlatform().start(() -> process.inputReader(UTF_8).lines()
                .forEach(line -> library.rounds().add(Integer.valueOf(line))));
        opened.add(() -> {
            process.toHandle().destroyForcibly();
            reader.join();
        });
        return library;
    }

    private Library startBucket4j() {
        var client = RedisClient.create();
        opened.add(client);
        var managers = followerPorts.stream()
                .flatMap(port -> Collections.nCopies(2, port).stream())
                .map(port -> client.connect(ByteArrayCodec.INSTANCE,
                        RedisURI.create("127.0.0.1", Integer.parseInt(port))))
                .<ProxyManager<byte[]>>map(each -> Bucket4jLettuce.casBasedBuilder(each).build())
                .toList();
        var library = new Library("Bucket4j", LIMIT);
        var enough = new AtomicBoolean();
        var rounds = Thread.ofPlatform().start(() -> {
            for (int round = 0; !enough.get(); round++)
                library.rounds().add(useUpTogether(managers, "bucket-" + round, enough));
        });
        opened.add(() -> {
            enough.set(true);
            rounds.join();
        });
        return library;
    }

    private static int useUpTogether(List<ProxyManager<byte[]>> managers, String key,
            AtomicBoolean enough) {
        var configuration = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(LIMIT).refillIntervally(1, Duration.ofDays(1)))
                .build();
        var granted = managers.stream()
                .map(manager -> manager.getProxy(key.getBytes(UTF_8), () -> configuration))
                .map(bucket -> CompletableFuture.supplyAsync(() -> useUp(bucket, enough),
                        Thread::startVirtualThread))
                .toList();
        return granted.stream().mapToInt(CompletableFuture::join).sum();
    }

    private static int useUp(Bucket bucket, AtomicBoolean enough) {
        int granted = 0;
        while (!enough.get()) {
            try {
                if (!bucket.tryConsume(1)) break;
                granted++;
            } catch (RedisException duringTheElection) {
                LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            }
        }
        return granted;
    }
}
