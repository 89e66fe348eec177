package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.rows.Location;
import org.bellwether.storage.CommitMetadata;
import org.junit.jupiter.api.Test;

class ChangeReporterTest {
    private final ChangeReporter reporter = new ChangeReporter();

    private static final class Counter implements ChangeFeed.Follower {
        final boolean readsValues;
        int events;
        boolean hasJumped;

        Counter(boolean readsValues) {
            this.readsValues = readsValues;
        }

        @Override
        public boolean readsValues() {
            return readsValues;
        }

        @Override
        public void happened(KeyEvent event) {
            assertEquals(++events, event.at().number());
        }

        @Override
        public void changed(KeyChange change) {}

        @Override
        public void cleared(Revision at) {}

        @Override
        public void jumped(Revision to) {
            hasJumped = true;
        }
    }

    private Counter follow(boolean readsValues) {
        var counter = new Counter(readsValues);
        reporter.follow(counter);
        return counter;
    }

    private ChangeNotifier edits(int count, int valueBytes) {
        var notifier = new ChangeNotifier(reporter.interest(), CommitMetadata.NONE.stamp());
        var row = new Versioned(Bytes.wrap(new byte[valueBytes]), Revision.NONE, Revision.NONE, 1,
                Versioned.NEVER);
        for (int i = 1; i <= count; i++)
            notifier.add(KeyChange.Kind.OVERWRITTEN,
                    new Location(0, Bytes.utf8("k")), new Revision(i), row);
        return notifier;
    }

    @Test
    void valuesAreKeptAndCounted_onlyIfAFollowerReadsThem() {
        follow(false);
        assertTrue(edits(60, 1 << 20).heapBytes() < 10_000);
        follow(true);
        assertTrue(edits(60, 1 << 20).heapBytes() > 60 << 20);
    }

    @Test
    void aLargeEntryIsReportedInSlices_toTheFollowersOfItsCommit() {
        var staying = follow(false);
        var leaving = follow(false);
        reporter.committed(edits(50_000, 1), Revision.NONE, (_, _) -> {});
        assertTrue(staying.hasJumped);
        reporter.unfollow(leaving);
        var late = follow(false);
        while (reporter.isReporting())
            reporter.sendSlice();
        assertEquals(List.of(50_000, 32_768, 0),
                List.of(staying.events, leaving.events, late.events));
    }
}
