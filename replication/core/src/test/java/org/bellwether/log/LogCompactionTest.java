package org.bellwether.log;

import static org.bellwether.log.LogFixture.BOOTSTRAP;
import static org.bellwether.log.LogFixture.after;
import static org.bellwether.log.LogFixture.append;
import static org.bellwether.log.LogFixture.ballot;
import static org.bellwether.log.LogFixture.entries;
import static org.bellwether.log.LogFixture.entry;
import static org.bellwether.log.LogFixture.logOn;
import static org.bellwether.log.LogFixture.membership;
import static org.bellwether.log.LogFixture.newDisk;
import static org.bellwether.log.LogFixture.opened;
import static org.bellwether.log.LogFixture.replace;
import static org.bellwether.log.LogFixture.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compaction removes whole segments whose entries are not needed.
class LogCompactionTest {
    private static final int LAST = 200;

    /// The bootstrap record, entries of terms 1 and 2, and memberships at 20, 60 and 190.
    private static List<Entry> written() {
        var written = new ArrayList<Entry>(List.of(BOOTSTRAP));
        for (long index = 2; index <= LAST; index++) {
            long term = index < 100 ? 1 : 2;
            written.add(index == 20 || index == 60 || index == 190
                    ? membership(term, index)
                    : entry(term, index, (int) (index * 37 % 200)));
        }
        return written;
    }

    /// A log with the entries of [#written()], in about eight segments.
    private static CrashDisk longLog() throws IOException {
        var disk = newDisk();
        var log = logOn(disk);
        log.open();
        log.write(ballot(2));
        log.write(append(written().subList(1, LAST)));
        log.sync();
        return disk;
    }

    private static Position compactFully(LogStore log, long through, long keepBytes)
            throws IOException {
        for (var base = log.compact(through, keepBytes);;) {
            var next = log.compact(through, keepBytes);
            if (next.equals(base)) return base;
            base = next;
        }
    }

    private static List<Long> firstIndexes(CrashDisk disk) throws IOException {
        var firsts = new ArrayList<Long>();
        for (var name : disk.names()) {
            if (SegmentHeader.isName(name)) firsts.add(SegmentHeader.firstIndex(name));
        }
        return firsts;
    }

    private static List<Entry> written(Position base) {
        return written().subList((int) base.index(), LAST);
    }

    @Test
    @Tag("long")
    void compactionRemovesOnlySegmentsBeforeTheIndex() throws IOException {
        var firsts = firstIndexes(longLog());
        assertTrue(firsts.size() > 6, firsts::toString);
        for (long through = 1; through <= LAST; through++) {
            var disk = longLog();
            var log = opened(disk);
            var base = compactFully(log, through, 0);
            long limit = through + 1;
            long expected = firsts.stream().filter(first -> first <= limit).reduce(0L, Math::max);
            assertEquals(expected - 1, base.index());
            assertEquals(expected, firstIndexes(disk).getFirst());
            assertEquals(texts(written(base)), texts(after(base, log)));
            assertEquals(List.of(), log.read(base.index(), 1000));
            assertEquals(List.of(), log.read(1, 1000).stream()
                    .filter(entry -> base.index() > 0).toList());
            disk.crash();

            var reopened = logOn(disk);
            var recovered = reopened.open();
            assertEquals(base, recovered.base());
            assertEquals(texts(written(base)), texts(after(base, reopened)));
            assertEquals(termStarts(base), recovered.termStarts());
            assertEquals(texts(memberships(recovered.commitIndex())),
                    texts(recovered.memberships()));
            for (long index = base.index(); index <= LAST; index++) {
                var inEffect = memberships(index).reversed().stream().filter(upTo(index)).limit(1);
                assertEquals(texts(inEffect.toList()),
                        texts(List.of(reopened.membershipAt(Math.max(1, index)))));
            }
            assertEquals(new Position(2, LAST), recovered.last());
            assertTrue(recovered.commitIndex() >= base.index());
            assertEquals(texts(written().subList((int) recovered.commitIndex(), LAST)),
                    texts(recovered.tail()));
        }
    }

    private static List<Position> termStarts(Position base) {
        if (base.index() == 0)
            return List.of(new Position(0, 1), new Position(1, 2), new Position(2, 100));
        return base.term() == 1 ? List.of(base, new Position(2, 100)) : List.of(base);
    }

    private static Predicate<Entry> upTo(long index) {
        return entry -> entry.index() <= Math.max(1, index);
    }

