package org.bellwether.log;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.log.BallotSlot.PendingTruncation;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;

/// The log as a chain of segment files, with one ballot file; `docs/formats.md` describes every byte.
///
/// *Writing.* A group is one write into a file that already has its full size and contains zeros, so
/// the sync after it writes no metadata. The ballot is synced before the rest of its group is
/// written: a crash must never leave an entry whose term is newer than the ballot's. On a slow
/// disk, most groups go through a [Runway] instead.
///
/// *Truncation.* Truncated records must not come back, and must not look like corruption. So the
/// truncation is written into the ballot file first. Then the later segments are deleted, the last
/// one first, and the rest is overwritten with zeros. Finally the truncation is removed from the
/// ballot file. The next start finishes what a crash has interrupted. [Compaction] and [LogRestart]
/// work in the same way, with the file `base`.
///
/// *A full disk* shows when the next segment is prepared: [#prepare] reports it. The current segment,
/// and the next one if it is ready, still take entries. So a node must count the remaining space
/// before it proposes or accepts entries, or campaigns, because a term begins with an entry. It may
/// have accepted more before it knew; then the rest of the group waits until there is space.
///
/// Where the file system copies on write, every write needs space, and even a sync may lack it. The
/// log then deletes the prepared segment and uses its space. Each group is done in operations that
/// can be repeated. After a failure for lack of space, the log also writes everything again that
/// was written since the last sync: the kernel may have dropped it, or may count it as written.
public final class SegmentedLog implements LogStore {
    private final Disk disk;
    private final LogConfig config;
    private final Identity identity;
    private final RecordReader reader;
    private final RecordEncoder encoder;
    private final SpareSegment spare;
    private final SegmentChain segments;
    private final MembershipIndex memberships;
    private final Compaction compaction;
    private final LogRestart restart;
    private @Nullable BallotFile ballotFile;
    /// The result of [#open], until the log changes.
    private @Nullable Recovered recovered;

    private Position base = Position.NONE;
    /// The content of the file `base`; null if there is none.
    private @Nullable LogBase baseFile;
    private Position last = Position.NONE;
    private int lastChecksum;
    private long syncedOffset;
    private long commitIndex;
    private @Nullable TornTail tornTail;
    /// The operations of the current group that remain. On a full disk they wait for space.
    private final Deque<Operation> operations = new ArrayDeque<>();
    /// Entries to append before the next operation.
    private List<Entry> unwritten = List.of();
    /// Entries appended since the last sync, and where the log ended then.
    private final List<Entry> unsynced = new ArrayList<>();
    private End synced = new End(Position.NONE, 0);
    /// Whether a write into an existing file has failed for lack of space.
    private boolean copiesOnWrite;
    private @Nullable Throwable failure;

    /// @param checksum checksum of the last record
    private record End(Position last, int checksum) {}

    /// A part of a group that has the same effect if it is repeated after a [DiskFullException].
    private interface Operation {
        void run() throws IOException;
    }

    /// @param expected the node and the cluster that the log must belong to
    public SegmentedLog(Disk disk, LogConfig config, Identity expected) {
        this.disk = disk;
        this.config = config;
        this.identity = expected;
        this.reader = new RecordReader(new RecordCodec(expected));
        this.encoder = new RecordEncoder(expected);
        this.spare = new SpareSegment(disk, config);
        this.segments = new SegmentChain(disk, reader);
        this.memberships = new MembershipIndex(segments);
        this.compaction = new Compaction(disk, expected, segments, memberships);
        this.restart = new LogRestart(disk, config.segmentBytes(), spare);
    }

    /// Whether there is a log, even a corrupt one. The remains of an interrupted [#create] do not
    /// count: it may be called again.
    public static boolean exists(Disk disk) throws IOException {
        return NewLog.exists(disk.names());
    }

    /// Creates a log with one entry, which is durable when the method returns.
    ///
    /// @param bootstrap the first entry of every log of the cluster
    /// @throws IOException if there is a log already
    public static void create(Disk disk, LogConfig config, Identity identity, Entry bootstrap)
            throws IOException {
        create(disk, config, identity, List.of(bootstrap));
    }

