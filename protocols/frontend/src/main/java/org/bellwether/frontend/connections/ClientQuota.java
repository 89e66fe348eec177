package org.bellwether.frontend.connections;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;

/// The part of [ClientMemory] that one connection uses.
public final class ClientQuota {
    final ClientMemory memory;
    /// The requests that hold a reservation, or wait for it.
    final List<LargeRequest> largeRequests = new ArrayList<>(0);
    final List<LargeRequest> answered = new ArrayList<>(0);
    private final long repliesBytesMax;
    /// As last reported to [ClientMemory].
    private long bytes;
    /// Replies that are complete but not written.
    private long repliesBytes;
    private boolean closed;
    private boolean isDisconnected;

    /// @param repliesBytesMax limit for complete and expected replies together; at this limit
    ///                        [#isFull] is true
    public ClientQuota(ClientMemory memory, long repliesBytesMax) {
        this.memory = memory;
        this.repliesBytesMax = repliesBytesMax;
    }

    /// Whether replies must be written before more requests start.
    ///
    /// @param expectedBytes see [ClientWrites#expectedBytes]
    public boolean isFull(long expectedBytes) {
        return expectedBytes + repliesBytes >= repliesBytesMax;
    }

    /// Counts more bytes of a reply, if there is memory for them.
    public boolean tryAddReply(long more) {
        if (more > 0 && !memory.hasRoom(more)) return false;
        addReply(more);
        return true;
    }

    /// Counts more bytes of a reply that must not be lost, even if that exceeds the limit.
    public void addReply(long more) {
        repliesBytes += more;
        add(more);
    }

    /// Called when a reply was written to the connection.
    public void replyWritten(long replyBytes) {
        repliesBytes -= replyBytes;
    }

    public long repliesBytes() {
        return repliesBytes;
    }

    public void add(long more) {
        set(bytes + more);
    }

    /// Sets how much memory this connection uses beside its replies.
    ///
    /// @return bytes that it uses in all
    public long count(long others) {
        set(others + repliesBytes);
        return bytes;
    }

    private void set(long now) {
        long known = closed ? 0 : now;
        memory.add(known - bytes);
        bytes = known;
    }

    /// Whether a request waits for memory that others have reserved.
    public boolean awaitsReservation() {
        return !memory.holders().containsAll(largeRequests);
    }

    /// Whether answered requests hold reservations until their replies have left.
    public boolean hasLargeReplies() {
        return !answered.isEmpty();
    }

    /// Releases the reservations of the answered requests as soon as their replies have left.
    public void onRepliesWritten(Channel channel) {
        if (answered.isEmpty()) return;
        var sent = List.copyOf(answered);
        answered.clear();
        ClientSocket.of(channel).whenDone(channel.writeAndFlush(Unpooled.EMPTY_BUFFER),
                () -> sent.forEach(LargeRequest::release));
    }

    /// Stops counting the bytes of this connection, whose channel may close later.
    public void close() {
        closed = true;
        set(0);
    }

    /// Releases the reservations, except those of requests that the store has yet to answer.
    public void onDisconnected() {
        isDisconnected = true;
        List.copyOf(largeRequests).forEach(LargeRequest::onDisconnected);
    }

    boolean isDisconnected() {
        return isDisconnected;
    }
}
