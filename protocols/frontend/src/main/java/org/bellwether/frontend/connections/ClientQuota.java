package org.bellwether.frontend.connections;

/// The part of [ClientMemory] that one connection uses.
public final class ClientQuota {
    private final ClientMemory memory;
    private final long repliesBytesMax;
    /// As last reported to [ClientMemory].
    private long bytes;
    /// Replies that are complete but not written.
    private long repliesBytes;
    private boolean closed;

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

    /// Whether there is memory for a reply of `more` bytes.
    public boolean hasRoom(long more) {
        return memory.hasRoom(more);
    }

    /// Whether to refuse reads, because their replies would probably not fit.
    public boolean isMemoryNearlyFull() {
        return memory.isNearlyFull();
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

    /// Releases all memory. Later changes have no effect.
    public void close() {
        closed = true;
        set(0);
    }
}