    /// The bootstrap record, the membership in effect at this index, and every later one.
    private static List<Entry> memberships(long from) {
        var expected = new ArrayList<Entry>(List.of(BOOTSTRAP));
        long inEffect = 0;
        for (long index : new long[]{20, 60, 190}) {
            if (index <= from) inEffect = index;
        }
        for (long index : new long[]{20, 60, 190}) {
            if (index >= inEffect) expected.add(written().get((int) index - 1));
        }
        return expected;
    }

    @Test
    void oneCallRemovesALimitedNumberOfSegments() throws IOException {
        var disk = longLog();
        int before = firstIndexes(disk).size();
        var log = opened(disk);
        log.compact(LAST, 0);
        assertEquals(before - Compaction.SEGMENTS_MAX, firstIndexes(disk).size());
    }

    @Test
    void activeSegmentStays() throws IOException {
        var disk = longLog();
        var log = opened(disk);
        var base = compactFully(log, LAST, 0);
        assertEquals(List.of(base.index() + 1), firstIndexes(disk));
        log.write(append(entries(2, LAST + 1, LAST + 100)));
        log.sync();
        disk.crash();
        var reopened = logOn(disk);
        assertEquals(base, reopened.open().base());
        assertEquals(texts(entries(2, LAST + 1, LAST + 100)),
                texts(reopened.read(LAST + 1, Integer.MAX_VALUE)));
    }

    @Test
    void requestedBytesAreKept() throws IOException {
        var firsts = firstIndexes(longLog());
        for (long keepBytes = 0; keepBytes < 40_000; keepBytes += 500) {
            var base = compactFully(opened(longLog()), LAST, keepBytes);
            long kept = bytesAfter(base.index());
            assertTrue(kept >= keepBytes || base.index() == 0, kept + " of " + keepBytes);
            // Without the next segment there would be fewer bytes, or there is none.
            long first = base.index() + 1;
            long next = firsts.stream().filter(each -> each > first).findFirst().orElse(0L);
            assertTrue(next == 0 || bytesAfter(next - 1) < keepBytes,
                    kept + " bytes kept, " + keepBytes + " requested");
        }
    }

    /// Counted as they are on disk: with the header of each segment.
    private static long bytesAfter(long base) throws IOException {
        long bytes = 0;
        for (long first : firstIndexes(longLog())) {
            if (first > base) bytes += SegmentHeader.BYTES;
        }
        for (var entry : written().subList((int) base, LAST)) {
            bytes += RecordHeader.recordBytes(entry.bytes());
        }
        return bytes;
    }

    @Test
    void compactionBeforeTheBaseDoesNothing() throws IOException {
        var log = opened(longLog());
        var base = compactFully(log, 150, 0);
        assertEquals(base, log.compact(30, 0));
        assertEquals(base, log.compact(0, 0));
        assertEquals(texts(written(base)), texts(after(base, log)));
    }

    @Test
    void compactionAfterTheEndIsRefused() throws IOException {
        var log = opened(longLog());
        assertThrows(IllegalArgumentException.class, () -> log.compact(LAST + 1, 0));
    }

    @Test
    void compactionRaisesTheCommitIndex() throws IOException {
        var disk = longLog();
        var log = opened(disk);
        compactFully(log, 150, 0);
        assertThrows(IllegalArgumentException.class, () -> log.write(replace(150, List.of())));
        disk.crash();
        var recovered = logOn(disk).open();
        assertTrue(recovered.commitIndex() >= recovered.base().index());
    }

    @Test
    void firstRemainingEntryMayBeTruncated() throws IOException {
        long first = firstIndexes(longLog()).get(3);
        var disk = longLog();
        var log = opened(disk);
        assertEquals(first - 1, compactFully(log, first - 1, 0).index());
        log.write(ballot(3));
        log.write(replace(first, List.of()));
        assertEquals(first - 1, log.sync().last().index());
        log.write(append(entries(3, first, first + 2)));
        log.sync();
        disk.crash();
        var reopened = logOn(disk);
        assertEquals(new Position(3, first + 2), reopened.open().last());
        assertEquals(texts(entries(3, first, first + 2)),
                texts(reopened.read(first, Integer.MAX_VALUE)));
    }

    @Test
    void truncatedMembershipIsForgotten() throws IOException {
        var disk = longLog();
        var log = opened(disk);
        log.write(ballot(3));
        log.write(replace(150, entries(3, 150, LAST + 100)));
        log.sync();
        compactFully(log, LAST + 100, 0);
        disk.crash();
        assertEquals(texts(List.of(BOOTSTRAP, written().get(59))),
                texts(logOn(disk).open().memberships()));
    }

