package org.bellwether.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.node.snapshots.SnapshotSource;
import org.junit.jupiter.api.Test;

class CatchUpProgressTest {
    private static final long SECOND = 1_000_000_000L;

    private final CatchUpProgress progress = new CatchUpProgress(0, 0);

    /// 1,000 keys of 100 bytes; a tenth is sent per second.
    private static SnapshotSource.Progress snapshot(int second) {
        return new SnapshotSource.Progress(100L * second, 1_000, 10_000L * second, 7, 1);
    }

    @Test
    void writesDuringASnapshotCountAsMissing() {
        // Clients write half as fast as the snapshot is sent.
        for (int second = 0; second <= 9; second++)
            progress.update(snapshot(second), 0, 5_000L * second, second * SECOND);
        var latest = progress.latest();
        // 90,000 bytes are there; 10,000 of the snapshot and 45,000 of the log are missing.
        assertEquals(90.0 / 145, latest.share(), 0.001);
        assertEquals(10_000, latest.bytesPerSecond());
        // 5,000 bytes less are missing after each second.
        var left = latest.left();
        assertNotNull(left);
        assertEquals(11, left.toSeconds());
    }

    @Test
    void shareRisesWhileTheLogFollowsTheSnapshot() {
        for (int second = 0; second <= 9; second++)
            progress.update(snapshot(second), 0, 5_000L * second, second * SECOND);
        double before = progress.latest().share();
        for (int second = 10; second < 19; second++) {
            progress.update(null, 10_000L * (second - 10), 45_000 - 5_000L * (second - 10),
                    second * SECOND);
            double share = progress.latest().share();
            assertTrue(share > before && share < 1, before + " was followed by " + share);
            before = share;
        }
    }

    /// After the small keys, the snapshot seems far smaller than it is.
    @Test
    void timeLeftIsKnownIfTheFirstKeysAreSmall() {
        progress.update(new SnapshotSource.Progress(100, 1_000, 100, 7, 1), 0, 0, 0);
        progress.update(new SnapshotSource.Progress(500, 1_000, 40_100, 7, 1), 0, 0, 4 * SECOND);
        var left = progress.latest().left();
        assertNotNull(left);
        assertEquals(4, left.toSeconds());
    }

    @Test
    void timeLeftIsUnknownIfClientsWriteAsFast() {
        for (int second = 0; second <= 9; second++)
            progress.update(snapshot(second), 0, 10_000L * second, second * SECOND);
        assertNull(progress.latest().left());
    }

    @Test
    void shareStartsAgainWithAnotherSnapshot() {
        progress.update(snapshot(9), 0, 0, 9 * SECOND);
        assertEquals(0.9, progress.latest().share(), 0.001);
        progress.update(new SnapshotSource.Progress(100, 1_000, 10_000, 70, 2), 0, 0, 10 * SECOND);
        assertEquals(0.1, progress.latest().share(), 0.001);
    }
}
