package org.bellwether.frontend.connections;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.EventLoop;
import io.netty.channel.uring.IoUringSocketChannel;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's socket, as its connection on the node's loop uses it. The socket may belong to one of the
/// [SocketLoops]. Netty passes writes and closes on to that loop by itself, but would call listeners
/// and timers there.
public final class ClientSocket {
    private static final AttributeKey<ClientSocket> KEY = AttributeKey.valueOf(ClientSocket.class,
            "socket");
    /// The socket reads no more while the connection has yet to get this many buffers.
    private static final int RELAYED_BUFFERS_MAX = 2;
    /// The `tcpi_state` of Linux after a reset.
    private static final int TCP_CLOSE = 7;

    private final Channel channel;
    private final EventLoop loop;
    /// Null if the socket is on the node's loop.
    private final @Nullable Executor relay;
    private final AtomicInteger relayedBuffers = new AtomicInteger();
    private volatile boolean isReading = true;

    private ClientSocket(Channel channel, EventLoop loop, @Nullable Executor relay) {
        this.channel = channel;
        this.loop = loop;
        this.relay = relay;
    }

    public static ClientSocket of(Channel channel) {
        var known = channel.attr(KEY);
        if (known.get() == null) known.set(new ClientSocket(channel, channel.eventLoop(), null));
        return known.get();
    }

    /// @param relay runs tasks on the node's loop, in their order
    static ClientSocket relayed(Channel channel, EventLoop node, Executor relay) {
        var socket = new ClientSocket(channel, node, relay);
        channel.attr(KEY).set(socket);
        return socket;
    }

    /// Runs a task on the node's loop, after the socket's earlier events. Called on the socket's loop.
    void onNodeLoop(Runnable task) {
        if (relay == null)
            task.run();
        else
            relay.execute(task);
    }

    /// Runs a task on the node's loop when an operation of the socket has ended.
    public void whenDone(ChannelFuture operation, Runnable task) {
        operation.addListener(_ -> onNodeLoop(task));
    }

    /// Writes and flushes. The node's loop learns of the result before it gets the client's next
    /// request, which could overtake a listener that is added after the write.
    public ChannelFuture send(ChannelOutboundInvoker out, ByteBuf bytes,
            Consumer<ChannelFuture> onDone) {
        var write = out.newPromise();
        whenDone(write, () -> onDone.accept(write));
        return out.writeAndFlush(bytes, write);
    }

    /// Runs a task on the node's loop.
    void schedule(Duration delay, Runnable task) {
        var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Whether the connection takes bytes. Some can still arrive after it has stopped.
    public boolean isReading() {
        return relay == null ? channel.config().isAutoRead() : isReading;
    }

    public void setReading(boolean reads) {
        if (relay == null) {
            channel.config().setAutoRead(reads);
        } else if (reads != isReading) {
            isReading = reads;
            if (reads) resume();
        }
    }

    /// With `io_uring`, Netty 4.2.21 misses a reset that follows unread bytes, until the next write.
    public void closeIfReset() {
        if (!(channel instanceof IoUringSocketChannel socket)) return;
        onSocketLoop(() -> {
            if (socket.isOpen() && socket.tcpInfo().state() == TCP_CLOSE) {
                var _ = socket.close();
            }
        });
    }

    /// Closes the socket with a reset, so that the kernel sends nothing more.
    public void reset() {
        onSocketLoop(() -> {
            if (!channel.isOpen()) return;
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            ClientPort.abort(channel);
        });
    }

    /// See [KeepAlive#probeEachSecond].
    public void probeEachSecond() {
        onSocketLoop(() -> {
            if (channel.isOpen()) KeepAlive.probeEachSecond(channel);
        });
    }

    /// Called on the socket's loop. A socket pauses only here, between two reads, so that no read is cancelled.
    void onBufferSent() {
        if (relayedBuffers.incrementAndGet() >= RELAYED_BUFFERS_MAX || !isReading)
            channel.config().setAutoRead(false);
    }

    /// Called on the node's loop, after the connection has taken the buffer.
    void onBufferTaken() {
        if (relayedBuffers.decrementAndGet() == RELAYED_BUFFERS_MAX - 1 && isReading) resume();
    }

    private void resume() {
        onSocketLoop(() -> {
            if (isReading && relayedBuffers.get() < RELAYED_BUFFERS_MAX)
                channel.config().setAutoRead(true);
        });
    }

    void onSocketLoop(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException ended) {
            // The loop has closed its sockets.
        }
    }
}
