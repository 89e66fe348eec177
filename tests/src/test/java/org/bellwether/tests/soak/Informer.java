package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.DeleteRangeRequest;
import org.bellwether.etcd.proto.DeleteRangeResponse;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.PutResponse;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.jspecify.annotations.Nullable;

/// Writes keys of a prefix, and keeps a copy by one list and a watch, as Kubernetes does. The watch must
/// resume on any node, and the copy must equal each fresh list.
final class Informer implements SoakApplication {
    static final String BUSY_PREFIX = "/registry/";
    private static final int KEYS = 100;
    private static final int SILENCE_SECONDS_MAX = 5;

    private final SoakRun run;
    private final String prefix;
    private final RangeRequest all;
    private final RoamingEtcd writer;
    private final RoamingEtcd reader;
    private @Nullable WatchedCopy copy;
    private @Nullable Stream<String> watch;
    private BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    /// @param prefix ends with a slash
    Informer(SoakRun run, SharedCluster cluster, String prefix) {
        this.run = run;
        this.prefix = prefix;
        this.all = RangeRequest.newBuilder().setKey(Gateway.bytes(prefix))
                .setRangeEnd(Gateway.bytes(prefix.replaceFirst("/$", "0"))).build();
        this.writer = RoamingEtcd.of(run, cluster, "put" + prefix);
        this.reader = RoamingEtcd.of(run, cluster, "list" + prefix);
    }

    @Override
    public void start() {
        run.retry(() -> put(writer, "mark"));
        run.repeat("put" + prefix, Duration.ofMillis(800), this::write);
        run.repeat("list" + prefix, Duration.ofSeconds(5), random -> {
            if (random.nextInt(20) == 0) closeWatch();
            compare();
        });
    }

    private void write(Random random) throws InterruptedException {
        var name = "object" + random.nextInt(KEYS);
        if (random.nextInt(4) > 0) {
            put(writer, name);
        } else {
            writer.call("kv/deleterange",
                    DeleteRangeRequest.newBuilder().setKey(Gateway.bytes(prefix + name)).build(),
                    DeleteRangeResponse.getDefaultInstance());
        }
    }

    private void put(RoamingEtcd client, String name) throws InterruptedException {
        client.call("kv/put",
                PutRequest.newBuilder().setKey(Gateway.bytes(prefix + name))
                        .setValue(Gateway.bytes(run.elapsed().toString())).build(),
                PutResponse.getDefaultInstance());
    }

    private void compare() throws InterruptedException {
        var list = reader.call("kv/range", all, RangeResponse.getDefaultInstance());
        if (copy == null) copy = new WatchedCopy(list);
        // Its event shows that the watch has passed the list.
        put(reader, "mark");
        try {
            while (copy.revision() <= list.getHeader().getRevision())
                copy.add(nextResponse(copy.revision() + 1));
            copy.check(list);
        } catch (OutageException | AssertionError failed) {
            if (failed instanceof AssertionError) copy = null;
            closeWatch();
            throw failed;
        }
    }

    private WatchResponse nextResponse(long from) throws InterruptedException {
        if (watch == null) openWatch(from);
        var line = lines.poll(SILENCE_SECONDS_MAX, TimeUnit.SECONDS);
        if (line == null) throw new OutageException("the watch is silent");
        return reader.parse(line, WatchResponse.getDefaultInstance());
    }

    private void openWatch(long from) throws InterruptedException {
        var opened = reader.stream("watch",
                WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(all.getKey()).setRangeEnd(all.getRangeEnd()).setStartRevision(from))
                        .build());
        var received = new LinkedBlockingQueue<String>();
        watch = opened;
        lines = received;
        Thread.startVirtualThread(() -> {
            try {
                opened.forEach(received::add);
            } catch (UncheckedIOException ignored) {
                // The reader notices the silence.
            }
        });
    }

    private void closeWatch() {
        if (watch != null) watch.close();
        watch = null;
    }

    @Override
    public void finish() {
        run.retry(() -> {
            closeWatch();
            compare();
            checkWakesUp(this::isWokenByPut);
        });
        closeWatch();
    }

    /// A watch that misses its wake-up still finds the event when it reports progress, after 5 s.
    private boolean isWokenByPut() throws InterruptedException {
        while (lines.poll(300, TimeUnit.MILLISECONDS) != null)
            lines.clear();
        // The copy lacks the skipped events.
        copy = null;
        put(reader, "mark");
        if (lines.poll(2, TimeUnit.SECONDS) != null) return true;
        assertNotNull(lines.poll(1, TimeUnit.MINUTES), "the watch is silent without a fault");
        return false;
    }

    /// A busy machine may delay some events, but not all.
    static void checkWakesUp(Callable<Boolean> isWoken) throws Exception {
        for (int attempt = 1; !isWoken.call(); attempt++)
            assertTrue(attempt < 10, "no put wakes the watch");
    }
}
