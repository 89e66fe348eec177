package org.bellwether.server.scrub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import org.bellwether.api.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScrubScheduleTest {
    private static final Duration WEEK = Duration.ofDays(7);
    private static final long NOW = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path dir;

    private static long ago(Duration time) {
        return NOW - time.toMillis();
    }

    private ScrubRecord afterRestart(ScrubRecord record) throws IOException {
        record.write(dir);
        return ScrubRecord.read(dir, NOW);
    }

    @Test
    void firstPassesAreSpreadOverTheFirstDay() {
        var hours = new TreeSet<Long>();
        for (int node = 0; node < 100; node++) {
            hours.add(ScrubSchedule.of(WEEK, new NodeId(new UUID(7, node)))
                    .untilDue(ScrubRecord.NONE.waitingSince(NOW), NOW).toHours());
        }
        assertTrue(hours.getFirst() >= 1 && hours.getLast() < 24 && hours.size() > 12,
                hours::toString);
    }

    @Test
    void restartPostponesNoPass_andKeepsTheCompleteStages() throws IOException {
        var schedule = new ScrubSchedule(WEEK, 0.5);
        var waiting = ScrubRecord.NONE.waitingSince(ago(Duration.ofDays(1)));
        assertTrue(schedule.untilDue(afterRestart(waiting), NOW).isNegative());

        var begun = afterRestart(waiting.withStageDone(NOW).withStageDone(NOW));
        assertEquals(List.of(ScrubPass.Stage.ROWS), begun.stagesLeft());

        var complete = afterRestart(begun.withStageDone(ago(Duration.ofHours(2))));
        assertEquals(WEEK.minusHours(2), schedule.untilDue(complete, NOW));
        assertEquals(List.of(ScrubPass.Stage.values()), complete.stagesLeft());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1970-01-02T00:00:00Z", "2031-01-01T00:00:00Z"})
    void impossibleTimesCountAsNever(String time) throws IOException {
        long millis = Instant.parse(time).toEpochMilli();
        assertEquals(new ScrubRecord(0, 0, 0, 3, 0),
                afterRestart(new ScrubRecord(ago(WEEK), millis, 0, 3, millis)));
    }

    @Test
    void missingOrCorruptFileCountsAsEmpty() throws IOException {
        assertEquals(ScrubRecord.NONE, ScrubRecord.read(dir, NOW));
        new ScrubRecord(NOW, NOW, 1, 2, NOW).write(dir);
        var file = dir.resolve(ScrubRecord.NAME);
        var intact = Files.readAllBytes(file);
        for (int bit = 0; bit < 8 * intact.length; bit++) {
            var bytes = intact.clone();
            bytes[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(file, bytes);
            assertEquals(ScrubRecord.NONE, ScrubRecord.read(dir, NOW));
        }
    }

    @Test
    void scrubWorksForLessThanOneTwentiethOfTheTime() {
        long[] now = {0};
        var pace = new ScrubPace(() -> now[0], nanos -> now[0] += nanos);
        var random = new Random(1);
        long worked = 0;
        for (int step = 0; step < 10_000; step++) {
            long nanos = step % 1000 == 0 ? 300_000_000 : random.nextInt(500_000);
            worked += nanos;
            now[0] += nanos;
            pace.pauseIfDue();
        }
        assertTrue(now[0] > 20 * worked && now[0] < 40 * worked);
    }
}
