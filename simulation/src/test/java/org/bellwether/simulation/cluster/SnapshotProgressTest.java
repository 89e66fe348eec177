package org.bellwether.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.bellwether.transport.PeerMessage;
import org.junit.jupiter.api.Test;

/// Progress gives a cluster more time to recover, so a snapshot that is stuck must not count.
class SnapshotProgressTest {
    private final SnapshotProgress progress = new SnapshotProgress();

    private void deliver(int receiver, long transfer, int part, long nanos) {
        progress.delivered(receiver,
                new PeerMessage.SnapshotSlice(transfer, part, false, new byte[1]), nanos);
    }

    @Test
    void onlyANewSliceIsProgress() {
        deliver(0, 7, 1, 10);
        deliver(0, 7, 2, 20);
        deliver(0, 7, 2, 30);
        progress.delivered(0, new PeerMessage.SnapshotRequest(7, 3), 40);
        assertEquals(20, progress.lastNanos());
    }

    @Test
    void transfersThatBeginAgainAndAgainAreNoProgress() {
        for (int transfer = 1; transfer <= 10; transfer++)
            deliver(0, transfer, 1, transfer);
        assertEquals(3, progress.lastNanos());
        deliver(1, 11, 1, 11);
        assertEquals(11, progress.lastNanos());
    }

    @Test
    void transferWithoutEndIsNoProgress() {
        for (int part = 1; part <= 30_000; part++)
            deliver(0, 7, part, part);
        assertEquals(20_000, progress.lastNanos());
    }
}
