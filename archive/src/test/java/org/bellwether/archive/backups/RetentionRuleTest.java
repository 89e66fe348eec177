package org.bellwether.archive.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.bellwether.archive.backups.format.ArchiveListing;
import org.bellwether.archive.backups.format.FullBackup;
import org.bellwether.archive.backups.format.LogPart;
import org.junit.jupiter.api.Test;

/// Retention removes nothing that a moment within it needs.
class RetentionRuleTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    /// A Monday.
    private static final long START = Instant.parse("2026-03-02T00:00:00Z").toEpochMilli();

    private final List<FullBackup> backups = new ArrayList<>();
    private final List<LogPart> parts = new ArrayList<>();
    private Duration every = Duration.ofDays(30);

    private ArchiveListing listing() {
        return new ArchiveListing(backups, List.of(), parts);
    }

    private void thinOut(RetentionRule rule, long now) {
        var surplus = rule.surplusOf(listing(), now, every);
        backups.removeAll(surplus.backups());
        parts.removeAll(surplus.parts());
    }

    @Test
    void everyMomentWithinTheRetentionStays() {
        long seed = Long.getLong("bellwether.seed", 1);
        var random = new Random(seed);
        var rule = new RetentionRule(Duration.ofHours(30), 0, 0);
        backups.add(new FullBackup(1, START, 0, 0));
        long index = 1;
        for (long now = START + HOUR; now < START + 300 * HOUR; now += HOUR) {
            long first = index + 1;
            index += 1 + random.nextInt(5);
            parts.add(new LogPart(Math.max(1, first - random.nextInt(2)), index, now, 0));
            if (random.nextInt(8) > 0) continue;
            backups.add(new FullBackup(random.nextLong(first, index + 1), now, 0, 0));
            thinOut(rule, now);
            long oldest = Math.max(START, now - 30 * HOUR);
            assertEquals(List.of(new ArchiveListing.Span(backups.getFirst().millis(), now)),
                    listing().spans());
            assertNotNull(listing().chainFor(oldest), "seed " + seed);
            assertTrue(backups.size() == 1 || backups.get(1).millis() > now - 30 * HOUR,
                    "seed " + seed);
            assertTrue(parts.stream().allMatch(part -> part.last() > backups.getFirst().index()));
        }
    }

    @Test
    void olderBackupsAreThinnedOutToDaysAndWeeks() {
        var rule = new RetentionRule(Duration.ofHours(12), 3, 3);
        for (long hour = 0; hour <= 24 * 25; hour += 6) {
            backups.add(new FullBackup(hour, START + hour * HOUR, 0, 0));
            thinOut(rule, START + hour * HOUR);
        }
        assertEquals(
                List.of(24L * 7, 24L * 14, 24L * 21, 24L * 23, 24L * 24, 24L * 24 + 12,
                        24L * 24 + 18, 24L * 25),
                backups.stream().map(FullBackup::index).toList());
    }

    @Test
    void aClockThatJumpsAheadDeletesNoHistory() {
        every = Duration.ofHours(6);
        var rule = new RetentionRule(Duration.ofDays(2), 0, 0);
        for (long hour = 0; hour <= 24; hour += 6)
            backups.add(new FullBackup(hour, START + hour * HOUR, 0, 0));
        long nextYear = START + 365 * 24 * HOUR;
        backups.add(new FullBackup(30, nextYear, 0, 0));
        thinOut(rule, nextYear);
        assertEquals(6, backups.size());
    }

    @Test
    void newestBackupStaysHoweverOld() {
        backups.add(new FullBackup(1, START, 0, 0));
        thinOut(new RetentionRule(Duration.ofSeconds(1), 0, 0), START + 9999 * HOUR);
        assertEquals(1, backups.size());
    }

    @Test
    void momentInAGapIsNotRestored() {
        backups.addAll(List.of(new FullBackup(10, 100, 0, 0), new FullBackup(50, 500, 0, 0)));
        parts.addAll(List.of(new LogPart(5, 20, 200, 0), new LogPart(41, 60, 600, 0)));
        assertEquals(List.of(new ArchiveListing.Span(100, 200), new ArchiveListing.Span(500, 600)),
                listing().spans());
        for (long at : new long[]{99, 201, 499, 601})
            assertNull(listing().chainFor(at));
    }
}
