package org.bellwether.server.http;

import org.bellwether.server.connections.ClientMemory;
import org.bellwether.server.connections.LongValueQuota;
import org.jspecify.annotations.Nullable;

/// Finds the memory for the reply to one request.
record ReplyMemory(ClientMemory memory, LongValueQuota longValues, HttpCall request) {
    /// Replies up to this size are sent even if the memory is full, such as health checks and
    /// errors.
    private static final int ALWAYS_ALLOWED_BYTES = 4096;

    /// Returns the error to send instead of a reply of `bytes` bytes, or null if it fits.
    @Nullable
    Reply refusalOf(long bytes) {
        return bytes <= ALWAYS_ALLOWED_BYTES || memory.hasRoom(bytes)
                ? null
                : Framing.memoryFull(memory.bytesMax());
    }

    /// See [org.bellwether.api.ReadCaller#reserve].
    boolean reserve(long bytes, Runnable reserved) {
        if (request.reservation == null) request.reservation = longValues.newReservation();
        return request.reservation.reserve(bytes, reserved);
    }
}