    /// Creates a log atomically. The entries after the bootstrap entry count as committed, so every
    /// founding node must get the same ones.
    public static void create(Disk disk, LogConfig config, Identity identity, List<Entry> entries)
            throws IOException {
        NewLog.create(disk, config, identity, entries);
    }

    /// The node and the cluster that the log belongs to.
    public static Identity identify(Disk disk) throws IOException {
        requireBallot(disk);
        try (var ballot = BallotFile.open(disk)) {
            return ballot.slot().identity();
        }
    }

    private static void requireBallot(Disk disk) throws IOException {
        if (disk.names().contains(BallotFile.NAME)) return;
        if (!exists(disk)) throw new IOException("there is no log in this directory");
        throw new CorruptLogException(BallotFile.NAME, 0, "there is a log but no file 'ballot';"
                + " this node may have voted, and cannot know for which candidate");
    }

    /// Returns the same result again if the log has not changed since. The server reads the addresses
    /// of a node from the log before it creates the node, which opens the log as well.
    @Override
    public Recovered open() throws IOException {
        if (recovered != null) return recovered;
        if (ballotFile != null) throw new IllegalStateException("the log was opened twice");
        return failingForGood(() -> {
            requireBallot(disk);
            var ballots = BallotFile.open(disk);
            ballotFile = ballots;
            ballots.requireNothingElse();
            var kept = LogBase.read(disk);
            var found = new Recovery(disk, ballots.slot(), kept, identity, reader).run();
            if (kept != null && kept.restarting()) {
                disk.syncNames();
                ballots.repair();
                finishRestart(kept);
            } else {
                if (kept != null) base = kept.position();
                baseFile = kept;
                takeOver(found, kept);
            }
            recovered = new Recovered(ballots.ballot(), base, found.termStarts(), last, commitIndex,
                    readTail(), memberships.from(commitIndex));
            return recovered;
        });
    }

    /// Makes durable what was found: some of it may not be on the disk yet.
    private void takeOver(Recovery.Found found, @Nullable LogBase kept) throws IOException {
        segments.reset(found.segments());
        memberships.reset(kept, found.membershipIndexes());
        last = found.last();
        lastChecksum = found.lastChecksum();
        commitIndex = found.commitIndex();
        var active = segments.active();
        // No entry may be durable before the ballot of its term.
        withReserve(ballots()::repair);
        long synced = ballots().slot().syncedOffset() - active.header.baseOffset();
        withReserve(() -> segments.makeDurable(Math.clamp(synced, 0, active.end())));
        disk.syncNames();
        recordEnd();
        disk.deleteUnfinished(LogBase.NAME);
        for (var name : found.compacted())
            disk.delete(name);
        tornTail = found.tornTail();
        if (tornTail != null || ballots().slot().isTruncating()) {
            writeSlot(ballots().ballot(), new PendingTruncation(active.nextIndex(), syncedOffset));
            finishTruncation(found.truncated(), segments.activeFile().size());
        }
        recordSyncedOffset();
    }

    /// Runs an operation that may need the space of the prepared segment.
    private void withReserve(Operation operation) throws IOException {
        try {
            operation.run();
        } catch (DiskFullException full) {
            if (!spare.release()) throw full;
            operation.run();
        }
    }

    /// The tail that [#open] has truncated; null if there was none.
    public @Nullable TornTail tornTail() {
        return tornTail;
    }

    private List<Entry> readTail() throws IOException {
        var tail = new ArrayList<Entry>();
        while (commitIndex + tail.size() < last.index()) {
            tail.addAll(segments.read(commitIndex + tail.size() + 1, Integer.MAX_VALUE));
        }
        return tail;
    }

    @Override
    public List<Entry> read(long fromIndex, int bytesMax) throws IOException {
        requireUsable();
        return failingForGood(() -> segments.read(fromIndex, bytesMax));
    }

