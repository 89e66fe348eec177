package org.bellwether.log;

import static java.util.Objects.requireNonNull;
import static org.bellwether.log.LogFixture.BOOTSTRAP;
import static org.bellwether.log.LogFixture.FIRST_SEGMENT;
import static org.bellwether.log.LogFixture.IDENTITY;
import static org.bellwether.log.LogFixture.append;
import static org.bellwether.log.LogFixture.entries;
import static org.bellwether.log.LogFixture.entry;
import static org.bellwether.log.LogFixture.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.log.Runway.Flight;
import org.bellwether.raft.Entry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Logs with overlapping flights, and with the gaps that those leave.
class RunwayTest {
    private static final LogConfig CONFIG = new LogConfig(1 << 20, 0, 1 << 20);

    private final CrashDisk disk = new CrashDisk(1);
    private final List<Entry> written = new ArrayList<>(List.of(BOOTSTRAP));
    private SegmentedLog log;
    private Runway runway;

    @BeforeEach
    void open() throws IOException {
        disk.isParallel = true;
        SegmentedLog.create(disk, CONFIG, IDENTITY, BOOTSTRAP);
        log = reopened();
        log.write(LogFixture.ballot(2));
        log.sync();
        log.prepare();
        runway = requireNonNull(log.runway());
    }

    private SegmentedLog reopened() throws IOException {
        var opened = new SegmentedLog(disk, CONFIG, IDENTITY);
        opened.open();
        return opened;
    }

    private Flight begin(int payloadBytes, boolean isAlone) {
        written.add(entry(1, written.size() + 1, payloadBytes));
        return requireNonNull(runway.begin(List.of(append(List.of(written.getLast()))),
                written.size() % Runway.LANES, isAlone));
    }

    private static void run(Flight... flights) throws IOException {
        for (var flight : flights) {
            flight.write();
            flight.sync();
        }
    }

    /// Leaves gaps of each length from 4,032 bytes down to none.
    private void flyMany() throws IOException {
        for (int bytes = 0; bytes <= 4032; bytes += bytes < 3900 ? 56 : 4) {
            var flight = begin(bytes, false);
            run(flight);
            runway.land(flight);
        }
        runway.handBack(null);
    }

    private void assertHolds(int count, LogStore opened) throws IOException {
        assertEquals(texts(written.subList(0, count)), texts(LogFixture.all(opened)));
    }

    /// A node needs that to replace the log if it is corrupt.
    @Test
    void aLogWithGapsNamesItsNode() throws IOException {
        flyMany();
        disk.crash();
        assertEquals(Set.of(IDENTITY), LogOwners.in(disk));
    }

    @Test
    void eachReaderSkipsGaps() throws IOException {
        flyMany();
        assertHolds(written.size(), log);
        for (var each : written)
            assertEquals(each, log.read(each.index(), 0).getFirst());
        assertNull(log.segmentFiles().getFirst().findCorruption(() -> {}));
        disk.crash();
        var report = LogCheck.run(disk);
        assertEquals(List.of(), report.findings());
        assertEquals(written.size(), report.entries());
        assertNull(report.torn());
        var salvaged = new ArrayList<Entry>();
        new ReadableLog(disk).read(salvaged::add);
        assertEquals(texts(written), texts(salvaged));
        assertHolds(written.size(), reopened());
    }

    @Test
    void theLogContinuesAndIsTruncatedBehindGaps() throws IOException {
        flyMany();
        written.subList(69, written.size()).clear();
        written.addAll(entries(2, 70, 75));
        log.write(LogFixture.replace(70, written.subList(69, 75)));
        log.sync();
        disk.crash();
        assertHolds(75, reopened());
    }

    @Test
    void flightsMayReachTheDiskInAnyOrder() throws IOException {
        var first = begin(10, true);
        var second = begin(10, false);
        run(second, first);
        assertEquals(3, runway.land(second).last().index());
        run(begin(10, true));
        disk.crash();
        assertHolds(4, reopened());
    }

    /// With 4,032 bytes, the lost record is as long as a block.
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 4032, 9000})
    void flightsBehindALostOneAreATornTail(int lostBytes) throws IOException {
        var landed = begin(10, true);
        run(landed);
        runway.land(landed);
        begin(lostBytes, true);
        run(begin(10, false), begin(10, false));
        disk.crash();
        assertEquals(List.of(), LogCheck.run(disk).findings());
        var opened = reopened();
        assertNotNull(opened.tornTail());
        assertHolds(2, opened);
    }

    @Test
    void aLostRecordDoesNotPassForAGap() throws IOException {
        flyMany();
        var corrupt = log.segmentFiles().getFirst();
        Arrays.fill(disk.bytes(FIRST_SEGMENT), 3 * Disk.BLOCK_BYTES, 4 * Disk.BLOCK_BYTES,
                (byte) 0);
        assertNotNull(corrupt.findCorruption(() -> {}));
        assertFalse(LogCheck.run(disk).findings().isEmpty());
        assertThrows(CorruptLogException.class, this::reopened);
    }

    @Test
    void aGapMustConsistOfZeros() throws IOException {
        flyMany();
        disk.bytes(FIRST_SEGMENT)[3 * Disk.BLOCK_BYTES - 1] = 1;
        assertNotNull(log.segmentFiles().getFirst().findCorruption(() -> {}));
        assertFalse(LogCheck.run(disk).findings().isEmpty());
        assertThrows(CorruptLogException.class, this::reopened);
    }

    @Test
    void flightsThatLackSpaceAreRepeatedInTheirPlaces() throws IOException {
        var first = begin(10, true);
        var second = begin(10, false);
        var third = begin(10, false);
        run(first, third);
        runway.land(first);
        disk.copiesOnWrite = true;
        disk.capacity = 0;
        runway.handBack(assertThrows(DiskFullException.class, second::write));
        assertFalse(log.finish());
        assertHolds(2, log);

        disk.capacity = Long.MAX_VALUE;
        assertTrue(log.finish());
        assertEquals(4, log.sync().last().index());
        assertNull(log.runway());
        disk.crash();
        var opened = reopened();
        assertNull(opened.tornTail());
        assertHolds(4, opened);
    }

    @Test
    void aFailedFlightFailsTheLog() {
        var flight = begin(10, true);
        disk.failSync = true;
        runway.handBack(assertThrows(IOException.class, () -> run(flight)));
        assertThrows(IOException.class, log::finish);
    }

    @Test
    void otherGroupsCannotFly() {
        for (var group : List.of(LogFixture.ballot(3), LogFixture.replace(2, entries(2, 2, 2)),
                append(List.of(LogFixture.membership(1, 2))),
                append(List.of(entry(1, 2, Disk.Lane.BYTES_MAX)))))
            assertNull(runway.begin(List.of(group), 0, true));
    }

    @Test
    void onlyALogThatMayHaveGapsHasTheNewFormat() throws IOException {
        assertEquals(2, ByteBuffer.wrap(disk.bytes(BallotFile.NAME)).getShort(4));
        var serial = LogFixture.newDisk();
        var other = LogFixture.opened(serial);
        other.prepare();
        assertNull(other.runway());
        assertEquals(1, ByteBuffer.wrap(serial.bytes(BallotFile.NAME)).getShort(4));
    }
}
