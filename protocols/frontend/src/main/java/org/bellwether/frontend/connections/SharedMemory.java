package org.bellwether.frontend.connections;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.bellwether.frontend.connections.ClientMemory.Client;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.memory.MemoryGate;
import org.bellwether.memory.MemoryUse;
import org.jspecify.annotations.Nullable;

/// Limits the memory that the clients of all ports of a node use together. Each port also has a [limit of its own][ClientMemory].
public final class SharedMemory {
    /// Running commands give their memory back within this time, and so do closed connections.
    private static final int EXHAUSTED_TICKS_MAX = 5;
    private static final long EVICTED_BYTES_MIN = 2 << 20;

    private final long bytesMax;
    private final List<ClientMemory> ports = new ArrayList<>();
    private final LongValueMemory longValues = new LongValueMemory();
    private long bytes;
    /// The objects into which large requests were translated.
    long commandBytes;
    private int exhaustedTicks;
    /// Limit of the values that the running writes return.
    private long expectedBytes;

    public SharedMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Returns the memory for clients that draws on a node's account.
    public static SharedMemory of(MemoryAccount account) {
        var memory = new SharedMemory(account.budget().clientBytes());
        memory.longValues.waitAt(new MemoryGate(account));
        account.count(MemoryUse.CLIENTS,
                () -> memory.longValues.promisedBytes() + memory.commandBytes + memory.bytes);
        account.onUpdate(memory.longValues::grantWaiting);
        account.onUpdate(() -> memory.evictIfExhausted(account));
        return memory;
    }

    private void evictIfExhausted(MemoryAccount account) {
        exhaustedTicks = account.isExhausted() ? exhaustedTicks + 1 : 0;
        if (exhaustedTicks < EXHAUSTED_TICKS_MAX) return;
        exhaustedTicks = 0;
        ports.stream().flatMap(ClientMemory::evictedFirst)
                .filter(client -> freedByClosing(client) >= EVICTED_BYTES_MIN)
                .max(Comparator.comparingLong(this::freedByClosing))
                .ifPresent(largest -> largest.evict(largest.recount()));
    }

    private long freedByClosing(Client client) {
        return client.recount() - longValues.bytesInStore(client);
    }

    void join(ClientMemory port) {
        ports.add(port);
    }

    void add(long more) {
        bytes += more;
    }

    boolean hasRoom(long more) {
        return bytes + more <= bytesMax;
    }

    boolean isHalfFree() {
        return bytes <= bytesMax / 2;
    }

    long bytes() {
        return bytes;
    }

    long bytesMax() {
        return bytesMax;
    }

    LongValueMemory longValues() {
        return longValues;
    }

    /// Whether clients must read large replies before a write may return another one. That ends
    /// after some seconds even if they read nothing.
    public boolean areClientsBehind() {
        return longValues.recentReplyBytes() >= bytesMax / 4;
    }

    void recount() {
        ports.forEach(ClientMemory::recount);
    }

    /// While the limit is exceeded, closes the connection that uses most memory, as [ClientMemory#evictIfOverLimit] does.
    void evictIfOverLimit() {
        while (!hasRoom(0)) {
            var largest = largest(false);
            if (largest == null) largest = largest(true);
            if (largest == null) return;
            largest.evict(largest.recount());
        }
    }

    private @Nullable Client largest(boolean spared) {
        Client largest = null;
        for (var port : ports) {
            var its = port.largest(spared);
            if (its != null && (largest == null || its.recount() > largest.recount()))
                largest = its;
        }
        return largest;
    }

    /// Whether the running writes may return `more` bytes in addition.
    ///
    /// @param portBytesMax limit of the port that asks
    boolean mayExpect(long more, long portBytesMax) {
        return expectedBytes + more <= Math.min(bytesMax, portBytesMax) / 2;
    }

    void expect(long more) {
        expectedBytes += more;
    }
}