    /// Returns the entry with the membership in effect at this index, from the disk if need be. For
    /// an index before the membership that is in effect at the base, returns the bootstrap record.
    public Entry membershipAt(long index) throws IOException {
        requireUsable();
        return failingForGood(() -> memberships.at(index));
    }

    @Override
    public boolean write(Persist group) throws IOException {
        requireFinished();
        recovered = null;
        if (group.ballot() != null) operations.add(() -> writeBallot(group.ballot()));
        var from = group.restart();
        if (from != null) operations.add(() -> beginRestart(from.base(), from.membership()));
        if (group.truncateFrom() != 0) operations.add(() -> truncate(group.truncateFrom()));
        operations.add(() -> {
            // Only after the truncation: the commit index may be that of an entry of this group. A
            // crash before the truncation must not leave it in the ballot file while the old
            // entries are still there.
            commitIndex = Math.max(commitIndex, group.commitIndex());
            requireContinues(last, group.entries(), ballots().ballot());
            unwritten = group.entries();
        });
        return finish();
    }

    @Override
    public boolean finish() throws IOException {
        requireUsable();
        return failingForGood(() -> {
            try {
                return runOperations();
            } catch (DiskFullException full) {
                returnToSyncedEnd();
            }
            copiesOnWrite = true;
            if (!spare.release()) return false;
            try {
                return runOperations();
            } catch (DiskFullException full) {
                returnToSyncedEnd();
                return false;
            }
        });
    }

    /// @return false if the disk has no space for another segment
    /// @throws DiskFullException if the disk has no space even for a write into an existing file
    private boolean runOperations() throws IOException {
        while (append()) {
            if (operations.isEmpty()) return true;
            var operation = operations.removeFirst();
            try {
                operation.run();
            } catch (DiskFullException full) {
                operations.addFirst(operation);
                throw full;
            }
        }
        return false;
    }

    /// Forgets where the entries since the last sync are, so that [#finish] appends them again.
    private void returnToSyncedEnd() {
        if (!unsynced.isEmpty()) {
            var all = new ArrayList<>(unsynced);
            all.addAll(unwritten);
            unwritten = all;
            unsynced.clear();
        }
        last = synced.last;
        lastChecksum = synced.checksum;
        var active = segments.active();
        active.truncate(last.index() + 1, syncedOffset - active.header.baseOffset());
        memberships.truncateFrom(last.index() + 1);
    }

    /// Called when everything up to the current end is synced.
    private void recordEnd() {
        unsynced.clear();
        synced = new End(last, lastChecksum);
        syncedOffset = segments.active().endOffset();
    }

    private void writeBallot(@Nullable Ballot ballot) throws IOException {
        if (ballot == null || ballot.equals(ballots().ballot())) return;
        var known = ballots().ballot();
        boolean forgets = ballot.term() < known.term() || (ballot.term() == known.term()
                && known.vote() != null && !known.vote().equals(ballot.vote()));
        if (forgets) throw new IllegalArgumentException(ballot + " would take back " + known);
        writeSlot(ballot, PendingTruncation.NONE);
    }

    /// @return whether all unwritten entries were appended
    private boolean append() throws IOException {
        while (!unwritten.isEmpty()) {
            var active = segments.active();
            int count = 0;
            for (long end = active.end(); count < unwritten.size(); count++) {
                end += RecordHeader.recordBytes(unwritten.get(count).bytes());
                if (end > config.segmentBytes()) break;
            }
            if (count == 0 && !active.isEmpty()) {
                if (!roll()) return false;
                continue;
            }
            // A record that is larger than a segment gets a segment of its own, which grows.
            count = Math.max(count, 1);
            var group = unwritten.subList(0, count);
            lastChecksum = encoder.write(segments.activeFile(), active, group,
                    new RecordEncoder.Known(syncedOffset, commitIndex, lastChecksum));
            last = group.getLast().position();
            unsynced.addAll(group);
            for (var entry : group) {
                if (entry.kind() == Entry.Kind.MEMBERSHIP) memberships.add(entry);
            }
            unwritten = count == unwritten.size()
                    ? List.of()
                    : unwritten.subList(count, unwritten.size());
        }
        return true;
    }

