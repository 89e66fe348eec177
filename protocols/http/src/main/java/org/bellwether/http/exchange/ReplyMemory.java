package org.bellwether.http.exchange;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.bellwether.frontend.connections.ClientMemory;
import org.bellwether.frontend.connections.LargeRequest;
import org.jspecify.annotations.Nullable;

/// Finds the memory for the reply to one request.
///
/// @param large returns the holder of the memory for a large value
/// @param held  counts more bytes for the connection, until the request is answered
public record ReplyMemory(ClientMemory memory, ClientMemory.Client client,
        ScheduledExecutorService loop, Supplier<LargeRequest> large, LongConsumer held) {
    /// Replies up to this size are sent even if the memory is full, such as health checks and
    /// errors.
    private static final int ALWAYS_ALLOWED_BYTES = 4096;
    private static final long RETRY_MILLIS = 20;

    /// Returns the error to send instead of a reply of `bytes` bytes, or null if it fits.
    public @Nullable Reply refusalOf(long bytes) {
        return bytes <= ALWAYS_ALLOWED_BYTES || memory.admit(bytes)
                ? null
                : ProblemResponse.memoryFull(memory.bytesMax());
    }

    /// See [ClientMemory#maySendLargePiece].
    public boolean maySendLargePiece() {
        return memory.maySendLargePiece(client);
    }

    /// Runs a task as soon as a stream may send a large piece, unless it has been closed.
    public void awaitTurn(BooleanSupplier isClosed, Runnable task) {
        if (isClosed.getAsBoolean()) return;
        if (maySendLargePiece()) {
            task.run();
        } else {
            var _ = loop.schedule(() -> awaitTurn(isClosed, task), RETRY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /// See [org.bellwether.contract.ReadCaller#reserve].
    public boolean reserve(long bytes, Runnable reserved) {
        return large.get().reserveForStore(bytes, reserved);
    }
}