    /// Compaction is optional, so its failure must not stop the node.
    @Test
    void fullDiskPreventsCompactionButNotTheLog() throws IOException {
        var disk = longLog();
        var log = opened(disk);
        disk.capacity = 0;
        assertEquals(Position.NONE, log.compact(LAST, 0));
        assertFalse(disk.names().contains("new-base"));
        assertEquals(texts(written()), texts(after(Position.NONE, log)));
        disk.capacity = Long.MAX_VALUE;
        var base = compactFully(log, LAST, 0);
        assertTrue(base.index() > 0);
        disk.crash();
        assertEquals(base, logOn(disk).open().base());
    }

    @Test
    void failedCompactionIsNeverRepeated() throws IOException {
        var disk = longLog();
        var log = opened(disk);
        disk.failSync = true;
        assertThrows(IOException.class, () -> log.compact(LAST, 0));
        disk.failSync = false;
        assertThrows(IOException.class, () -> log.compact(LAST, 0));
        assertThrows(IOException.class, log::sync);
        disk.crash();
        assertEquals(Position.NONE, logOn(disk).open().base());
    }

    /// After a crash, any of the deleted files may exist again.
    @Test
    void everyCombinationOfObsoleteSegmentsIsRemoved() throws IOException {
        var original = longLog();
        var compacted = longLog();
        var log = opened(compacted);
        var base = compactFully(log, 120, 0);
        log.close();
        var removed = original.names().stream().filter(name -> !compacted.names().contains(name))
                .toList();
        assertTrue(removed.size() > 3, removed::toString);
        for (int which = 0; which < 1 << removed.size(); which++) {
            var disk = compacted.copy();
            for (int i = 0; i < removed.size(); i++) {
                if ((which >> i & 1) == 1) disk.put(removed.get(i), original.bytes(removed.get(i)));
            }
            var reopened = logOn(disk);
            assertEquals(base, reopened.open().base());
            assertEquals(texts(written(base)), texts(after(base, reopened)));
            assertEquals(base.index() + 1, firstIndexes(disk).getFirst());
        }
    }

    @Test
    void crashAtAnyOperationLeavesTheOldOrTheNewBase() throws IOException {
        int newBases = 0;
        int oldBases = 0;
        int operations = operationsOfACompaction();
        for (int crashAt = 0; crashAt <= operations; crashAt++) {
            for (long seed = 1; seed <= 40; seed++) {
                var disk = longLog().copy(seed);
                var log = opened(disk);
                log.write(append(List.of(entry(2, LAST + 1, 50))));
                disk.crashAt = disk.operations + crashAt;
                disk.stopDuring(seed, () -> log.compact(120, 0));
                // The next start may also crash at any operation.
                disk.crashAt = (int) (seed % 12);
                disk.stopDuring(seed / 2, () -> logOn(disk).open());

                var reopened = logOn(disk);
                var recovered = reopened.open();
                var base = recovered.base();
                if (base.index() == 0)
                    oldBases++;
                else
                    newBases++;
                long end = recovered.last().index();
                assertTrue(end == LAST || end == LAST + 1, () -> recovered.toString());
                assertEquals(texts(written(base)), texts(after(base, reopened))
                        .subList(0, LAST - (int) base.index()));
                assertEquals(base.index() + 1, firstIndexes(disk).getFirst());
                assertFalse(disk.names().contains("new-base"));
                // The log can be used and compacted again.
                reopened.write(append(entries(2, end + 1, end + 30)));
                var further = compactFully(reopened, LAST, 0);
                assertTrue(further.index() > base.index());
                assertEquals(new Synced(new Position(2, end + 30), new Ballot(2, LogFixture.NODE)),
                        reopened.sync());
                disk.crash();
                assertEquals(further, logOn(disk).open().base());
            }
        }
        assertTrue(newBases > 100 && oldBases > 100,
                newBases + " new, " + oldBases + " old");
    }

    private static int operationsOfACompaction() throws IOException {
        var disk = longLog();
        var log = opened(disk);
        int before = disk.operations;
        assertTrue(log.compact(120, 0).index() > 0);
        return disk.operations - before;
    }

    @Test
    void groupsAndCompactionsMayAlternate() throws IOException {
        var disk = newDisk();
        var log = opened(disk);
        log.write(ballot(1));
        var base = Position.NONE;
        for (long index = 2; index <= 2000; index++) {
            log.write(new Persist(null, 0, List.of(entry(1, index, 100)), index - 1));
            if (index % 10 == 0) {
                log.sync();
                var next = log.compact(index - 1, 10_000);
                assertTrue(next.index() >= base.index());
                base = next;
            }
            log.prepare();
        }
        log.sync();
        assertTrue(disk.names().size() < 8, () -> disk.names().toString());
        disk.crash();
        var reopened = logOn(disk);
        assertEquals(base, reopened.open().base());
        assertEquals(2000 - base.index(), after(base, reopened).size());
    }
}
