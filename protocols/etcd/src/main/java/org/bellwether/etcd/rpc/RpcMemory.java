package org.bellwether.etcd.rpc;

import java.time.Duration;
import org.bellwether.frontend.connections.ClientMemory;
import org.bellwether.frontend.connections.ClientQuota;

/// The share of one connection in its port's memory: requests, and responses that the client has
/// not read.
final class RpcMemory {
    private static final int STALLED_BYTES = 64 * 1024;
    private static final Duration STALL_MAX = Duration.ofSeconds(5);

    private final ClientMemory ofPort;
    private final ClientQuota quota;
    private long bytes;
    /// The part of [#bytes] that waits for the client.
    private long unsentBytes;
    /// When the client last took a response, or had none to take.
    private long readNanos;

    RpcMemory(ClientMemory ofPort) {
        this.ofPort = ofPort;
        this.quota = new ClientQuota(ofPort, Long.MAX_VALUE);
    }

    boolean admit(long more) {
        return ofPort.admit(more);
    }

    boolean hasAmpleRoom(long more) {
        return ofPort.hasAmpleRoom(more);
    }

    boolean isScarce() {
        return ofPort.isScarce();
    }

    /// @param more negative to release memory
    void add(long more) {
        bytes += more;
        quota.add(more);
    }

    /// @param more negative when the client has taken a response
    void addUnsent(long more) {
        if (more < 0 || unsentBytes == 0) readNanos = System.nanoTime();
        unsentBytes += more;
        add(more);
    }

    long bytes() {
        return bytes;
    }

    long recount() {
        return quota.count(bytes);
    }

    boolean hasUnsent() {
        return unsentBytes > 0;
    }

    boolean isStalled(long nowNanos) {
        return isUnreadFor(STALL_MAX, nowNanos);
    }

    boolean isUnreadFor(Duration time, long nowNanos) {
        return hasUnsent() && nowNanos - readNanos > time.toNanos();
    }

    /// Whether unread responses hold memory that other clients wait for.
    boolean blocksOthers(long nowNanos) {
        return unsentBytes > STALLED_BYTES && isStalled(nowNanos) && isScarce();
    }

    void close() {
        quota.close();
    }
}
