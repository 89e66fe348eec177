package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.OptionalLong;

/// Records when the node began a client's TLS handshake, so that the wait for it does not shorten
/// a Redis client's time to log in. It can be called on any thread.
public final class HandshakeAge {
    /// Empty while the handshake is queued.
    private static final AttributeKey<OptionalLong> BEGAN_NANOS = AttributeKey
            .valueOf(HandshakeAge.class, "began");

    private HandshakeAge() {}

    public static void onQueued(Channel channel) {
        channel.attr(BEGAN_NANOS).set(OptionalLong.empty());
    }

    public static void onBegun(Channel channel) {
        channel.attr(BEGAN_NANOS).set(OptionalLong.of(channel.eventLoop().ticker().nanoTime()));
    }

    /// Returns 0 while the handshake is queued, and the largest value if there is none.
    public static long nanos(Channel channel, long nowNanos) {
        var began = channel.attr(BEGAN_NANOS).get();
        return began == null ? Long.MAX_VALUE : nowNanos - began.orElse(nowNanos);
    }
}
