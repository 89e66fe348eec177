package org.bellwether.tests.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.HeaderOnly;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RevisionRequest;
import org.bellwether.etcd.proto.TxnRequest;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests sizes, limits, progress and the other ports, which conversations with a real etcd do not cover.
@Timeout(120)
class EtcdPortTest {
    private static EtcdNodeInProcess node;
    private static Gateway gateway;
    private static Client jetcd;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        node = new EtcdNodeInProcess(dir);
        gateway = node.gateway;
        jetcd = Client.builder().endpoints("http://" + node.address).maxInboundMessageSize(1 << 26)
                .build();
    }

    @AfterAll
    static void stop() {
        jetcd.close();
        node.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private static WatchRequest watchOf(String prefix, long from) {
        return WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(Gateway.bytes(prefix + "/")).setRangeEnd(Gateway.bytes(prefix + "0"))
                .setStartRevision(from)).build();
    }

    private static String failureOf(CompletableFuture<?> call) {
        return String.valueOf(assertThrows(ExecutionException.class, call::get).getCause());
    }

    @Test
    void aLargeRangeArrivesWhole_inBothDirectionsAndForms() throws Exception {
        var value = "x".repeat(100_000);
        var keys = IntStream.range(100, 220).mapToObj(i -> "large/" + i).toList();
        for (var key : keys)
            jetcd.getKVClient().put(bytes(key), bytes(value)).get();

        var all = jetcd.getKVClient()
                .get(bytes("large/"), GetOption.builder().isPrefix(true).build())
                .get();
        assertEquals(keys, all.getKvs().stream().map(kv -> kv.getKey().toString(UTF_8)).toList());
        assertTrue(all.getKvs().stream().allMatch(kv -> kv.getValue().equals(bytes(value))));

        var last = gateway.range(RangeRequest.newBuilder().setKey(Gateway.bytes("large/"))
                .setRangeEnd(Gateway.bytes("large0")).setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setLimit(50).build());
        assertEquals(keys.reversed().subList(0, 50),
                last.getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()).toList());
        assertEquals(keys.size(), last.getCount());
        assertTrue(last.getMore());
    }

    /// etcd 3.4 crashes on this transaction. The keys are `~` and `~/`.
    @ParameterizedTest
    @ValueSource(strings = {"ignore_value", "ignore_lease"})
    void aPutThatNeedsAKeyWhichItsTransactionHasDeletedIsRefusedWhole(String option) {
        long revision = gateway.put("~/", "kept");
        var answer = gateway.post("kv/txn", """
                {"success": [{"request_delete_range": {"key": "fg==", "range_end": "AA=="}},
                    {"request_put": {"key": "fi8=", "%s": true}}]}""".formatted(option));
        assertEquals(400, answer.statusCode(), answer::body);
        assertTrue(answer.body().contains("key not found"), answer::body);
        assertEquals(revision,
                gateway.range(RangeRequest.newBuilder().setKey(Gateway.bytes("~/")).build())
                        .getKvs(0).getModRevision());
    }

    @Test
    void theLargestValueOfEtcdFits_andALargerMessageIsRefused() throws Exception {
        var kv = jetcd.getKVClient();
        var value = ByteSequence.from(new byte[1_570_000]);
        kv.txn().Then(Op.put(bytes("limit"), value,
                PutOption.DEFAULT)).commit().get();
        assertEquals(value, kv.get(bytes("limit")).get().getKvs().getFirst().getValue());

        var refusal = failureOf(kv.put(bytes("limit"), ByteSequence.from(new byte[3 << 20])));
        assertTrue(refusal.contains("received message larger than max"), refusal);
        assertEquals(1, kv.get(bytes("limit")).get().getKvs().getFirst().getVersion());
        assertTrue(gateway.post("kv/put", "{\"value\":\"" + "A".repeat(4 << 20) + "\"}").body()
                .contains("request is too large"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"[]", "{", "{\"key\":\"*\"}", "{\"limit\":\"x\"}", "{'key':'YQ=='}", "deep"})
    void malformedJsonIsRefused(String body) {
        var response = gateway.post("kv/range", body.replace("deep", "{\"a\":".repeat(100_000)));
        assertEquals(400, response.statusCode(), response::body);
    }

    @Test
    void manyRenewalsOnOneStreamAreAnsweredInOrder() throws Exception {
        long lease = jetcd.getLeaseClient().grant(60).get().getID();
        var ids = IntStream.range(0, 2_000).mapToObj(i -> "" + (i % 3 == 0 ? i + 1 : lease))
                .toList();

        var answers = gateway
                .post("lease/keepalive",
                        String.join("\n", ids.stream().map(id -> "{\"ID\":" + id + "}").toList()))
                .body().lines().toList();

        assertEquals(ids.size(), answers.size());
        for (int i = 0; i < ids.size(); i++) {
            assertTrue(answers.get(i).contains("\"ID\":\"" + ids.get(i) + "\""), answers.get(i));
            assertEquals(i % 3 != 0, answers.get(i).contains("\"TTL\":\"60\""), answers.get(i));
        }
    }

    @Test
    void aWebPageCannotWrite() {
        var response = gateway.send(gateway.request("kv/put", "{\"key\":\"YQ==\"}").header("Origin",
                "https://site.example"), HttpResponse.BodyHandlers.ofString());
        assertEquals(403, response.statusCode());
    }

    @Test
    void allPortsHaveTheSameKeys_andACollectionCountsAsAbsent() {
        long from = gateway.put("both/a", "of etcd");
        try (var redis = node.redis(); var stream = gateway.watch(watchOf("both", from + 1))) {
            assertEquals("of etcd", redis.get("both/a"));
            redis.hset("both/hash", "field", "value");
            redis.set("both/b", "of Redis");
            redis.del("both/a");
            var events = stream.flatMap(response -> response.getEventsList().stream()).limit(2)
                    .map(event -> event.getType() + " " + event.getKv().getKey().toStringUtf8());
            assertEquals(List.of("PUT both/b", "DELETE both/a"), events.toList());
        }
        assertEquals(1, gateway.range(RangeRequest.newBuilder().setKey(Gateway.bytes("both/"))
                .setRangeEnd(Gateway.bytes("both0")).build()).getCount());
    }

    /// The watches begin far behind, and a client writes all the time.
    @Test
    void progressIsInOrderWithTheEvents() throws Exception {
        long first = gateway.put("progress/0", "");
        for (int i = 1; i < 100; i++)
            gateway.put("progress/" + i, "x".repeat(5_000));
        var isOver = new AtomicBoolean();
        var writer = CompletableFuture.runAsync(() -> {
            while (!isOver.get())
                gateway.put("progress/more", "");
        }, Thread::startVirtualThread);
        var requests = new ArrayList<>(
                List.of(watchOf("progress", first), watchOf("progress", first),
                        watchOf("idle", 0)));
        requests.addAll(Collections.nCopies(300, WatchRequest.newBuilder()
                .setProgressRequest(NoFields.getDefaultInstance()).build()));
        long[] last = {first - 1, first - 1};
        try (var stream = gateway.watch(requests.toArray(WatchRequest[]::new))) {
            var responses = stream.iterator();
            for (int answered = 0; answered < 300;) {
                var response = responses.next();
                for (var event : response.getEventsList())
                    assertEquals(++last[(int) response.getWatchId()],
                            event.getKv().getModRevision());
                if (response.getWatchId() >= 0) continue;
                answered++;
                long revision = response.getHeader().getRevision();
                assertArrayEquals(new long[]{revision, revision}, last);
            }
        } finally {
            isOver.set(true);
        }
        writer.get();
    }

    @Test
    void aRevisionIsOneResponse_howeverManyChangesItHas() {
        var txn = TxnRequest.newBuilder();
        for (int i = 0; i < 1_000; i++) {
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(Gateway.bytes("whole/" + i))
                    .setValue(Gateway.bytes("x".repeat(1_000)));
        }
        long revision = gateway.call("kv/txn", txn.build(), HeaderOnly.getDefaultInstance())
                .getHeader().getRevision();
        try (var stream = gateway.watch(watchOf("whole", revision))) {
            assertEquals(1_000, stream.skip(1).findFirst().orElseThrow().getEventsCount());
        }
    }

    @Test
    void aWatchBelowTheCompactionSaysWhereItCanStart() {
        gateway.put("compacted/a", "");
        long revision = gateway.put("compacted/b", "");
        gateway.call("kv/compaction", RevisionRequest.newBuilder().setRevision(revision).build(),
                HeaderOnly.getDefaultInstance());
        try (var stream = gateway.watch(watchOf("compacted", revision - 1),
                watchOf("compacted", revision))) {
            var responses = stream.limit(4).toList();
            assertTrue(responses.get(1).getCanceled());
            assertEquals(revision, responses.get(1).getCompactRevision());
            assertEquals(revision, responses.get(3).getEvents(0).getKv().getModRevision());
        }
    }

    /// Vitess and Patroni do that.
    @Test
    void aWatchCanStartAtTheRevisionOfARead_alsoOnAQuietCluster(@TempDir Path dir)
            throws Exception {
        try (var other = new EtcdNodeInProcess(dir); var redis = other.redis()) {
            redis.set("quiet/old", "of Redis");
            redis.configSet("history-seconds", "1");
            long first = other.gateway.range(Gateway.ALL).getHeader().getRevision();
            try (var stream = other.gateway.watch(watchOf("quiet", first))) {
                other.gateway.put("quiet/a", "");
                assertEquals(1, stream.skip(1).findFirst().orElseThrow().getEventsCount());
            }
            var later = new AtomicLong();
            Await.until("the first write to be gone", () -> {
                later.set(other.gateway.put("quiet/b", ""));
                return other.gateway
                        .post("kv/range", "{\"key\":\"cXVpZXQvYQ==\",\"revision\":" + first + "}")
                        .body()
                        .contains("compacted");
            });
            Await.until("all but the last write to be gone", () -> other.gateway
                    .post("kv/range",
                            "{\"key\":\"cXVpZXQvYQ==\",\"revision\":" + (later.get() - 2) + "}")
                    .body()
                    .contains("compacted"));
            try (var stream = other.gateway.watch(watchOf("quiet", later.get()))) {
                assertEquals(1, stream.skip(1).findFirst().orElseThrow().getEventsCount());
            }
        }
    }

    @Test
    void aLockPassesToTheNextInLine_whenItsLeaseEnds() throws Exception {
        var leases = jetcd.getLeaseClient();
        var locks = jetcd.getLockClient();
        long holder = leases.grant(60).get().getID();
        locks.lock(bytes("lock"), holder).get();
        var next = locks.lock(bytes("lock"), leases.grant(60).get().getID());
        var candidates = GetOption.builder().isPrefix(true).build();
        Await.until("the second key",
                () -> jetcd.getKVClient().get(bytes("lock/"), candidates).join().getCount() == 2);
        assertFalse(next.isDone());

        leases.revoke(holder).get();
        locks.unlock(next.get().getKey()).get();
        assertEquals(0, jetcd.getKVClient().get(bytes("lock/"), candidates).get().getCount());
    }

    @Test
    void anObserverSeesEachProclamationAndEachLeader() throws Exception {
        var election = jetcd.getElectionClient();
        var name = bytes("election");
        var first = election
                .campaign(name, jetcd.getLeaseClient().grant(60).get().getID(), bytes("a"))
                .get().getLeader();
        var second = election.campaign(name, jetcd.getLeaseClient().grant(60).get().getID(),
                bytes("c"));
        try (var lines = gateway
                .send(gateway.request("election/observe", "{\"name\":\"ZWxlY3Rpb24=\"}"),
                        HttpResponse.BodyHandlers.ofLines())
                .body()) {
            election.proclaim(first, bytes("b")).get();
            election.resign(first).get();
            second.get();
            assertEquals(List.of("YQ==", "Yg==", "Yw=="), lines.limit(3)
                    .map(line -> line.replaceAll(".*\"value\":\"([^\"]*)\".*", "$1")).toList());
        }
        assertEquals(bytes("c"), election.leader(name).get().getKv().getValue());
        assertTrue(failureOf(election.proclaim(first, bytes("d"))).contains("NotLeader"));
    }

    @Test
    void withoutAHistory_aRangeOfManyPagesStillHasOneRevision(@TempDir Path dir) throws Exception {
        try (var other = new EtcdNodeInProcess(dir); var redis = other.redis()) {
            redis.configSet("history", "off");
            for (int i = 0; i < 40; i++)
                redis.set("k" + i, "x".repeat(100_000));
            redis.incr("k9+");
            var isOver = new AtomicBoolean();
            var writer = CompletableFuture.runAsync(() -> {
                while (!isOver.get())
                    redis.incr("k9+");
            }, Thread::startVirtualThread);
            var all = other.gateway.range(Gateway.ALL);
            isOver.set(true);
            writer.get();
            assertEquals(all.getCount(), all.getKvsCount());
            assertEquals(all.getHeader().getRevision(),
                    all.getKvsList().getLast().getModRevision());
        }
    }
}
