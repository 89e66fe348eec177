package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares each [MixedPipeline] with Redis, on the leader and through a replica.
@NeedsRedis
@Timeout(120)
class MixedPipelineDifferentialTest {
    private static final int SEEDS = Integer.getInteger("bellwether.pipelines.seeds", 10);

    @TempDir
    Path dir;

    private RealRedis redis;
    private long seed;

    @BeforeEach
    void start() throws IOException {
        redis = new RealRedis(dir);
    }

    @AfterEach
    void stop() {
        redis.close();
    }

    @Test
    void repliesAreThoseOfRedis() throws Exception {
        try (var ports = new RespCluster(dir)) {
            for (var setup : List.of("HELLO 2", "HELLO 3", "READONLY", "CLIENT TRACKING on"))
                compare(ports, setup);
        }
    }

    @Test
    void aUserWithAPrefixGetsTheRepliesOfRedis() throws Exception {
        try (var ports = new RespCluster(dir); var admin = redis.connect()) {
            ports.secure(UsersTest.with(UsersTest.ADMIN, UsersTest.ANNE));
            assertEquals("+OK", admin.say("ACL SETUSER anne on >pw ~app:* &news:* +@all"));
            compare(ports, "AUTH anne pw");
        }
    }

    /// Redis without cluster mode refuses `READONLY`, which changes nothing for a single client.
    private void compare(RespCluster ports, String setup) throws IOException {
        for (var node : ports.leaderAndReplica()) {
            try (var ours = ports.connect(node); var theirs = redis.connect()) {
                assertFalse(ours.say(setup).toString().startsWith("-"), setup);
                theirs.say(setup);
                for (int i = 0; i < SEEDS; i++)
                    MixedPipeline.assertSameReplies(seed++, ours, theirs);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "EA"})
    void messagesAndKeyEventsArriveInTheOrderOfRedis(String events) throws Exception {
        try (var ports = new RespCluster(dir); var theirs = redis.connect()) {
            var setting = "CONFIG SET notify-keyspace-events " + events;
            assertEquals("+OK", theirs.say(setting));
            for (var node : ports.cluster.nodes())
                assertEquals("+OK", ports.connect(node).say(setting));
            var subscribers = new ArrayList<RespClient>();
            for (var node : ports.leaderAndReplica())
                subscribers.add(ports.connect(node));
            // Redis needs as many, for the reply to PUBLISH.
            try (var there = redis.connect(); var second = redis.connect()) {
                for (var each : List.of(there, second, subscribers.getFirst(),
                        subscribers.getLast()))
                    each.sayAll("PSUBSCRIBE *; SUBSCRIBE count");
                for (var origin : ports.cluster.nodes()) {
                    var ours = ports.connect(origin);
                    Await.eagerly("both subscribers",
                            () -> new CacheClient(ours).say("PUBSUB NUMSUB count")
                                    .equals("[count, 2]"));
                    for (int i = 0; i < SEEDS / 2; i++) {
                        MixedPipeline.assertSameReplies(++seed, ours, theirs);
                        assertEquals(theirs.say("PUBLISH end now"), ours.say("PUBLISH end now"));
                        var expected = readToEnd(there);
                        readToEnd(second);
                        for (var here : subscribers)
                            assertSameOrder(expected, readToEnd(here));
                    }
                }
            }
        }
    }

    /// Only the key event of a later write may overtake a message.
    private void assertSameOrder(List<String> expected, List<String> heard) {
        var missing = new ArrayList<>(expected);
        for (var each : heard) {
            var next = missing.stream()
                    .filter(it -> !each.contains("__key") || it.contains("__key"));
            assertEquals(next.findFirst().orElse("nothing"), each, "seed " + seed);
            missing.remove(each);
        }
        assertEquals(List.of(), missing, "seed " + seed);
    }

    private static List<String> readToEnd(RespClient subscriber) throws IOException {
        var heard = new ArrayList<String>();
        while (subscriber.read() instanceof List<?> message && !message.get(2).equals("end"))
            heard.add(Talk.shown(message.subList(2, 4)));
        return heard;
    }
}
