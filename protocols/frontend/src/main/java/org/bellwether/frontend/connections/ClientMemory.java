package org.bellwether.frontend.connections;

import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.bellwether.api.Limits;
import org.jspecify.annotations.Nullable;

/// Limits the memory that all clients of one port use together: requests that are not answered yet,
/// queued commands, and replies and messages that the clients have not read.
///
/// A read whose reply does not fit is refused, and no read is performed while the memory is nearly
/// full. A write cannot be refused after it was performed. So the [WriteQueue] starts a write that
/// returns values only when there is memory for them.
public final class ClientMemory {
    private static final long RECOUNT_INTERVAL_NANOS = 10_000_000;
    /// The memory is nearly full if less than this part of it is free. That is one value at the
    /// smallest limit.
    private static final int RESERVE_PART = 32;

    private final long bytesMax;
    private final Iterable<? extends Client> clients;
    private final ReadPermit turns = new ReadPermit();
    private final ReadPermit streamTurns = new ReadPermit();
    private SharedMemory shared = new SharedMemory(Long.MAX_VALUE);
    private long bytes;
    private long recountedNanos = System.nanoTime();

    /// A connection that uses memory.
    public interface Client {
        /// Measures the memory that this connection uses, and updates its [ClientQuota].
        ///
        /// @return bytes
        long recount();

        /// Whether this connection is closed only after all others.
        default boolean isEvictedLast() {
            return false;
        }

        /// Closes the connection and releases its memory.
        ///
        /// @param held bytes that it uses
        void evict(long held);
    }

    /// @param clients a live view of the open connections
    public ClientMemory(long bytesMax, Iterable<? extends Client> clients) {
        this.bytesMax = bytesMax;
        this.clients = clients;
        shared.join(this);
    }

    /// Limits the memory of this port and of others together. Called before a client connects.
    void share(SharedMemory ofAllPorts) {
        shared = ofAllPorts;
        shared.join(this);
    }

    void add(long more) {
        bytes += more;
        shared.add(more);
    }

    /// Counts memory for the node's account, but not for the limit of clients.
    void addCommandObjects(long more) {
        shared.commandBytes += more;
    }

    public long bytes() {
        return bytes;
    }

    public long bytesOfAllPorts() {
        return shared.bytes();
    }

    public long bytesMax() {
        return bytesMax;
    }

    LongValueMemory longValues() {
        return shared.longValues();
    }

    /// Returns the limit for the long values of all ports. They also count as any other request or reply does.
    long longValueBytesMax() {
        return Math.min(bytesMax, shared.bytesMax()) / 2;
    }

    /// Explains which limit is exceeded.
    String excess(String clientsOfPort) {
        if (fits(0)) return "other requests need the memory";
        return isOver()
                ? "all " + clientsOfPort + " together exceed the limit of " + bytesMax + " bytes"
                : "the clients of all ports together exceed the limit of " + shared.bytesMax()
                        + " bytes";
    }

    private boolean isOver() {
        return bytes > bytesMax;
    }

    private boolean fits(long more) {
        return bytes + more <= bytesMax && shared.hasRoom(more);
    }

    void recount() {
        for (var client : clients)
            client.recount();
    }

    /// Whether `more` bytes fit within the limit. Only a recount notices bytes that were sent, so
    /// this recounts all clients if they do not fit, at most once per 10 ms.
    public boolean hasRoom(long more) {
        return fits(more) || recountIfDue() && fits(more);
    }

    /// Whether `more` bytes would leave a quarter of the memory free.
    public boolean hasAmpleRoom(long more) {
        return hasRoom(more + Math.min(bytesMax, shared.bytesMax()) / 4);
    }

    private boolean recountIfDue() {
        long now = System.nanoTime();
        if (now - recountedNanos < RECOUNT_INTERVAL_NANOS) return false;
        recountedNanos = now;
        shared.recount();
        return true;
    }

    /// Whether half of the memory is used. A connection then reads its next request only when it has
    /// answered the others.
    public boolean isScarce() {
        return isHalfUsed() && !(recountIfDue() && !isHalfUsed());
    }

    private boolean isHalfUsed() {
        return bytes > bytesMax / 2 || !shared.isHalfFree();
    }

    /// Whether a connection may read more requests although its client does not read the replies. If
    /// memory is scarce, such connections [take turns][ReadPermit].
    boolean mayReadOn(Client client) {
        // Each connection can receive megabytes in one turn of the event loop, before the usual recount.
        client.recount();
        return !isScarce() || turns.tryTake(client, System.nanoTime());
    }

    void endReadOn(Client client) {
        turns.onRepliesRead(client);
    }

    /// Whether a stream may send a large piece; otherwise it drops the piece, and retries later.
    /// Idle clients can keep memory scarce for any time, so streams then [take turns][ReadPermit].
    public boolean maySendLargePiece(Client client) {
        if (!isScarce()) return true;
        if (!streamTurns.tryTake(client, System.nanoTime())) return false;
        // The turn ends as soon as the client has read this piece.
        streamTurns.onRepliesRead(client);
        return true;
    }

    /// Whether so little memory is free that the reply to a read would probably not fit.
    boolean isNearlyFull() {
        return !hasRoom(bytesMax / RESERVE_PART);
    }

    /// While the limit is exceeded, closes the connection that uses most memory, as Redis does with
    /// `maxmemory-clients`. Connections that are [evicted last][Client#isEvictedLast] are closed
    /// only when the others use no memory.
    ///
    /// One large reply to a write may exceed the limit for some seconds, because its size was
    /// unknown before the write was applied.
    public void evictIfOverLimit() {
        if (fits(0) || fits(-Math.min(longValues().recentReplyBytes(), Limits.WRITE_BYTES_MIN)))
            return;
        recountedNanos = System.nanoTime();
        shared.recount();
        while (isOver()) {
            var largest = largest(false);
            if (largest == null) largest = largest(true);
            if (largest == null) break;
            largest.evict(largest.recount());
        }
        shared.evictIfOverLimit();
    }

    /// Returns the connections that are not [evicted last][Client#isEvictedLast].
    Stream<? extends Client> evictedFirst() {
        return StreamSupport.stream(clients.spliterator(), false)
                .filter(client -> !client.isEvictedLast());
    }

    @Nullable
    Client largest(boolean spared) {
        Client largest = null;
        long most = 0;
        for (var client : clients) {
            if (client.isEvictedLast() != spared) continue;
            long held = client.recount();
            if (held > most) {
                most = held;
                largest = client;
            }
        }
        return largest;
    }

    /// Whether the running writes may return `more` bytes in addition.
    boolean mayExpect(long more) {
        return shared.mayExpect(more, bytesMax);
    }

    /// Counts the values that a write can return, from its start until its result has arrived.
    void expect(long more) {
        shared.expect(more);
    }
}