    static void requireContinues(Position last, List<Entry> entries, Ballot ballot) {
        var before = last;
        for (var entry : entries) {
            var position = entry.position();
            if (position.index() != before.index() + 1 || position.term() < before.term())
                throw new IllegalArgumentException(entry + " cannot follow " + before);
            before = position;
        }
        if (before.term() > ballot.term()) {
            throw new IllegalArgumentException("an entry of term " + before.term()
                    + ", but the ballot is of term " + ballot.term());
        }
    }

    /// Begins the next segment.
    ///
    /// @return false if the disk has no space for it; then nothing has changed
    private boolean roll() throws IOException {
        syncActive();
        var header = new SegmentHeader(identity, segments.active().endOffset(), last,
                lastChecksum, config.segmentBytes());
        try {
            spare.turnInto(header);
        } catch (DiskFullException full) {
            return false;
        }
        segments.add(new Segment(header));
        recordEnd();
        // With this offset in the ballot file, the next start detects the loss of this segment even
        // if no later record proves that it existed.
        recordSyncedOffset();
        return true;
    }

    private void truncate(long fromIndex) throws IOException {
        if (fromIndex == last.index() + 1) return;
        if (fromIndex <= commitIndex || fromIndex == 1 || !segments.contains(fromIndex)) {
            throw new IllegalArgumentException("cannot truncate from %d: the log ends at %s, %d is"
                    .formatted(fromIndex, last, commitIndex) + " committed");
        }
        // The truncation also records that the rest of the log is synced. Later operations depend
        // on it.
        syncActive();
        var segment = segments.segmentOf(fromIndex);
        long position;
        if (fromIndex == segment.firstIndex()) {
            position = SegmentHeader.BYTES;
            last = segment.header.previous();
            lastChecksum = segment.header.previousChecksum();
        } else {
            var before = segments.header(fromIndex - 1);
            position = before.offset() - segment.header.baseOffset() + before.recordBytes();
            last = before.position();
            lastChecksum = before.checksum();
        }
        long end = segment.end();
        var removed = segments.removeAfter(segment);
        segment.truncate(fromIndex, position);
        memberships.truncateFrom(fromIndex);
        recordEnd();
        operations.addFirst(() -> finishTruncation(removed, end));
        operations.addFirst(() -> writeSlot(ballots().ballot(),
                new PendingTruncation(fromIndex, syncedOffset)));
    }

    /// Does what remains after the truncation was written into the ballot file.
    ///
    /// @param removed  the segments to delete, in order
    /// @param dirtyEnd the last remaining segment may contain old records up to here
    private void finishTruncation(List<String> removed, long dirtyEnd) throws IOException {
        for (var name : removed.reversed()) {
            if (disk.names().contains(name)) disk.delete(name);
            disk.syncNames();
        }
        var file = segments.activeFile();
        Zeros.write(file, segments.active().end(), dirtyEnd);
        file.sync();
        writeSlot(ballots().ballot(), PendingTruncation.NONE);
    }

    @Override
    public Position compact(long through, long keepBytes) throws IOException {
        requireUsable();
        recovered = null;
        return failingForGood(() -> {
            if (through > last.index()) {
                throw new IllegalArgumentException(
                        "cannot compact through %d: the log ends at %s".formatted(through, last));
            }
            commitIndex = Math.max(commitIndex, through);
            var compacted = compaction.run(through, keepBytes);
            if (compacted != null) {
                base = compacted.position();
                baseFile = compacted;
            }
            return base;
        });
    }

    @Override
    public void restart(Position at, Entry membership) throws IOException {
        requireFinished();
        recovered = null;
        failingForGood(() -> {
            beginRestart(at, membership);
            runOperations();
            return at;
        });
    }

    private void beginRestart(Position at, Entry membership) throws IOException {
        if (at.equals(base) || segments.holds(at)) return;
        LogRestart.check(at, membership, Math.max(commitIndex, base.index()));
        if (at.term() > ballots().ballot().term())
            writeSlot(new Ballot(at.term(), null), PendingTruncation.NONE);
        // Offsets continue, so a synced offset of the old log proves nothing against the new one.
        var plan = new LogBase(identity, at, segments.active().endOffset(), 0, membership,
                memberships.bootstrap(), true);
        plan.write(disk);
        segments.close();
        recordEnd();
        operations.addFirst(() -> finishRestart(plan));
    }

