package org.bellwether.frontend.connections;

import java.time.Duration;
import org.bellwether.memory.Reservation;
import org.jspecify.annotations.Nullable;

/// Holds the [Reservation] of a request that is large, or has a large reply. The request reserves
/// its whole size before it is received, or before its value is assembled, so it can always finish.
///
/// | the request is | from | its memory is released | if the client disconnects |
/// |---|---|---|---|
/// | arriving | [#reserve] | by [#release], if it is dropped | it is released |
/// | in the store | [#onReceived], [#reserveForStore] | only after the answer | it is kept |
/// | answered | [#releaseAfterReply] | when the reply has left | it is released |
public final class LargeRequest {
    /// A request counts at least as this part of the pool, which limits the number of holders.
    private static final int SMALLEST_PART = 32;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /// After this time, a client that keeps others waiting is disconnected.
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(60);
    /// A request that has arrived may wait for the store, and then behind unread replies.
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(150);
    /// Writes wait at most this time for a client to read a large reply.
    private static final Duration REPLY_GRACE_PERIOD = Duration.ofSeconds(3);

    private final ClientConnection connection;
    private final ClientQuota quota;
    private final ClientMemory memory;
    private @Nullable Reservation reservation;
    /// The size that the request holds or waits for.
    private long bytes;
    private long heldSinceNanos;
    private boolean isInStore;
    private boolean holdsWriteReply;
    private @Nullable Runnable onReserved;

    public LargeRequest(ClientConnection connection, ClientQuota quota) {
        this.connection = connection;
        this.quota = quota;
        this.memory = quota.memory;
    }

    /// Asks for memory, unless the request has as much or waits for it.
    ///
    /// @param whenReserved runs later in place of an earlier one, if this method returns false
    /// @return whether the memory is reserved
    public boolean reserve(long wanted, Runnable whenReserved) {
        if (quota.isDisconnected()) return true;
        if (wanted > bytes) {
            release();
            open(roundUp(wanted)).enqueue(this::onTurn);
            if (!tryTake()) checkHoldersLater();
        }
        if (!isHolder()) onReserved = whenReserved;
        return isHolder();
    }

    /// Does the same as [#reserve], for a request that has arrived.
    public boolean reserveForStore(long wanted, Runnable whenReserved) {
        isInStore = true;
        return reserve(wanted, whenReserved);
    }

    /// Gives back the memory that the complete request does not use.
    public void onReceived(long usedBytes) {
        isInStore = true;
        if (reservation == null || roundUp(usedBytes) >= bytes) return;
        bytes = roundUp(usedBytes);
        if (isHolder()) reservation.resize(bytes);
        memory.pool().wakeWaiting();
    }

    /// Takes memory for the reply to a write even beyond the limit, because it must not be lost.
    public void takeForReply(long replyBytes) {
        if (quota.isDisconnected()) return;
        if (reservation != null) reservation.release();
        long wanted = Math.max(bytes, replyBytes);
        open(wanted).resize(wanted);
        isInStore = false;
        holdsWriteReply = true;
        onReserved = null;
        becomeHolder();
    }

    /// Keeps the memory until the connection [has sent the reply][ClientQuota#onRepliesWritten].
    public void releaseAfterReply() {
        isInStore = false;
        heldSinceNanos = memory.nowNanos();
        if (quota.isDisconnected())
            release();
        else
            quota.answered.add(this);
    }

    /// Releases the memory, or stops waiting for it. This is idempotent.
    public void release() {
        if (reservation == null) return;
        reservation.release();
        reservation = null;
        bytes = 0;
        holdsWriteReply = false;
        quota.largeRequests.remove(this);
        memory.holders().remove(this);
        memory.pool().wakeWaiting();
    }

    /// A request that waits for memory continues without it, so that it is answered.
    void onDisconnected() {
        if (isInStore && isHolder()) return;
        release();
        resume();
    }

    private Reservation open(long wanted) {
        if (reservation == null) quota.largeRequests.add(this);
        bytes = wanted;
        reservation = new Reservation(memory.pool());
        return reservation;
    }

    private long roundUp(long wanted) {
        return Math.max(wanted, memory.poolBytesMax() / SMALLEST_PART);
    }

    private boolean tryTake() {
        long others = memory.pool().bytes();
        // A single request may exceed the limit of the pool.
        if (others > 0 && others + bytes > memory.poolBytesMax()) return false;
        if (reservation == null || !reservation.tryTake(bytes, memory.nowNanos())) return false;
        becomeHolder();
        return true;
    }

    private void becomeHolder() {
        heldSinceNanos = memory.nowNanos();
        memory.holders().add(this);
    }

    private boolean isHolder() {
        return memory.holders().contains(this);
    }

    private void onTurn() {
        if (!tryTake()) return;
        resume();
        ClientSocket.of(connection.channel()).closeIfReset();
    }

    private void resume() {
        var waiting = onReserved;
        onReserved = null;
        if (waiting != null) waiting.run();
    }

    private void checkHoldersLater() {
        ClientSocket.of(connection.channel()).schedule(CHECK_INTERVAL, () -> {
            if (onReserved == null || reservation == null) return;
            memory.evictOverdue(memory.nowNanos());
            checkHoldersLater();
        });
    }

    void evictIfOverdue(long nowNanos) {
        if (nowNanos - heldSinceNanos <= (isInStore ? STORE_TIMEOUT : CLIENT_TIMEOUT).toNanos()) {
            if (!isInStore) ClientSocket.of(connection.channel()).closeIfReset();
        } else if (quota.isDisconnected()) {
            release();
        } else {
            connection.evict(bytes);
        }
    }

    /// Returns the part that the connection does not count: it is unused, or the client has gone.
    long uncountedBytes() {
        return Math.max(0, bytes - connection.recount());
    }

    long bytesInStoreFor(ClientMemory.Client client) {
        return isInStore && connection.equals(client) ? bytes : 0;
    }

    long recentReplyBytes() {
        boolean isRecent = memory.nowNanos() - heldSinceNanos < REPLY_GRACE_PERIOD.toNanos();
        return holdsWriteReply && isRecent ? bytes : 0;
    }
}
