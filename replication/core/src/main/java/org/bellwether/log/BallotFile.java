package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.raft.Ballot;
import org.jspecify.annotations.Nullable;

/// The file with a node's ballot. It has two copies in different sectors, and each is synced before
/// the other is written. So a torn write leaves the older copy, and corruption to one copy loses
/// nothing.
final class BallotFile implements AutoCloseable {
    static final String NAME = "ballot";
    /// The copies share no sector of any disk.
    static final int SLOT_DISTANCE = 4096;

    private static final int SLOTS = 2;
    private static final int BYTES = SLOTS * SLOT_DISTANCE;
    static final String UNEXPECTED_BYTES = "a ballot file has " + BYTES
            + " bytes, which are zero except for its two copies";

    private final DiskFile file;
    /// Stays open, because closing it would release the process's lock on the file.
    private Disk.@Nullable ReadableFile uncached;
    private BallotSlot newest;
    /// Which copies differ from the newest one.
    private final boolean[] stale;
    private final long unexpectedByteAt;

    private BallotFile(DiskFile file, BallotSlot newest, boolean[] stale, long strangeAt) {
        this.file = file;
        this.newest = newest;
        this.stale = stale;
        this.unexpectedByteAt = strangeAt;
    }

    static void create(Disk disk, String name, BallotSlot initial) throws IOException {
        try (var file = disk.open(name)) {
            Zeros.write(file, 0, BYTES);
            var slot = initial.encode();
            for (int i = 0; i < SLOTS; i++) {
                file.write(new ByteBuffer[]{slot.duplicate()}, (long) i * SLOT_DISTANCE);
            }
            file.sync();
        }
    }

    /// Reads the newer copy and changes nothing. The file is locked: if two processes voted, one
    /// node would have two votes.
    static BallotFile open(Disk disk) throws IOException {
        var file = disk.openExclusively(NAME);
        try {
            var slots = new @Nullable BallotSlot[SLOTS];
            BallotSlot newest = null;
            for (int i = 0; i < SLOTS; i++) {
                var slot = read(file, i);
                slots[i] = slot;
                if (slot != null && (newest == null || slot.sequence() > newest.sequence()))
                    newest = slot;
            }
            if (newest == null) {
                throw new CorruptLogException(NAME, 0,
                        "neither copy of the ballot can be read; this node may have voted,"
                                + " and cannot know for which candidate");
            }
            var stale = new boolean[SLOTS];
            for (int i = 0; i < SLOTS; i++) {
                stale[i] = !newest.equals(slots[i]);
            }
            return new BallotFile(file, newest, stale, unexpectedByteAt(file));
        } catch (IOException refused) {
            file.close();
            throw refused;
        }
    }

    private static @Nullable BallotSlot read(DiskFile file, int slot) throws IOException {
        var header = ByteBuffer.allocate(FileHeader.BYTES_MAX);
        long at = (long) slot * SLOT_DISTANCE;
        file.read(header, at);
        header.flip();
        int version = FileHeader.version(header, BallotSlot.MAGIC);
        if (version != 0 && !BallotSlot.isKnown(version)) {
            throw new CorruptLogException(NAME, at, "format version " + version
                    + "; this binary reads up to version " + BallotSlot.VERSION_WITH_GAPS);
        }
        return BallotSlot.decode(header);
    }

    private static long unexpectedByteAt(DiskFile file) throws IOException {
        var all = ByteBuffer.allocate(BYTES);
        int there = file.read(all, 0);
        for (int at = 0; at < there; at++) {
            if (at % SLOT_DISTANCE >= BallotSlot.BYTES && all.get(at) != 0) return at;
        }
        return file.size() == BYTES ? -1 : there;
    }

    /// The position of the first byte, outside the copies, that no node has written; -1 if there is
    /// none.
    long unexpectedByteAt() {
        return unexpectedByteAt;
    }

    /// No checksum covers the bytes outside the copies, but they must be zero.
    void requireNothingElse() throws CorruptLogException {
        if (unexpectedByteAt >= 0)
            throw new CorruptLogException(NAME, unexpectedByteAt, UNEXPECTED_BYTES);
    }

    BallotSlot slot() {
        return newest;
    }

    Ballot ballot() {
        return newest.ballot();
    }

    /// The position of a copy that is older than the other, or corrupt; -1 if both are equal.
    long staleCopyAt() {
        for (int i = 0; i < SLOTS; i++) {
            if (stale[i]) return (long) i * SLOT_DISTANCE;
        }
        return -1;
    }

    /// Replaces both copies, which are durable when the method returns.
    ///
    /// @throws Disk.DiskFullException if there is no space; one copy is still valid
    void write(BallotSlot slot) throws IOException {
        // The corrupt copy is written first, so that one copy is always valid.
        int first = stale[0] || !stale[1] ? 0 : 1;
        writeCopy(first, slot);
        newest = slot;
        writeCopy(1 - first, slot);
    }

    /// Makes both copies equal after a crash or corruption, and durable. The newest one may have been
    /// read from the kernel's cache, which also keeps what a failed sync did not write, and a second
    /// sync would not write that either. So it is written again, in its own place first: the other
    /// copy may be the only one on the disk.
    void repair() throws IOException {
        int first = stale[0] ? 1 : 0;
        writeCopy(first, newest);
        writeCopy(1 - first, newest);
    }

    /// Returns why the file is corrupt on the disk, or null.
    @Nullable
    String findCorruption(Disk disk) throws IOException {
        if (!disk.names().contains(NAME)) return "it is missing";
        // After a write that lacked space, the copies differ until the next one.
        if (staleCopyAt() >= 0) return null;
        if (file.size() != BYTES) return UNEXPECTED_BYTES;
        for (int copy = 0; copy < SLOTS; copy++) {
            if (!readBlock(disk, copy).equals(block()))
                return "offset " + copy * SLOT_DISTANCE + ": a copy of the ballot has changed";
        }
        return null;
    }

    /// Returns zeros for what cannot be read.
    private ByteBuffer readBlock(Disk disk, int copy) throws IOException {
        if (uncached == null) uncached = disk.openUncached(NAME);
        var block = ByteBuffer.allocate(SLOT_DISTANCE);
        try {
            uncached.read(block, (long) copy * SLOT_DISTANCE);
            return block.clear();
        } catch (IOException badSector) {
            return ByteBuffer.allocate(SLOT_DISTANCE);
        }
    }

    private ByteBuffer block() {
        return ByteBuffer.allocate(SLOT_DISTANCE).put(newest.encode()).clear();
    }

    /// Writes both copies from memory, a valid one last. It writes whole blocks, so that the kernel
    /// need not read a bad sector first.
    void rewrite(Disk disk) throws IOException {
        if (!disk.names().contains(NAME)) return;
        int first = newest.equals(BallotSlot.decode(readBlock(disk, 0))) ? 1 : 0;
        for (int copy : new int[]{first, 1 - first}) {
            stale[copy] = true;
            file.write(new ByteBuffer[]{block()}, (long) copy * SLOT_DISTANCE);
            file.sync();
            stale[copy] = false;
        }
    }

    private void writeCopy(int copy, BallotSlot slot) throws IOException {
        stale[copy] = true;
        file.write(new ByteBuffer[]{slot.encode()}, (long) copy * SLOT_DISTANCE);
        file.sync();
        stale[copy] = false;
    }

    @Override
    public void close() throws IOException {
        try (file) {
            if (uncached != null) uncached.close();
        }
    }
}