    private void finishRestart(LogBase plan) throws IOException {
        segments.reset(List.of(restart.finish(plan)));
        memberships.reset(plan, List.of());
        base = plan.position();
        baseFile = plan.withoutRestart();
        last = base;
        lastChecksum = plan.checksum();
        commitIndex = base.index();
        recordEnd();
    }

    @Override
    public Synced sync() throws IOException {
        requireFinished();
        var full = failingForGood(() -> {
            try {
                syncActive();
                return null;
            } catch (DiskFullException noSpace) {
                returnToSyncedEnd();
                return noSpace;
            }
        });
        if (full != null) throw full;
        return new Synced(last, ballots().ballot());
    }

    private void syncActive() throws IOException {
        if (unsynced.isEmpty()) return;
        segments.activeFile().sync();
        recordEnd();
    }

    @Override
    public @Nullable Runway runway() throws IOException {
        requireFinished();
        if (!spare.gainsFromLanes() || copiesOnWrite || !unsynced.isEmpty()) return null;
        return failingForGood(() -> {
            var lanes = segments.lanes();
            if (lanes == null || !allowGaps()) return null;
            var active = segments.active();
            encoder.lastBlock.seek(segments.activeFile(), active.end());
            var end = new SegmentRunway.End(last, lastChecksum, active.end(), commitIndex);
            return new SegmentRunway(new SegmentRunway.Start(active, encoder.lastBlock, end,
                    ballots().ballot(), config.segmentBytes()), lanes, this::takeBack);
        });
    }

    /// @return false if the disk is too full to record it
    private boolean allowGaps() throws IOException {
        try {
            if (!ballots().slot().allowsGaps()) ballots().write(ballots().slot().nextWithGaps());
            return true;
        } catch (DiskFullException later) {
            return false;
        }
    }

    private void takeBack(SegmentRunway runway, @Nullable Throwable failed) {
        recovered = null;
        encoder.lastBlock.copyFrom(runway.encoder.lastBlock);
        takeLanded(runway);
        if (failed != null && !(failed instanceof DiskFullException)) failure = failed;
        if (runway.hasLandedAll()) return;
        copiesOnWrite = true;
        operations.add(() -> {
            runway.repeatOthers(segments.activeFile());
            takeLanded(runway);
        });
    }

    private void takeLanded(SegmentRunway runway) {
        var end = runway.copyLandedTo(segments.active());
        last = end.last();
        lastChecksum = end.checksum();
        commitIndex = Math.max(commitIndex, end.commitIndex());
        recordEnd();
    }

    @Override
    public void recordSynced() throws IOException {
        requireUsable();
        failingForGood(() -> {
            if (ballots().slot().commitIndex() < Math.min(commitIndex, synced.last.index()))
                recordState();
            else
                recordSyncedOffset();
            return syncedOffset;
        });
    }

    /// Records only what is durable: otherwise the next start would refuse a sound log.
    private void recordSyncedOffset() throws IOException {
        if (ballots().slot().syncedOffset() < syncedOffset) recordState();
    }

    /// Does nothing if the disk is too full for it.
    private void recordState() throws IOException {
        try {
            writeSlot(ballots().ballot(), PendingTruncation.NONE);
        } catch (DiskFullException later) {
            // One of the two copies is still valid.
        }
    }

    @Override
    public LogSpace prepare() throws IOException {
        requireUsable();
        return failingForGood(() -> {
            var level = spare.prepare();
            long left = Math.max(0, config.segmentBytes() - segments.active().end());
            if (spare.isReady()) left += config.segmentBytes() - SegmentHeader.BYTES;
            if (copiesOnWrite) {
                // The tables need the other half, and a blocked write would end this node's leadership.
                long free = disk.usableBytes() - config.freeFloorBytes() / 4;
                left = Math.clamp(free / 2, 0, left);
            }
            return new LogSpace(level, left);
        });
    }

