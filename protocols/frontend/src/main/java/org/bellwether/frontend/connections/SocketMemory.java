package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.frontend.connections.SocketBuffers.Sizes;
import org.bellwether.frontend.connections.SocketBuffers.Usage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the kernel's memory for the sockets of all clients of a node, which cgroup v2 charges to
/// its container. Linux would let each socket grow to several megabytes. A fixed smaller size would
/// limit the throughput of a long link, so this goes in steps:
///
/// 1. A socket takes few bytes that it cannot send yet. Further replies wait in [ClientMemory].
/// 2. If the sockets hold half of the limit, each that holds any bytes shrinks to an equal share.
/// 3. If they stay above the limit, clients that have stopped reading are reset. Unread requests
///    wait because of the node, so they cost no connection.
///
/// Sockets of NIO cannot be measured, so they get a fixed size if there are many.
///
/// Used on the node's event loop.
public final class SocketMemory {
    private static final int UNSENT_BYTES_MAX = 128 * 1024;
    /// What Linux gives a new socket for receiving.
    private static final int FIRST_RECEIVE_BYTES = 128 * 1024;
    /// Holds the first flight of a connection.
    private static final int SHARE_BYTES_MIN = 32 * 1024;
    /// A buffer reaches about this size by itself.
    private static final int TUNED_BYTES = 4 << 20;
    private static final long ROUND_NANOS = Duration.ofMillis(100).toNanos();
    /// A socket takes a system call, so a round gets about a hundredth of the loop's time.
    private static final long NANOS_PER_SOCKET = 150_000;
    private static final int TICK_SOCKETS_MIN = 64;
    private static final int TICK_SOCKETS_MAX = 1_024;
    /// TCP reports a reader's progress only in steps of 64 KiB or more.
    private static final long STALLED_NANOS = Duration.ofSeconds(5).toNanos();
    private static final Logger log = LoggerFactory.getLogger(SocketMemory.class);

    private final long bytesMax;
    private final Ticker clock;
    private final List<ClientPort<?>> ports = new ArrayList<>();
    private final RateLimitedLogger resets = new RateLimitedLogger(log);
    /// The rest of this round.
    private final Deque<ClientConnection> unmeasured = new ArrayDeque<>();
    /// The sockets that have held bytes in this round.
    private final List<Holder> holders = new ArrayList<>();
    /// The former capacity of the sockets that have shrunk.
    private final Map<Channel, Sizes> shrunk = new HashMap<>();
    private long roundBeganNanos;
    private long tickNanos;
    /// As of the last round.
    private long bytes;
    /// Of the sockets that hold replies; empty while the sockets are within the limit.
    private Map<Channel, Progress> progress = Map.of();

    private record Holder(ClientConnection connection, Usage usage) {
        int replyBytes() {
            return usage.held().sending();
        }
    }

    /// @param sinceNanos when the client was first seen with so many bytes
    private record Progress(long acknowledgedBytes, long sinceNanos) {}

    public SocketMemory(long bytesMax, Ticker clock) {
        this.bytesMax = bytesMax;
        this.clock = clock;
        this.roundBeganNanos = clock.nanoTime();
        this.tickNanos = roundBeganNanos;
    }

    void add(ClientPort<?> port) {
        ports.add(port);
    }

    /// Called when a port has counted a new connection.
    void onOpened(Channel socket) {
        if (!(socket instanceof SocketChannel)) return;
        long share = bytesMax / 4 / ports.stream().mapToInt(ClientPort::connectionCount).sum();
        if (SocketBuffers.isMeasurable(socket)) {
            int unsent = Math.clamp(share, SHARE_BYTES_MIN, UNSENT_BYTES_MAX);
            ClientSocket.of(socket).onSocketLoop(() -> SocketBuffers.limitUnsent(socket, unsent));
        } else if (share < TUNED_BYTES) {
            int each = (int) Math.max(share / 2, FIRST_RECEIVE_BYTES);
            ClientSocket.of(socket)
                    .onSocketLoop(() -> SocketBuffers.fix(socket, new Sizes(each, each)));
        }
    }

