package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the events of Redis Sentinel over real sockets.
@Timeout(120)
class SentinelEventsTest {
    private RealNode node;
    private RespClient listener;
    private RespClient speaker;

    @BeforeEach
    void start() throws Exception {
        node = new RealNode().amongThree();
        listener = node.connect();
        speaker = node.connect();
    }

    @AfterEach
    void stop() throws Exception {
        listener.close();
        speaker.close();
        node.close();
    }

    private static void expect(Object reply, RespClient client, String line) throws IOException {
        assertEquals(reply, client.say(line), line);
    }

    @Test
    void newLeaderIsPublishedUnderAllRequestedNames() throws Exception {
        speaker.say("SENTINEL get-master-addr-by-name cache");
        Await.eagerly("the leader seen", () -> seen());
        listener.say("SUBSCRIBE +switch-master");
        var before = (List<?>) speaker.say("SENTINEL get-master-addr-by-name mymaster");
        node.cluster(it -> it.leads = false);
        var told = List.of(listener.read(), listener.read());
        var after = (List<?>) speaker.say("SENTINEL get-master-addr-by-name mymaster");
        var change = " " + before.get(0) + " " + before.get(1) + " " + after.get(0) + " "
                + after.get(1);
        assertEquals(List.of(List.of("message", "+switch-master", "mymaster" + change),
                List.of("message", "+switch-master", "cache" + change)), told);
    }

    /// Otherwise clients would connect to a node that is not ready.
    @Test
    void newLeaderIsPublishedOnceItIsReady() throws Exception {
        listener.say("SUBSCRIBE +switch-master mark");
        listener.read();
        node.cluster(it -> {
            it.leads = false;
            it.leaderServes = false;
            return true;
        });
        expect("null array", speaker, "SENTINEL get-master-addr-by-name mymaster");
        assertEquals(List.of("slave", "", 0L, "connect"),
                ((List<?>) speaker.say("ROLE")).subList(0, 4));
        expect(1L, speaker, "PUBLISH mark 1");
        assertEquals(List.of("message", "mark", "1"), listener.read());
        node.cluster(it -> it.leaderServes = true);
        assertEquals(List.of("message", "+switch-master",
                "mymaster 10.0.0.1 6400 10.0.0.2 6400"), listener.read());
        expect(List.of("10.0.0.2", "6400"), speaker,
                "SENTINEL get-master-addr-by-name mymaster");
    }

