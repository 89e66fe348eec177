package org.bellwether.http;

import java.time.Duration;

/// Limits how long a slow client can hold a connection.
///
/// @param head    from the first byte of a request to the end of its headers
/// @param silence between two bytes of a body
/// @param request from the first byte of a request to the last
/// @param idle    without a request, and without progress in reading replies
/// @param linger  for a refused client to read the reply before the connection closes (RFC 9112
///                §9.6)
record HttpTimeouts(Duration head, Duration silence, Duration request, Duration idle,
        Duration linger) {
    static final HttpTimeouts DEFAULT = new HttpTimeouts(Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            Duration.ofSeconds(60), Duration.ofMinutes(5), Duration.ofSeconds(5));

    /// Whether a request that has arrived in part takes too long.
    ///
    /// @param hasHead      whether its headers are complete
    /// @param ageNanos     since its first byte
    /// @param silenceNanos since its latest byte
    boolean isLate(boolean hasHead, long ageNanos, long silenceNanos) {
        return hasHead
                ? silenceNanos > silence.toNanos() || ageNanos > request.toNanos()
                : ageNanos > head.toNanos();
    }
}
