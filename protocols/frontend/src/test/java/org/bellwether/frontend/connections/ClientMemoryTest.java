package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Two ports of 100 bytes each share 120.
@Timeout(60)
class ClientMemoryTest {
    private final ClientMemory shared = new ClientMemory(120, List.of(), Ticker.systemTicker());
    private final Port http = new Port();
    private final Port redis = new Port();

    private final class Port {
        final List<Connection> connections = new ArrayList<>();
        final ClientMemory memory = new ClientMemory(100, connections, Ticker.systemTicker());

        Port() {
            memory.share(shared);
        }

        Connection connect(long bytes) {
            var connection = new Connection(memory, bytes);
            connections.add(connection);
            connection.recount();
            return connection;
        }
    }

    private static final class Connection implements ClientMemory.Client {
        private final ClientQuota quota;
        private long bytes;
        private boolean isEvicted;

        Connection(ClientMemory memory, long bytes) {
            this.quota = new ClientQuota(memory, 100);
            this.bytes = bytes;
        }

        @Override
        public long recount() {
            return quota.count(bytes);
        }

        @Override
        public void evict(long held) {
            isEvicted = true;
            bytes = 0;
            quota.close();
        }
    }

    @Test
    void largestConnectionOfAllPortsIsClosed() {
        var small = http.connect(40);
        var large = redis.connect(50);
        var other = http.connect(30);
        redis.memory.evictIfOverLimit();
        assertFalse(large.isEvicted);
        assertFalse(http.memory.hasRoom(1));
        small.bytes = 45;
        small.recount();
        http.memory.evictIfOverLimit();
        assertTrue(large.isEvicted);
        assertFalse(small.isEvicted || other.isEvicted);
        assertEquals(75, http.memory.bytes());
        assertTrue(redis.memory.hasRoom(45));
    }

    /// Nothing reports that bytes were sent, until the connection is measured again.
    @Test
    void memoryIsScarceWhileHalfOfItIsUsed() {
        var connection = http.connect(61);
        connection.bytes = 45;
        while (http.memory.isScarce())
            LockSupport.parkNanos(100_000);
        assertEquals(45, http.memory.bytes());
        redis.connect(16);
        assertTrue(http.memory.isScarce());
        assertTrue(redis.memory.isScarce());
    }

    /// Connections are usually measured only at the end of a turn of the event loop.
    @Test
    void requestsCountWhileAConnectionReadsOn() {
        var connection = redis.connect(10);
        connection.bytes = 51;
        assertTrue(redis.memory.mayReadOn(connection));
        assertTrue(redis.memory.isScarce());
    }

    @Test
    void portAboveItsOwnLimitClosesItsOwnConnection() {
        var large = http.connect(60);
        var first = redis.connect(51);
        var second = redis.connect(50);
        redis.memory.evictIfOverLimit();
        assertTrue(first.isEvicted);
        assertFalse(second.isEvicted || large.isEvicted);
    }

    @Test
    void rejectionsOfAllPortsAreCountedTogether() {
        assertTrue(http.memory.admit(100));
        assertFalse(http.memory.hasRoom(101));
        assertEquals(0, shared.rejections());
        assertFalse(http.memory.admit(101));
        assertFalse(redis.memory.admit(101));
        assertEquals(2, shared.rejections());
    }

    @Test
    void expectedValuesOfAllPortsAreLimited() {
        http.memory.expect(40);
        assertTrue(redis.memory.mayExpect(10));
        assertFalse(redis.memory.mayExpect(11), "half of what a port may use");
        http.memory.expect(-40);
        assertTrue(redis.memory.mayExpect(50));
    }
}
