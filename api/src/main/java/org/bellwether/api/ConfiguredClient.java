package org.bellwether.api;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// A client with other settings for the short forms; see [KeyValueClient#with].
record ConfiguredClient(KeyValueClient client, Consistency consistency,
        Duration timeout) implements KeyValueClient {
    ConfiguredClient {
        Objects.requireNonNull(consistency, "consistency");
        Objects.requireNonNull(timeout, "timeout");
    }

    @Override
    public CompletableFuture<Outcome> write(Command command, Ack ack, Duration timeoutOfWrite) {
        return client.write(command, ack, timeoutOfWrite);
    }

    @Override
    public CompletableFuture<Outcome> read(Read read, Consistency consistencyOfRead,
            Duration timeoutOfRead) {
        return client.read(read, consistencyOfRead, timeoutOfRead);
    }

    @Override
    public CompletableFuture<SecurityRecord> security() {
        return client.security();
    }

    @Override
    public KeyValueClient with(Consistency other, Duration otherTimeout) {
        return client.with(other, otherTimeout);
    }
}
