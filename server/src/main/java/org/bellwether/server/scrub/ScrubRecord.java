package org.bellwether.server.scrub;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.bellwether.server.directory.AtomicFile;

/// The file `scrub` in the data directory. It is only a hint: without it, the node scrubs within a
/// day. Times are in milliseconds since 1970, and 0 for never.
///
/// @param sinceMillis when the node began to wait for its first pass
/// @param passMillis  the end of the last complete pass
/// @param stagesDone  how many [stages][ScrubPass.Stage] of the next pass are complete
record ScrubRecord(long sinceMillis, long passMillis, int stagesDone, long repairs,
        long repairMillis) {
    static final String NAME = "scrub";
    static final ScrubRecord NONE = new ScrubRecord(0, 0, 0, 0, 0);

    private static final int BYTES_MAX = 512;
    /// An earlier date comes from a clock that was never set.
    private static final Instant EARLIEST = Instant.parse("2020-01-01T00:00:00Z");
    private static final Duration CLOCK_ERROR_MAX = Duration.ofHours(1);
    private static final Pattern CONTENT = Pattern
            .compile("""
                    since (\\d{1,18})
                    pass (\\d{1,18})
                    stages (\\d)
                    repairs (\\d{1,18})
                    repair (\\d{1,18})
                    .*
                    """);

    /// Returns [#NONE] if the file is missing or corrupt. Times that cannot be true count as never.
    static ScrubRecord read(Path dir, long nowMillis) {
        String text;
        try (var in = Files.newInputStream(dir.resolve(NAME))) {
            text = new String(in.readNBytes(BYTES_MAX), US_ASCII);
        } catch (IOException unreadable) {
            return NONE;
        }
        var fields = CONTENT.matcher(text);
        if (!fields.matches()) return NONE;
        var found = new ScrubRecord(Long.parseLong(fields.group(1)),
                Long.parseLong(fields.group(2)),
                Integer.parseInt(fields.group(3)), Long.parseLong(fields.group(4)),
                Long.parseLong(fields.group(5)));
        if (!text.equals(found.text())) return NONE;
        long pass = plausible(found.passMillis, nowMillis);
        return new ScrubRecord(
                pass == found.passMillis ? plausible(found.sinceMillis, nowMillis) : 0, pass,
                found.stagesDone < ScrubPass.Stage.values().length ? found.stagesDone : 0,
                found.repairs,
                plausible(found.repairMillis, nowMillis));
    }

    private static long plausible(long millis, long nowMillis) {
        return millis < EARLIEST.toEpochMilli() || millis > nowMillis + CLOCK_ERROR_MAX.toMillis()
                ? 0
                : millis;
    }

    void write(Path dir) throws IOException {
        AtomicFile.replace(dir.resolve(NAME), text().getBytes(US_ASCII));
    }

    private String text() {
        var text = "since " + sinceMillis + "\npass " + passMillis + "\nstages " + stagesDone
                + "\nrepairs " + repairs
                + "\nrepair " + repairMillis + "\n";
        var crc = new CRC32C();
        crc.update(text.getBytes(US_ASCII));
        return text + "crc32c %08x\n".formatted(crc.getValue());
    }

    List<ScrubPass.Stage> stagesLeft() {
        return Stream.of(ScrubPass.Stage.values()).skip(stagesDone).toList();
    }

    ScrubRecord waitingSince(long millis) {
        return new ScrubRecord(millis, passMillis, stagesDone, repairs, repairMillis);
    }

    ScrubRecord withStageDone(long nowMillis) {
        return stagesDone + 1 < ScrubPass.Stage.values().length
                ? new ScrubRecord(sinceMillis, passMillis, stagesDone + 1, repairs, repairMillis)
                : new ScrubRecord(sinceMillis, nowMillis, 0, repairs, repairMillis);
    }

    ScrubRecord withRepair(long nowMillis) {
        return new ScrubRecord(sinceMillis, passMillis, stagesDone, repairs + 1, nowMillis);
    }
}
