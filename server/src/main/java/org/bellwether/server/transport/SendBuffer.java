package org.bellwether.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.bellwether.transport.Frame;
import org.jspecify.annotations.Nullable;

/// The messages of one connection that have not been sent yet.
///
/// Each frame is copied once into an off-heap buffer. Netty's sockets cannot write arrays of the
/// Java heap, and would copy each of them separately. Here all small frames of a turn leave with
/// one write. A buffer is filled over several turns, so a slow peer costs only the bytes that wait
/// for it, not a buffer per turn.
final class SendBuffer {
    /// A larger frame gets a buffer of its own.
    private static final int BUFFER_BYTES = 16 * 1024;

    private final Channel channel;
    private @Nullable ByteBuf filling;
    private long bytesWaiting;

    SendBuffer(Channel channel) {
        this.channel = channel;
    }

    /// Bytes that the operating system has not accepted yet.
    long bytesWaiting() {
        return bytesWaiting;
    }

    void add(Frame frame) {
        var out = reserve(frame.bytes());
        out.writeBytes(frame.head(), 0, frame.headBytes());
        for (byte[] payload : frame.payloads())
            out.writeBytes(payload);
    }

    void add(byte[] sealedFrame) {
        reserve(sealedFrame.length).writeBytes(sealedFrame);
    }

    private ByteBuf reserve(int bytes) {
        var out = filling;
        if (out == null || out.writableBytes() < bytes) {
            write();
            drop();
            int capacity = Math.max(bytes, BUFFER_BYTES);
            out = channel.alloc().directBuffer(capacity, capacity);
            filling = out;
        }
        bytesWaiting += bytes;
        return out;
    }

    void flush() {
        write();
        channel.flush();
    }

    /// Drops the bytes that were not passed to the socket.
    void drop() {
        if (filling != null) filling.release();
        filling = null;
    }

    private void write() {
        if (filling == null || !filling.isReadable()) return;
        int bytes = filling.readableBytes();
        var _ = channel.write(filling.readRetainedSlice(bytes))
                .addListener(_ -> bytesWaiting -= bytes);
    }
}
