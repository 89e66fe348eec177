package org.bellwether.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Arrays;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.fields.RemoteRequest;
import org.bellwether.frontend.connections.LargeRequest;
import org.bellwether.http.remote.RemoteRoute;
import org.jspecify.annotations.Nullable;

/// Collects the body of a request. Its memory grows with the bytes that arrived, not with the
/// announced length. Only a large value gets its whole array, after it has reserved the memory.
final class BodyBuffer {
    private static final byte[] NOTHING = new byte[0];

    private final int shortBytesMax;
    private final Supplier<LargeRequest> newRequest;
    private byte[] bytes = NOTHING;
    private int length;
    /// The size that the body has at most if it is a large value; otherwise 0.
    private int largeBytes;
    /// A call of the Java client is decoded beside its body, so its value exists twice.
    private int copies = 1;
    private @Nullable LargeRequest large;

    BodyBuffer(Limits limits, Supplier<LargeRequest> newRequest) {
        this.shortBytesMax = limits.valueBytesMax();
        this.newRequest = newRequest;
    }

    int length() {
        return length;
    }

    boolean isLarge() {
        return largeBytes > 0;
    }

    /// @param head of a request whose body is within the limits
    void append(ByteBuf from, HttpRequest head) {
        int more = from.readableBytes();
        if (more == 0) return;
        if (length + more > bytes.length) {
            long known = HttpUtil.getContentLength(head,
                    length + more > shortBytesMax ? RemoteRequest.BYTES_MAX : 0L);
            largeBytes = known > shortBytesMax ? (int) known : 0;
            copies = isLarge() && RemoteRoute.isItsPath(head.uri()) ? 2 : 1;
            // Copying many megabytes would take too long.
            int capacity = length + more > shortBytesMax && HttpUtil.isContentLengthSet(head)
                    ? largeBytes
                    : Math.min(2 * bytes.length, Math.max(largeBytes, shortBytesMax));
            bytes = Arrays.copyOf(bytes, Math.max(length + more, capacity));
        }
        from.readBytes(bytes, length, more);
        length += more;
    }

    /// Whether a large value must wait for memory, which this asks for.
    ///
    /// @param isNext whether all earlier requests are answered. They may need such memory themselves
    boolean awaitsMemory(boolean isNext, Runnable reserved) {
        if (large == null && isNext) large = newRequest.get();
        return large == null || !large.reserve((long) copies * largeBytes, reserved);
    }

    /// Returns the request with its whole body, and clears the buffer.
    HttpCall take(HttpRequest head) {
        var call = new HttpCall(head,
                Bytes.wrap(length == bytes.length ? bytes : Arrays.copyOf(bytes, length)), null);
        if (large != null) large.onReceived((long) copies * length);
        call.large = large;
        large = null;
        clear();
        return call;
    }

    void clear() {
        if (large != null) large.release();
        large = null;
        bytes = NOTHING;
        length = 0;
        largeBytes = 0;
    }
}