    @Override
    public long compactableBytes() {
        return (segments.size() - 1L) * config.segmentBytes();
    }

    /// Returns the segments, for a verification on another thread.
    public List<SegmentFile> segmentFiles() throws IOException {
        requireFinished();
        var files = new ArrayList<SegmentFile>();
        for (int i = 0; i < segments.size(); i++) {
            var segment = segments.get(i);
            long end = Math.min(segment.end(), syncedOffset - segment.header.baseOffset());
            files.add(new SegmentFile(disk, segment.header, end));
        }
        return files;
    }

    /// Compares the files `ballot` and `base` on the disk with what this log has in memory.
    ///
    /// @return a reason for each one that is corrupt
    public List<String> verifySmallFiles() throws IOException {
        requireFinished();
        var found = new ArrayList<String>();
        var ofBallot = ballots().findCorruption(disk);
        if (ofBallot != null) found.add("file " + BallotFile.NAME + ": " + ofBallot);
        var ofBase = baseFile == null ? null : baseFile.findCorruption(disk);
        if (ofBase != null) found.add("file " + LogBase.NAME + ": " + ofBase);
        return found;
    }

    /// Writes the files `ballot` and `base` again from memory, as far as the disk has space.
    public void rewriteSmallFiles() throws IOException {
        requireFinished();
        failingForGood(() -> {
            try {
                ballots().rewrite(disk);
                if (baseFile != null) baseFile.write(disk);
            } catch (DiskFullException later) {
                // Neither file is worse than before.
            }
            return base;
        });
    }

    /// Ends a corrupt segment if it is the active one, so that [#compact] can remove it.
    ///
    /// @return the index through which the log must be compacted for that; 0 if it cannot be now
    public long retire(SegmentFile corrupt) throws IOException {
        requireFinished();
        for (int i = 0; i < segments.size(); i++) {
            var segment = segments.get(i);
            try {
                // Each new base needs a membership, and a compaction that cannot read it fails the log.
                memberships.at(segment.nextIndex() - 1);
            } catch (IOException unreadable) {
                return 0;
            }
            if (!segment.name.equals(corrupt.name())) continue;
            if (i < segments.size() - 1) return segment.nextIndex() - 1;
            recovered = null;
            return !segment.isEmpty() && unsynced.isEmpty() && failingForGood(this::roll)
                    ? last.index()
                    : 0;
        }
        return 0;
    }

    /// Also records in the ballot file where the log ends, so that the next start detects corruption at
    /// its very end.
    @Override
    public void close() throws IOException {
        try {
            if (failure == null && ballotFile != null && operations.isEmpty()) recordState();
        } finally {
            failure = new IllegalStateException("the log was closed");
            spare.close();
            segments.close();
            if (ballotFile != null) ballotFile.close();
        }
    }

    private void writeSlot(Ballot ballot, PendingTruncation truncation) throws IOException {
        long committed = Math.min(commitIndex, last.index());
        ballots().write(ballots().slot().next(ballot, syncedOffset, committed, truncation));
    }

    private BallotFile ballots() {
        if (ballotFile == null) throw new IllegalStateException("the log is not open");
        return ballotFile;
    }

    private interface DiskOperation<T extends @Nullable Object> {
        T run() throws IOException;
    }

    /// After a failed operation, the log refuses every other one.
    private <T extends @Nullable Object> T failingForGood(DiskOperation<T> operation)
            throws IOException {
        try {
            return operation.run();
        } catch (IOException | RuntimeException failed) {
            failure = failed;
            throw failed;
        }
    }

    private void requireUsable() throws IOException {
        if (failure != null) {
            throw new IOException("the log cannot be used after an earlier failure: "
                    + failure.getMessage(), failure);
        }
        ballots();
    }

    private void requireFinished() throws IOException {
        requireUsable();
        if (!unwritten.isEmpty() || !operations.isEmpty())
            throw new IllegalStateException("the last group is not completely written");
    }
}
