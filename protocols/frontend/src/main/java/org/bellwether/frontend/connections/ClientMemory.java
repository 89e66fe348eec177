package org.bellwether.frontend.connections;

import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.bellwether.api.Limits;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.memory.MemoryPool;
import org.bellwether.memory.MemoryUse;
import org.jspecify.annotations.Nullable;

/// Limits the memory that a group of clients uses: unanswered requests, queued commands, and unread
/// replies and messages. Each port is such a group, and all ports of a node together are another.
///
/// A read whose reply does not fit is refused, and no read is performed while the memory is nearly
/// full. A write cannot be refused after it was performed. So the [WriteQueue] starts a write that
/// returns values only when there is memory for them.
public final class ClientMemory {
    private static final long RECOUNT_INTERVAL_NANOS = 10_000_000;
    /// The memory is nearly full if less than this part of it is free. That is one value at the
    /// smallest limit.
    private static final int RESERVE_PART = 32;
    /// Running commands give their memory back within this time, and so do closed connections.
    private static final int EXHAUSTED_TICKS_MAX = 5;
    private static final long EVICTED_BYTES_MIN = 2 << 20;
    private static final long SHORTAGE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    private final long bytesMax;
    private final Ticker clock;
    private final List<Iterable<? extends Client>> clientsByPort = new ArrayList<>();
    private final ReadPermit turns = new ReadPermit();
    private final ReadPermit streamTurns = new ReadPermit();
    private long bytes;
    private long recountedNanos;
    /// Since when less than a quarter of the memory is free; null if more is.
    private @Nullable Long shortSinceNanos;

    /// The group of all ports, which may be this one. Only that group uses the fields below.
    private ClientMemory all = this;
    private final MemoryPool pool;
    private final Set<LargeRequest> holders = new LinkedHashSet<>();
    private long commandBytes;
    private long expectedBytes;
    private int exhaustedTicks;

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

    /// Creates a group that no budget of a node limits.
    ///
    /// @param clients a live view of the open connections
    public ClientMemory(long bytesMax, Iterable<? extends Client> clients, Ticker clock) {
        this.bytesMax = bytesMax;
        this.clock = clock;
        this.recountedNanos = clock.nanoTime();
        this.pool = new MemoryPool(new MemoryAccount(MemoryBudget.of(Long.MAX_VALUE / 2, 0)));
        clientsByPort.add(clients);
    }

    /// Creates the group of all ports, which draws on the account of their node.
    public ClientMemory(MemoryAccount account, Ticker clock) {
        this.clock = clock;
        this.recountedNanos = clock.nanoTime();
        this.bytesMax = account.budget().clientBytes();
        this.pool = new MemoryPool(account);
        account.count(MemoryUse.CLIENTS,
                () -> sumOfHolders(LargeRequest::uncountedBytes) + commandBytes + bytes);
        account.onUpdate(pool::wakeWaiting);
        account.onUpdate(() -> evictIfExhausted(account));
    }

    /// Adds this port to the group of all ports, before a client connects.
    void share(ClientMemory ofAllPorts) {
        all = ofAllPorts;
        all.clientsByPort.addAll(clientsByPort);
    }

    void add(long more) {
        bytes += more;
        if (!equals(all)) all.bytes += more;
    }

    /// Counts memory for the node's account, but not for the limit of clients.
    void addCommandObjects(long more) {
        all.commandBytes += more;
    }

    public long bytes() {
        return bytes;
    }

    public long bytesOfAllPorts() {
        return all.bytes;
    }

    public long bytesMax() {
        return bytesMax;
    }

    /// Returns how many requests the node has rejected for lack of memory.
    public long rejections() {
        return all.pool.account().rejections();
    }

    /// Counts a request that a port has rejected because it does not fit.
    public void countRejection() {
        all.pool.account().countRejection();
    }

    long nowNanos() {
        return clock.nanoTime();
    }

    MemoryPool pool() {
        return all.pool;
    }

    /// Returns the limit for the reservations of all ports.
    long poolBytesMax() {
        return Math.min(bytesMax, all.bytesMax) / 2;
    }

    /// Returns the requests of all ports that have taken memory from the pool.
    Set<LargeRequest> holders() {
        return all.holders;
    }

    long sumOfHolders(ToLongFunction<LargeRequest> part) {
        return holders().isEmpty() ? 0 : holders().stream().mapToLong(part).sum();
    }

    /// Whether clients must read large replies before a write may return another one. That ends
    /// after some seconds even if they read nothing.
    public boolean areClientsBehind() {
        return sumOfHolders(LargeRequest::recentReplyBytes) >= all.bytesMax / 4;
    }

    /// Explains which limit is exceeded.
    String excess(String clientsOfPort) {
        if (fits(0)) return "other requests need the memory";
        return bytes > bytesMax
                ? "all " + clientsOfPort + " together exceed the limit of " + bytesMax + " bytes"
                : "the clients of all ports together exceed the limit of " + all.bytesMax
                        + " bytes";
    }

    private boolean fits(long more) {
        return bytes + more <= bytesMax && all.bytes + more <= all.bytesMax;
    }

    private void recount() {
        recountedNanos = nowNanos();
        all.clientsByPort.forEach(clients -> clients.forEach(Client::recount));
    }

