package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongValueQuotaTest {
    private final ClientMemory memory = new ClientMemory(2_000, List.of());
    private final List<String> granted = new ArrayList<>();

    private final class Connection implements ClientConnection {
        final Channel channel = new EmbeddedChannel();
        final LongValueQuota quota = new LongValueQuota(memory, this);

        boolean reserve(String name, long bytes) {
            return quota.newReservation().reserve(bytes, () -> granted.add(name));
        }

        @Override
        public Channel channel() {
            return channel;
        }

        @Override
        public boolean hasLoggedIn() {
            return true;
        }

        @Override
        public long recount() {
            return 0;
        }

        @Override
        public void evict(long held) {
            quota.close();
        }
    }

    @Test
    void requestsWaitInOrderForHalfOfTheMemory() {
        var first = new Connection();
        assertTrue(first.reserve("first", 600));
        assertFalse(new Connection().reserve("large", 600));
        assertFalse(new Connection().reserve("small", 100));
        assertFalse(new Connection().reserve("last", 600));
        first.quota.close();
        assertEquals(List.of("large", "small"), granted);
    }

    @Test
    void aRequestInTheStoreKeepsItsMemoryAfterItsClientHasGone() {
        var gone = new Connection();
        var write = gone.quota.newReservation();
        assertTrue(write.reserve(600, () -> {}));
        write.shrinkTo(600);
        assertFalse(new Connection().reserve("next", 600));

        gone.quota.close();
        assertEquals(List.of(), granted);
        assertEquals(600, memory.longValues().promisedBytes());
        gone.quota.releaseAfterReply(write);
        assertEquals(List.of("next"), granted);
    }

    @Test
    void aClientThatKeepsOthersWaitingIsDisconnected() {
        assertTrue(new Connection().reserve("above the limit", 5_000));
        assertFalse(new Connection().reserve("waiting", 100));
        memory.longValues().evictOverdue(System.nanoTime());
        assertEquals(List.of(), granted);
        memory.longValues().evictOverdue(System.nanoTime() + Duration.ofSeconds(61).toNanos());
        assertEquals(List.of("waiting"), granted);
    }
}
