package org.bellwether.etcd.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchLine;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.etcd.rpc.JsonMessages;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// The changes of all keys of an etcd after a revision. A thread reads them ahead.
final class SourceWatch implements AutoCloseable {
    private final GatewayClient source;
    private final InputStream body;
    private final Thread reader;
    /// An empty line stands for the end of the stream.
    private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(64);

    SourceWatch(GatewayClient source, long after) {
        this.source = source;
        this.body = source.open("watch", WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(EtcdTerms.NO_END)
                        .setRangeEnd(EtcdTerms.NO_END).setStartRevision(after + 1))
                .build());
        this.reader = Thread.ofVirtual().name("etcd watch").start(this::read);
    }

    private void read() {
        try {
            try (var text = new BufferedReader(new InputStreamReader(body, UTF_8))) {
                for (var line = text.readLine(); line != null; line = text.readLine())
                    if (!line.isBlank()) lines.put(line);
            } catch (IOException broken) {
                // The end of the stream is reported below.
            }
            lines.put("");
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns null if nothing arrives in time.
    ///
    /// @throws UncheckedIOException if the watch has ended, unless the source has compacted its changes
    @Nullable
    WatchResponse next(Duration wait) throws InterruptedException {
        var line = lines.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
        if (line == null) return null;
        var wrapped = JsonMessages.parse(line.isEmpty() ? "{}" : line,
                WatchLine.getDefaultInstance());
        var response = wrapped.getResult();
        if (!wrapped.hasResult() || response.getCanceled() && response.getCompactRevision() == 0)
            throw source
                    .failure(new IOException("the watch has ended " + response.getCancelReason()));
        return response;
    }

    @Override
    public void close() {
        reader.interrupt();
        try {
            body.close();
        } catch (IOException broken) {
            // Nothing more is read.
        }
    }
}
