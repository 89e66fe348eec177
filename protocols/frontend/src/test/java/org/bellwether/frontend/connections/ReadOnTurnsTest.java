package org.bellwether.frontend.connections;

import static org.bellwether.frontend.connections.ReadPermit.PROGRESS_BYTES;
import static org.bellwether.frontend.connections.ReadPermit.STANDSTILL_NANOS_MAX;
import static org.bellwether.frontend.connections.ReadPermit.TURN_NANOS_MAX;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The first of two connections gets its turn at time 0.
class ReadOnTurnsTest {
    private static final int START_BYTES = 1 << 20;

    private final ReadPermit turns = new ReadPermit();
    private final Connection first = new Connection();
    private final Connection second = new Connection();

    private static final class Connection implements ClientMemory.Client {
        long bytes = START_BYTES;

        @Override
        public long recount() {
            return bytes;
        }

        @Override
        public void evict(long held) {
            throw new AssertionError("evicted");
        }
    }

    @BeforeEach
    void start() {
        assertTrue(turns.tryTake(first, 0));
        assertFalse(turns.tryTake(second, 0));
    }

    @Test
    void turnLastsUntilItsMemoryIsReleased() {
        first.bytes += 10 << 20;
        turns.onRepliesRead(first);
        assertFalse(turns.tryTake(second, 1));
        first.bytes = START_BYTES;
        assertTrue(turns.tryTake(second, 2));
        assertFalse(turns.tryTake(first, 3));
    }

    @Test
    void clientThatStopsLosesItsTurn() {
        first.bytes += PROGRESS_BYTES - 1;
        assertFalse(turns.tryTake(second, STANDSTILL_NANOS_MAX));
        assertTrue(turns.tryTake(second, STANDSTILL_NANOS_MAX + 1));
    }

    @Test
    void slowClientKeepsItsTurnForALimitedTime() {
        for (long now = 0; now <= TURN_NANOS_MAX; now += STANDSTILL_NANOS_MAX) {
            first.bytes += PROGRESS_BYTES;
            assertFalse(turns.tryTake(second, now));
        }
        assertTrue(turns.tryTake(second, TURN_NANOS_MAX + 1));
    }
}