    /// Called at each tick of the node.
    public void onTick() {
        // The ticks of a busy loop come late.
        long now = clock.nanoTime();
        int count = Math.clamp((now - tickNanos) / NANOS_PER_SOCKET, TICK_SOCKETS_MIN,
                TICK_SOCKETS_MAX);
        tickNanos = now;
        if (unmeasured.isEmpty()) {
            if (now - roundBeganNanos < ROUND_NANOS) return;
            roundBeganNanos = now;
            ports.forEach(port -> unmeasured.addAll(port.connections()));
        }
        for (int i = 0; i < count && !unmeasured.isEmpty(); i++)
            measure(unmeasured.removeFirst());
        if (unmeasured.isEmpty()) endRound();
    }

    private void measure(ClientConnection connection) {
        var socket = connection.channel();
        var usage = SocketBuffers.isMeasurable(socket) ? SocketBuffers.measure(socket) : null;
        if (usage == null) return;
        if (usage.held().total() > 0)
            holders.add(new Holder(connection, usage));
        else if (bytes < bytesMax / 4) restore(socket);
    }

    private void endRound() {
        shrunk.keySet().removeIf(socket -> !socket.isOpen());
        holders.removeIf(each -> !each.connection.channel().isOpen());
        bytes = holders.stream().mapToLong(each -> each.usage.held().total()).sum();
        for (var each : holders) {
            if (bytes > bytesMax / 2 || shrunk.containsKey(each.connection.channel()))
                resize(each);
        }
        resetIfOverLimit();
        holders.clear();
    }

    /// Gives a socket its share, which grows as other sockets become empty.
    private void resize(Holder holder) {
        int share = Math.clamp(bytesMax / 2 / holders.size(), SHARE_BYTES_MIN, Integer.MAX_VALUE);
        var socket = holder.connection.channel();
        var former = shrunk.getOrDefault(socket, holder.usage.capacity());
        var least = SocketBuffers.leastCapacity(socket);
        if (least == null) return;
        var smaller = new Sizes(Math.min(Math.max(share, least.receiving()), former.receiving()),
                Math.min(Math.max(share, least.sending()), former.sending()));
        if (smaller.equals(former)) {
            restore(socket);
            return;
        }
        shrunk.put(socket, former);
        ClientSocket.of(socket).onSocketLoop(() -> SocketBuffers.fix(socket, smaller));
    }

    /// Linux enlarges a receive buffer only when it sees a higher rate than ever before, which a
    /// small one prevents.
    private void restore(Channel socket) {
        var former = shrunk.remove(socket);
        if (former == null) return;
        ClientSocket.of(socket).onSocketLoop(() -> {
            SocketBuffers.fix(socket, former);
            SocketBuffers.resumeTuning(socket);
        });
    }

    private void resetIfOverLimit() {
        if (bytes <= bytesMax) {
            progress = Map.of();
            return;
        }
        var stalled = findStalled();
        stalled.sort(Comparator.comparingLong(each -> each.usage.held().total()));
        while (bytes > bytesMax && !stalled.isEmpty()) {
            var largest = stalled.removeLast();
            resets.warn("resetting the connection from {}, which has stopped reading and whose"
                    + " socket holds {} bytes: the sockets of all clients exceed the limit of {}"
                    + " bytes, which --memory-limit raises",
                    largest.connection.channel().remoteAddress(), largest.usage.held().total(),
                    bytesMax);
            bytes -= largest.usage.held().total();
            largest.connection.reset();
        }
    }

    /// Updates the [#progress], and returns the sockets whose clients take none of their replies.
    private List<Holder> findStalled() {
        long now = clock.nanoTime();
        var before = progress;
        progress = new HashMap<>();
        var stalled = new ArrayList<Holder>();
        for (var each : holders) {
            if (each.replyBytes() == 0) continue;
            var socket = each.connection.channel();
            long acknowledged = SocketBuffers.acknowledgedBytes(socket);
            var last = before.get(socket);
            if (last == null || last.acknowledgedBytes != acknowledged)
                last = new Progress(acknowledged, now);
            progress.put(socket, last);
            if (now - last.sinceNanos >= STALLED_NANOS) stalled.add(each);
        }
        return stalled;
    }
}
