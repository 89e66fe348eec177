package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.RawUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Measures and sizes the kernel's buffers of one socket. Java's NIO can only size them, and a
/// sandbox or an old kernel may lack any of these options. Only the socket's loop may change them.
final class SocketBuffers {
    private static final int SOL_SOCKET = 1;
    private static final int SOL_TCP = 6;
    private static final ChannelOption<Integer> TCP_NOTSENT_LOWAT = new IntegerUnixChannelOption(
            "TCP_NOTSENT_LOWAT", SOL_TCP, 25);
    /// Since Linux 5.14. The value 0 resumes the automatic tuning, which a fixed size has ended.
    private static final ChannelOption<Integer> SO_BUF_LOCK = new IntegerUnixChannelOption(
            "SO_BUF_LOCK", SOL_SOCKET, 72);
    // Offsets in the value of `SO_MEMINFO`, from `linux/sock_diag.h`.
    private static final int RMEM_ALLOC = 0;
    private static final int RCVBUF = 4;
    private static final int SNDBUF = 12;
    private static final int WMEM_QUEUED = 20;
    private static final RawUnixChannelOption SO_MEMINFO = new RawUnixChannelOption("SO_MEMINFO",
            SOL_SOCKET, 55, WMEM_QUEUED + Integer.BYTES);

    // Offsets in `struct tcp_info`.
    private static final int SND_MSS = 16;
    private static final int RCV_MSS = 20;
    private static final int BYTES_ACKED = 120;
    private static final RawUnixChannelOption TCP_INFO = new RawUnixChannelOption("TCP_INFO",
            SOL_TCP, 11, BYTES_ACKED + Long.BYTES);
    /// With room for fewer, TCP waits for a timer before each segment. On loopback, one has 64 KiB.
    private static final int SEGMENTS_MIN = 3;

    /// Bytes for each direction, with the kernel's overhead.
    record Sizes(int receiving, int sending) {
        long total() {
            return (long) receiving + sending;
        }
    }

    record Usage(Sizes held, Sizes capacity) {}

    private SocketBuffers() {}

    static boolean isMeasurable(Channel socket) {
        return socket instanceof UnixChannel;
    }

    /// Returns null if it is unknown.
    static @Nullable Usage measure(Channel socket) {
        var info = ask(socket, SO_MEMINFO);
        return info == null
                ? null
                : new Usage(new Sizes(info.getInt(RMEM_ALLOC), info.getInt(WMEM_QUEUED)),
                        new Sizes(info.getInt(RCVBUF), info.getInt(SNDBUF)));
    }

    /// Returns the least capacity at which the connection keeps moving; null if it is unknown.
    static @Nullable Sizes leastCapacity(Channel socket) {
        var info = ask(socket, TCP_INFO);
        return info == null
                ? null
                : new Sizes(SEGMENTS_MIN * info.getInt(RCV_MSS),
                        SEGMENTS_MIN * info.getInt(SND_MSS));
    }

    /// Returns how many bytes the client has acknowledged; 0 if it is unknown.
    static long acknowledgedBytes(Channel socket) {
        var info = ask(socket, TCP_INFO);
        return info == null ? 0 : info.getLong(BYTES_ACKED);
    }

    /// Another socket may get the descriptor of a closed one, so that counts as unknown.
    private static @Nullable ByteBuffer ask(Channel socket, RawUnixChannelOption option) {
        try {
            var answer = socket.isOpen() ? socket.config().getOption(option) : null;
            return answer == null || !socket.isOpen()
                    ? null
                    : answer.clear().order(ByteOrder.nativeOrder());
        } catch (ChannelException unsupported) {
            return null;
        }
    }

    /// Limits the bytes that wait in the socket, but not those in flight, which a long link needs.
    /// The socket can exceed this by one segment of 64 KiB.
    static void limitUnsent(Channel socket, int bytes) {
        set(socket, TCP_NOTSENT_LOWAT, bytes);
    }

    /// Ends the automatic tuning. Linux doubles the numbers that it gets, for its overhead.
    static void fix(Channel socket, Sizes capacity) {
        set(socket, ChannelOption.SO_RCVBUF, capacity.receiving / 2);
        set(socket, ChannelOption.SO_SNDBUF, capacity.sending / 2);
    }

    static void resumeTuning(Channel socket) {
        set(socket, SO_BUF_LOCK, 0);
    }

    private static void set(Channel socket, ChannelOption<Integer> option, int value) {
        try {
            if (socket.isOpen()) socket.config().setOption(option, value);
        } catch (ChannelException unsupported) {
            // The socket keeps what the kernel has chosen.
        }
    }
}