    /// Whether `more` bytes fit within the limit. Only a recount notices bytes that were sent, so
    /// this recounts all clients if they do not fit, at most once per 10 ms.
    public boolean hasRoom(long more) {
        return fits(more) || recountIfDue() && fits(more);
    }

    /// Like [#hasRoom], for a caller that otherwise rejects its request. Counts that rejection.
    public boolean admit(long more) {
        if (hasRoom(more)) return true;
        countRejection();
        return false;
    }

    /// Whether `more` bytes would leave a quarter of the memory free.
    public boolean hasAmpleRoom(long more) {
        return hasRoom(more + Math.min(bytesMax, all.bytesMax) / 4);
    }

    /// Whether large replies wait until clients have read earlier ones. If that frees too little
    /// for some seconds, the clients are not reading, and the replies use the rest of the memory.
    /// The port also calls this every second, so that the end of a shortage is noticed.
    public boolean delaysLargeReplies() {
        if (hasAmpleRoom(0)) {
            shortSinceNanos = null;
            return false;
        }
        if (shortSinceNanos == null) shortSinceNanos = nowNanos();
        return nowNanos() - shortSinceNanos < SHORTAGE_NANOS_MAX;
    }

    private boolean recountIfDue() {
        if (nowNanos() - recountedNanos < RECOUNT_INTERVAL_NANOS) return false;
        recount();
        return true;
    }

    /// Whether half of the memory is used. A connection then reads its next request only when it has
    /// answered the others.
    public boolean isScarce() {
        return isHalfUsed() && !(recountIfDue() && !isHalfUsed());
    }

    private boolean isHalfUsed() {
        return bytes > bytesMax / 2 || all.bytes > all.bytesMax / 2;
    }

    /// Whether a connection may read more requests although its client does not read the replies. If
    /// memory is scarce, such connections [take turns][ReadPermit].
    boolean mayReadOn(Client client) {
        // Each connection can receive megabytes in one turn of the event loop, before the usual recount.
        client.recount();
        return !isScarce() || turns.tryTake(client, nowNanos());
    }

    void endReadOn(Client client) {
        turns.onRepliesRead(client);
    }

    /// Whether a stream may send a large piece; otherwise it drops the piece, and retries later.
    /// Idle clients can keep memory scarce for any time, so streams then [take turns][ReadPermit].
    public boolean maySendLargePiece(Client client) {
        if (!isScarce()) return true;
        if (!streamTurns.tryTake(client, nowNanos())) return false;
        // The turn ends as soon as the client has read this piece.
        streamTurns.onRepliesRead(client);
        return true;
    }

    /// Whether so little memory is free that the reply to a read would probably not fit.
    public boolean isNearlyFull() {
        return !hasRoom(bytesMax / RESERVE_PART);
    }

    /// While the limit is exceeded, closes the connection that uses most memory, as Redis does with
    /// `maxmemory-clients`. Connections that are [evicted last][Client#isEvictedLast] are closed
    /// only when the others use no memory.
    ///
    /// One large reply to a write may exceed the limit for some seconds, because its size was
    /// unknown before the write was applied.
    public void evictIfOverLimit() {
        if (fits(0)) return;
        long replyBytes = sumOfHolders(LargeRequest::recentReplyBytes);
        if (fits(-Math.min(replyBytes, Limits.WRITE_BYTES_MIN))) return;
        recount();
        evictToLimit();
        all.evictToLimit();
    }

    private void evictToLimit() {
        while (bytes > bytesMax) {
            if (!evictLargest(false, Client::recount, 1) && !evictLargest(true, Client::recount, 1))
                return;
        }
    }

    private void evictIfExhausted(MemoryAccount account) {
        exhaustedTicks = account.isExhausted() ? exhaustedTicks + 1 : 0;
        if (exhaustedTicks < EXHAUSTED_TICKS_MAX) return;
        exhaustedTicks = 0;
        // Closing a connection does not free the requests that the store holds.
        evictLargest(false,
                client -> client.recount() - sumOfHolders(each -> each.bytesInStoreFor(client)),
                EVICTED_BYTES_MIN);
    }

    /// @return false if no connection of this kind has a size of at least `bytesMin`
    private boolean evictLargest(boolean evictedLast, ToLongFunction<Client> size, long bytesMin) {
        Client largest = null;
        long most = bytesMin - 1;
        for (var clients : clientsByPort) {
            for (var client : clients) {
                long held = client.isEvictedLast() == evictedLast ? size.applyAsLong(client) : 0;
                if (held <= most) continue;
                most = held;
                largest = client;
            }
        }
        if (largest != null) largest.evict(largest.recount());
        return largest != null;
    }

    /// Disconnects the holders that have timed out. A request calls this while it waits for them.
    void evictOverdue(long nowNanos) {
        List.copyOf(holders()).forEach(holder -> holder.evictIfOverdue(nowNanos));
    }

    /// Whether the running writes may return `more` bytes in addition.
    boolean mayExpect(long more) {
        return all.expectedBytes + more <= Math.min(bytesMax, all.bytesMax) / 2;
    }

    /// Whether the running writes have used half of what they [may expect][#mayExpect].
    public boolean expectsMuch() {
        return !mayExpect(all.expectedBytes);
    }

    /// Counts the values that a write can return, from its start until its result has arrived.
    void expect(long more) {
        all.expectedBytes += more;
    }
}
