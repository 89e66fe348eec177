package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.RawUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Measures and sizes the kernel's buffers of one socket. Java's NIO can only size them, and a
/// sandbox or an old kernel may lack any of these options. Except for [#measure], the methods are
/// called on the socket's loop.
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

    /// Another socket may get the descriptor of a closed one, so that counts as unknown.
    ///
    /// @return null if it is unknown
    static @Nullable Usage measure(Channel socket) {
        try {
            var info = socket.isOpen() ? socket.config().getOption(SO_MEMINFO) : null;
            if (info == null || !socket.isOpen()) return null;
            info.clear().order(ByteOrder.nativeOrder());
            return new Usage(new Sizes(info.getInt(RMEM_ALLOC), info.getInt(WMEM_QUEUED)),
                    new Sizes(info.getInt(RCVBUF), info.getInt(SNDBUF)));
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

    /// Lets the connections of a listening socket begin with this receive buffer, if it can grow.
    static void setFirstReceiveBuffer(Channel listening, int bytes) {
        if (!set(listening, SO_BUF_LOCK, 0)) return;
        set(listening, ChannelOption.SO_RCVBUF, bytes / 2);
        resumeTuning(listening);
    }

    private static boolean set(Channel socket, ChannelOption<Integer> option, int value) {
        try {
            return socket.isOpen() && socket.config().setOption(option, value);
        } catch (ChannelException unsupported) {
            return false;
        }
    }
}
