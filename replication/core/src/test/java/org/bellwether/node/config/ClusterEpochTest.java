package org.bellwether.node.config;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.UUID;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Revision;
import org.junit.jupiter.api.Test;

class ClusterEpochTest {
    private static ClusterEpoch on(String date) {
        long millis = Instant.parse(date + "T00:00:00Z").toEpochMilli();
        return ClusterEpoch.of(new ClusterId(new UUID(millis << 16, 0)));
    }

    @Test
    void aLaterRestoreBeginsHigher_alsoFromAnOlderBackup() {
        var first = on("2027-01-01");
        var second = on("2027-01-02");
        assertTrue(second.term() > first.term());
        assertTrue(second.revisionAfter(Revision.NONE)
                .compareTo(first.revisionAfter(new Revision(1L << 40))) > 0);
    }

    @Test
    void revisionsJumpAlsoIfTheClockIsNotSet() {
        var kept = new Revision(1L << 44);
        assertTrue(on("1970-01-01").revisionAfter(kept).number() > kept.number() + 1_000_000_000);
    }

    @Test
    void revisionsStayExactInLuaAndJavaScript() {
        assertTrue(on("2038-01-01").revisionAfter(Revision.NONE).number() < 100_000_000_000_000L);
        assertTrue(on("3026-01-01").revisionAfter(Revision.NONE).number() < 1L << 53);
    }
}