    @Test
    void questionDuringAnElectionGetsTheNewLeader() throws Exception {
        node.cluster(it -> {
            it.leaderServes = false;
            return CompletableFuture.runAsync(() -> {
                it.leads = false;
                it.leaderServes = true;
            }, CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, node.loop()));
        });
        expect(List.of("10.0.0.2", "6400"), speaker, "SENTINEL get-master-addr-by-name mymaster");
    }

    /// A client may have asked this node before, and been told no address.
    @Test
    void firstLeaderIsPublishedLikeAnyOther() throws Exception {
        var roles = new RespConfig.Roles("cache", false, false);
        try (var fresh = RealNode.with().config(RespConfig.DEFAULT.withRoles(roles)).withoutLeader()
                .start();
                var client = fresh.connect()) {
            client.say("SUBSCRIBE +switch-master");
            try (var asking = fresh.connect()) {
                expect("null array", asking, "SENTINEL get-master-addr-by-name cache");
            }
            fresh.cluster(it -> {
                it.leads = false;
                it.hasLeader = true;
                return true;
            });
            for (var name : List.of("cache", "mymaster"))
                assertEquals(List.of("message", "+switch-master",
                        name + " 10.0.0.1 6400 10.0.0.2 6400"), client.read());
        }
    }

    @Test
    void deadLeaderIsPublishedAsDownUntilItReturns() throws Exception {
        listener.say("PSUBSCRIBE *");
        node.cluster(it -> it.leads = false);
        hears("+switch-master", "mymaster 10.0.0.1 6400 10.0.0.2 6400");
        hears("+slave", "slave 10.0.0.1:6400 10.0.0.1 6400 @ mymaster 10.0.0.2 6400");
        hears("+slave", "slave 10.0.0.3:6400 10.0.0.3 6400 @ mymaster 10.0.0.2 6400");
        node.cluster(it -> {
            it.leads = true;
            it.silent.add(2);
            return true;
        });
        var dead = "slave 10.0.0.2:6400 10.0.0.2 6400 @ mymaster 10.0.0.1 6400";
        hears("+switch-master", "mymaster 10.0.0.2 6400 10.0.0.1 6400");
        hears("+slave", dead);
        hears("+sdown", dead);
        hears("+slave", "slave 10.0.0.3:6400 10.0.0.3 6400 @ mymaster 10.0.0.1 6400");
        node.cluster(it -> it.silent.remove(2));
        hears("-sdown", dead);
        node.cluster(it -> it.silent.add(2));
        hears("+sdown", dead);
    }

    /// This node learns the state of the replicas only from the leader.
    @Test
    void replicasStayOnlineWhileTheLeaderHangs() throws Exception {
        listener.say("PSUBSCRIBE *");
        node.cluster(it -> it.leads = false);
        hears("+switch-master", "mymaster 10.0.0.1 6400 10.0.0.2 6400");
        hears("+slave", "slave 10.0.0.1:6400 10.0.0.1 6400 @ mymaster 10.0.0.2 6400");
        hears("+slave", "slave 10.0.0.3:6400 10.0.0.3 6400 @ mymaster 10.0.0.2 6400");
        node.cluster(it -> {
            it.toldAgo = Duration.ofSeconds(5);
            return it.silent.add(3);
        });
        int looks = clusterLooks();
        Await.eagerly("others to be looked at",
                () -> clusterLooks() > looks + 2);
        node.cluster(it -> {
            it.silent.clear();
            it.silent.add(1);
            it.toldAgo = Duration.ZERO;
            return true;
        });
        hears("+sdown", "slave 10.0.0.1:6400 10.0.0.1 6400 @ mymaster 10.0.0.2 6400");
    }

    private int clusterLooks() {
        return node.store(it -> it.clusterLooks);
    }

    private void hears(String channel, String text) throws IOException {
        assertEquals(List.of("pmessage", "*", channel, text), listener.read());
    }

    @Test
    void leaderCheckContinuesAfterAnError() throws Exception {
        listener.say("SUBSCRIBE +switch-master");
        node.cluster(it -> it.broken = true);
        Await.eagerly("a failed check", () -> node.cluster(it -> it.brokenLooks) > 0);
        node.cluster(it -> {
            it.broken = false;
            it.leads = false;
            return true;
        });
        assertEquals(List.of("message", "+switch-master",
                "mymaster 10.0.0.1 6400 10.0.0.2 6400"), listener.read());
    }

    private boolean seen() {
        try {
            return ((List<?>) speaker.say("SENTINEL get-master-addr-by-name cache")).size() == 2;
        } catch (IOException broken) {
            throw new AssertionError(broken);
        }
    }

    /// The commands are those of StackExchange.Redis.
    @Test
    void onlyAConnectionThatBeginsWithSentinelIsToldItHasOne() throws Exception {
        try (var node = new RealNode();
                var ofSentinel = node.connect();
                var ofServer = node.connect()) {
            for (var command : List.of("HELLO 2", "SENTINEL MASTERS", "INFO replication", "PING"))
                ofSentinel.say(command);
            assertTrue(
                    String.valueOf(ofSentinel.say("INFO server")).contains("redis_mode:sentinel"));
            assertTrue(String.valueOf(ofSentinel.say("HELLO 2")).contains("sentinel"));
            ofSentinel.say("GET k");
            assertTrue(String.valueOf(ofSentinel.say("INFO server"))
                    .contains("redis_mode:standalone"));

            for (var command : List.of("HELLO 2", "CLIENT SETNAME app", "SENTINEL MASTERS"))
                ofServer.say(command);
            assertTrue(
                    String.valueOf(ofServer.say("INFO server")).contains("redis_mode:standalone"));
        }
    }
}
