package org.bellwether.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Expiry;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.etcd.proto.WatchLine;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.etcd.rpc.JsonMessages;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Watches of revisions that are large compared with the memory for clients.
@Timeout(120)
class LargeEventsTest {
    private static final int MEMORY_BYTES = 4 << 20;
    private static final int VALUE_BYTES = 10_000;
    private static EtcdCluster cluster;

    private final List<AutoCloseable> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = EtcdCluster.withClientMemory(dir, MEMORY_BYTES);
    }

    @AfterEach
    void allMemoryIsReleased() throws Exception {
        for (var client : clients)
            client.close();
        Await.eagerly("free memory", () -> cluster.clientBytes() == 0);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    private static List<String> putAll(String name, int count) {
        var keys = IntStream.range(0, count).mapToObj(i -> "%s/%04d".formatted(name, i)).toList();
        cluster.write(Txn.of(keys.stream().map(key -> new Txn.Put(Bytes.utf8(key),
                Bytes.wrap(new byte[VALUE_BYTES]), Expiry.NEVER, Traits.NONE, false))
                .toArray(Txn.Op[]::new)));
        return keys;
    }

    private static WatchRequest watchOf(String name, String options) throws Exception {
        return TextFormat.parse("create_request { key: '%s/' range_end: '%s0' %s }"
                .formatted(name, name, options), WatchRequest.class);
    }

    private GrpcStream open(String method) throws Exception {
        var stream = new GrpcStream(cluster.gateway().address(), method);
        clients.add(stream);
        return stream;
    }

    private GrpcStream watch(String name, String options) throws Exception {
        var stream = open("Watch/Watch");
        stream.send(GrpcStream.encode(watchOf(name, options)));
        assertTrue(next(stream).getCreated());
        return stream;
    }

    private static WatchResponse next(GrpcStream stream) throws Exception {
        return WatchResponse.parseFrom(stream.next());
    }

    /// Takes each chunk for one response, as some clients do.
    private Callable<WatchResponse> watchAsJson(String name) throws Exception {
        var address = cluster.gateway().address();
        var socket = new Socket(address.host(), address.port());
        clients.add(socket);
        socket.setSoTimeout(60_000);
        var body = JsonMessages.print(watchOf(name, ""));
        socket.getOutputStream().write("POST /v3/watch HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(body.length(), body).getBytes(US_ASCII));
        var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        assertTrue(lines.lines().anyMatch(String::isEmpty));
        Callable<WatchResponse> responses = () -> {
            int chunkBytes = Integer.parseInt(lines.readLine(), 16);
            var line = lines.readLine();
            assertEquals(chunkBytes, line.length() + 1);
            assertEquals("", lines.readLine());
            return JsonMessages.parse(line, WatchLine.getDefaultInstance()).getResult();
        };
        assertTrue(responses.call().getCreated());
        return responses;
    }

    private static List<String> keysOf(WatchResponse response) {
        return response.getEventsList().stream().map(event -> event.getKv().getKey().toStringUtf8())
                .toList();
    }

    @Test
    void eachOfManyWatchersGetsTheWholeRevisionAndTheNext() throws Exception {
        var watches = new ArrayList<Callable<WatchResponse>>();
        for (int i = 0; i < 10; i++) {
            var stream = watch("many", "");
            watches.add(() -> next(stream));
            watches.add(watchAsJson("many"));
        }
        var revisions = List.of(putAll("many", 50), putAll("many", 1));
        try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var received : watches.stream().map(watch -> readers
                    .submit(() -> List.of(keysOf(watch.call()), keysOf(watch.call())))).toList())
                assertEquals(revisions, received.get());
        }
    }

    @Test
    void progressFollowsTheEventsOfAllWatchesOfAStream() throws Exception {
        var stream = watch("one", "");
        for (int i = 1; i < 20; i++) {
            stream.send(GrpcStream.encode(watchOf("one", "")));
            assertTrue(next(stream).getCreated());
        }
        var keys = putAll("one", 30);
        stream.send(GrpcStream.encode(TextFormat.parse("progress_request {}", WatchRequest.class)));
        var served = new ArrayList<Integer>();
        for (var response = next(stream); response.getWatchId() >= 0; response = next(stream)) {
            assertEquals(keys, keysOf(response));
            served.add((int) response.getWatchId());
        }
        assertEquals(IntStream.range(0, 20).boxed().toList(), served.stream().sorted().toList());
    }

    @Test
    void eachWatcherGetsTheEventsWithItsOwnOptions() throws Exception {
        putAll("options", 60);
        var plain = watch("options", "");
        var detailed = watch("options", "prev_kv: true fragment: true");
        var keys = putAll("options", 60);
        assertFalse(next(plain).getEvents(59).hasPrevKv());
        var first = next(detailed);
        var last = next(detailed);
        assertTrue(first.getFragment() && !last.getFragment());
        assertEquals(keys, keysOf(first.toBuilder().mergeFrom(last).build()));
        assertEquals(VALUE_BYTES, last.getEvents(0).getPrevKv().getValue().size());
    }

    @Test
    void eventsArriveWhileIdleClientsHoldMostOfTheMemory() throws Exception {
        for (int i = 0; i < 2; i++)
            open("KV/Put").send(ByteBuffer.allocate(5).putInt(1, MEMORY_BYTES / 5 * 2).array());
        Await.eagerly("scarce memory", () -> cluster.clientBytes() > MEMORY_BYTES / 2);
        var stream = watch("idle", "");
        assertEquals(putAll("idle", 20), keysOf(next(stream)));
    }

    @Test
    @Tag("integration")
    void watchersThatStopReadingGiveWay() throws Exception {
        for (int i = 0; i < 10; i++)
            watch("stopped", "");
        var reader = watch("stopped", "");
        for (int i = 0; i < 2; i++)
            assertEquals(putAll("stopped", 160), keysOf(next(reader)));
    }

    @Test
    @Tag("integration")
    void smallEventsThatAreNotReadStayWithinTheMemory() throws Exception {
        for (int i = 0; i < 30; i++)
            watch("small", "");
        var reader = watch("small", "");
        for (int i = 0; i < 20; i++) {
            assertEquals(putAll("small", 2), keysOf(next(reader)));
            assertTrue(cluster.clientBytes() <= MEMORY_BYTES);
        }
    }

    @Test
    @Tag("integration")
    void revisionThatNeverFitsEndsItsWatchWithAnError() throws Exception {
        var stream = watch("huge", "");
        putAll("huge", 500);
        assertEquals("etcdserver: too many requests", next(stream).getCancelReason());
    }
}
