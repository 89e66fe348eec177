package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Expiry;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Ranges and watches beside the traffic of other protocols.
@Timeout(120)
class RangesAndWatchesTest {
    private static EtcdCluster cluster;
    private static Gateway gateway;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new EtcdCluster(dir, 1);
        gateway = cluster.gateway();
        cluster.write(new SettingsEdit(Map.of(Setting.HISTORY_SIZE, "4mb")));
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static RangeRequest.Builder rangeOf(String name) {
        return RangeRequest.newBuilder().setKey(Gateway.bytes(name + "/"))
                .setRangeEnd(Gateway.bytes(name + "0"));
    }

    private static WatchRequest watchOf(String name, long from) {
        var range = rangeOf(name);
        return WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                .setKey(range.getKey()).setRangeEnd(range.getRangeEnd()).setStartRevision(from))
                .build();
    }

    private static List<String> keysOf(Stream<WatchResponse> watch, int events) {
        return watch.flatMap(response -> response.getEventsList().stream()).limit(events)
                .map(event -> event.getKv().getKey().toStringUtf8()).toList();
    }

    private static void flood(String key) {
        for (int i = 0; i < 6; i++)
            cluster.write(new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[500_000])));
    }

    private static void putAll(String pattern, int keys, Expiry expiry) {
        cluster.write(Txn.of(IntStream.range(0, keys)
                .mapToObj(i -> new Txn.Put(Bytes.utf8(pattern.formatted(i)), Bytes.EMPTY, expiry,
                        Traits.NONE, false))
                .toArray(Txn.Op[]::new)));
    }

    @Test
    void aBusyPrefixLosesOnlyItsOwnHistory_andItsStreamEnds() {
        gateway.put("busy/k", "");
        long revision = gateway.put("quiet/a", "");
        gateway.put("quiet/b", "");

        flood("busy/k");
        flood("queue:1");

        assertEquals(1, gateway.range(rangeOf("quiet").setRevision(revision).build()).getCount());
        try (var quiet = gateway.watch(watchOf("quiet", revision));
                var busy = gateway.watch(watchOf("busy", revision))) {
            assertEquals(List.of("quiet/a", "quiet/b"), keysOf(quiet, 2));
            assertTrue(busy.toList().getLast().getCompactRevision() > revision);
        }
    }

    @Test
    void aWideWatchMergesTheHistoriesInOrder() {
        long first = gateway.put("/a/1", "");
        gateway.put("/b/1", "");
        flood("queue:1");
        gateway.put("/a/2", "");
        try (var watch = gateway.watch(watchOf("", first))) {
            cluster.write(new Command.Put(Bytes.utf8("/c/1"), Bytes.EMPTY));
            gateway.put("/c/2", "");
            gateway.put("/b/2", "");

            assertEquals(List.of("/a/1", "/b/1", "/a/2", "/c/1", "/c/2", "/b/2"), keysOf(watch, 6));
        }
    }

    /// An entry removes 256 keys, so the others stay expired for some revisions.
    @Test
    void eachRevisionHasOneContentWhileKeysExpire() {
        gateway.put("app/kept", "");
        putAll("app/%04d", 1_500, new Expiry.In(1));
        var last = RangeRequest.newBuilder().setKey(Gateway.bytes("app/1499"));
        for (long left = Long.MAX_VALUE; left > 1;) {
            for (var request : List.of(last, rangeOf("app").setLimit(3),
                    rangeOf("app").setCountOnly(true))) {
                var newest = gateway.range(request.build());
                var again = gateway.range(
                        request.clone().setRevision(newest.getHeader().getRevision()).build());

                assertEquals(newest.toBuilder().clearHeader().build(),
                        again.toBuilder().clearHeader().build());
                left = newest.getCount();
            }
        }
    }

    @Test
    void manyClientsListWhileTheyWrite() throws Exception {
        putAll("fleet/%04d", 2_500, Expiry.NEVER);
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            var lists = IntStream.range(0, 200).mapToObj(i -> clients.submit(() -> {
                gateway.put("alive/" + i, "");
                return gateway.range(rangeOf("fleet").setLimit(10).build());
            })).toList();
            for (var list : lists) {
                assertEquals(2_500, list.get().getCount());
                assertEquals(10, list.get().getKvsCount());
            }
        }
    }
}
