package org.bellwether.simulation.world;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.Lane;
import org.jspecify.annotations.Nullable;

/// A directory as a program sees it, together with the state that would survive a power failure. A
/// sync of a file makes its bytes durable, and a sync of the directory its names. Everything else is
/// kept, lost or torn sector by sector, in any order.
public final class SimulatedDisk implements Disk {
    private static final int SECTOR = 512;

    private final World world;
    private final Chance chance;
    private final int node;
    private final int latencyMicros;
    private final Map<String, Inode> names = new LinkedHashMap<>();
    private final List<NameChange> unsyncedNames = new ArrayList<>();
    private final List<Throwable> refusals = new ArrayList<>();
    private Map<String, Inode> durableNames = new LinkedHashMap<>();

    private int slowBy = 1;
    private long delayNanos;
    private long hangsUntil;
    private long reportsNotBefore;
    private int failSyncIn = -1;
    private int failWriteIn = -1;
    private boolean full;
    private boolean fullUnannounced;
    private boolean copiesOnWrite;
    /// Bytes of files that were deleted since the disk is full.
    private long freed;
    private boolean failed;
    private boolean isParallel;
    private int operationsLeft = Integer.MAX_VALUE;

    private sealed interface NameChange {
        record Created(String name, Inode inode) implements NameChange {}

        record Renamed(String from, String to, Inode inode) implements NameChange {}

        record Deleted(String name, Inode inode) implements NameChange {}
    }

    /// @param through the open file that has written it
    private record Written(int at, byte[] bytes, OpenFile through) {}

    private static final class Inode {
        byte[] live = new byte[0];
        byte[] durable = new byte[0];
        final List<Written> unsynced = new ArrayList<>();
    }

    /// The process died during a disk operation.
    static final class Stopped extends Error {
        private static final long serialVersionUID = 1L;

        Stopped() {
            super("the process has died", null, false, false);
        }
    }

    /// @param latencyMicros approximate duration of an operation
    public SimulatedDisk(World world, Chance chance, int node, int latencyMicros) {
        this.world = world;
        this.chance = chance;
        this.node = node;
        this.latencyMicros = latencyMicros;
    }

    /// Lets the log overlap its writes.
    public void serveInParallel() {
        isParallel = true;
    }

    // Faults.

    long latency() {
        long micros = chance.between(latencyMicros / 4 + 1, latencyMicros * 2);
        return micros * World.MICRO * slowBy + delayNanos;
    }

    public void slowDown(int factor) {
        slowBy = factor;
    }

    /// Adds this time to each operation.
    public void delay(long nanos) {
        delayNanos = nanos;
    }

    public void hangUntil(long time) {
        hangsUntil = time;
    }

    public long hangsUntil() {
        return hangsUntil;
    }

    /// Operations finish in time, but the node learns of it only after this time.
    public void reportLate(long until) {
        reportsNotBefore = until;
    }

    boolean reportsLate() {
        return world.now() < reportsNotBefore;
    }

    /// Fails one sync after this many successful ones.
    public void failSync(int after) {
        failSyncIn = after;
    }

    public void failWrite(int after) {
        failWriteIn = after;
    }

    /// @param unannounced   whether the disk still reports free space, as with a quota
    /// @param copiesOnWrite whether even a write into an existing file needs space, and a sync may lack it
    public void fill(boolean unannounced, boolean copiesOnWrite) {
        full = true;
        fullUnannounced = unannounced;
        this.copiesOnWrite = copiesOnWrite;
        freed = 0;
    }

    /// Whether this disk threw the exception because it was full. It may have space again by now.
    public boolean threwWhileFull(Throwable thrown) {
        return refusals.contains(thrown);
    }

    private DiskFullException refuse(String message) {
        world.counts().count(FaultCounts.Kind.REFUSED_FOR_SPACE);
        var refusal = new DiskFullException(message);
        refusals.add(refusal);
        return refusal;
    }

    void makeRoom() {
        full = false;
    }

    void heal() {
        slowBy = 1;
        delayNanos = 0;
        hangsUntil = 0;
        reportsNotBefore = 0;
        failSyncIn = -1;
        failWriteIn = -1;
        full = false;
    }

    /// Whether an operation failed and may have lost bytes.
    public boolean hasFailed() {
        return failed;
    }

    void stopAfter(int operations) {
        operationsLeft = operations;
    }

    boolean hasStopped() {
        return operationsLeft < 0;
    }

    void resume() {
        operationsLeft = Integer.MAX_VALUE;
    }

    /// The next process sees all written bytes, because the cache survives.
    void processDied() {
        failed = false;
    }

    /// Unsynced data is kept, lost or torn.
    void losePower() {
        failed = false;
        boolean inOrder = chance.percent(50);
        int kept = chance.between(0, unsyncedNames.size());
        for (int i = 0; i < unsyncedNames.size(); i++) {
            if (inOrder ? i < kept : chance.percent(50))
                redo(unsyncedNames.get(i));
            else
                world.counts().count(FaultCounts.Kind.LOST_NAMES);
        }
        unsyncedNames.clear();
        names.clear();
        names.putAll(durableNames);
        int mood = chance.below(4);
        for (var inode : names.values()) {
            for (var written : inode.unsynced)
                keepRandomly(inode, written, mood);
            inode.unsynced.clear();
            inode.live = inode.durable.clone();
        }
    }

    /// Replaces the disk by an empty one.
    void wipe() {
        failed = false;
        names.clear();
        durableNames.clear();
        unsyncedNames.clear();
    }

    /// The current content, for [#restore].
    public Map<String, byte[]> copy() {
        var copy = new LinkedHashMap<String, byte[]>();
        names.forEach((name, inode) -> copy.put(name, inode.live.clone()));
        return copy;
    }

    /// Replaces the content by an earlier copy.
    public void restore(Map<String, byte[]> copy) {
        wipe();
        copy.forEach((name, bytes) -> {
            var inode = new Inode();
            inode.live = bytes.clone();
            inode.durable = bytes.clone();
            names.put(name, inode);
        });
        durableNames = new LinkedHashMap<>(names);
    }

    private void redo(NameChange change) {
        switch (change) {
            case NameChange.Created(var name, var inode) -> durableNames.put(name, inode);
            case NameChange.Renamed(var from, var to, var inode) -> {
                durableNames.remove(from, inode);
                durableNames.put(to, inode);
            }
            case NameChange.Deleted(var name, var inode) -> durableNames.remove(name, inode);
        }
    }

    /// @param mood 0: all sectors are lost, 1: all are kept, otherwise each is decided separately
    private void keepRandomly(Inode inode, Written written, int mood) {
        int end = written.at() + written.bytes().length;
        int from = written.at();
        while (from < end) {
            int to = Math.min(end, (from / SECTOR + 1) * SECTOR);
            int fate = mood == 0 ? 0 : mood == 1 ? 1 : chance.below(5);
            if (fate == 0 || fate == 3) {
                world.counts().count(FaultCounts.Kind.LOST_WRITES);
            } else if (fate == 2) {
                int torn = chance.between(from, to);
                world.counts().count(FaultCounts.Kind.TORN_WRITES);
                keep(inode, written, from, torn);
            } else {
                world.counts().count(FaultCounts.Kind.KEPT_WRITES);
                keep(inode, written, from, to);
            }
            from = to;
        }
    }

    private static void keep(Inode inode, Written written, int from, int to) {
        if (to > inode.durable.length) inode.durable = Arrays.copyOf(inode.durable, to);
        System.arraycopy(written.bytes(), from - written.at(), inode.durable, from, to - from);
    }

    private void operation(String what) {
        if (--operationsLeft < 0) throw new Stopped();
        world.note(node, what, null, 0);
    }

    // The directory.

    @Override
    public List<String> names() {
        return names.keySet().stream().sorted().toList();
    }

    @Override
    public DiskFile open(String name) {
        var inode = names.get(name);
        if (inode == null) {
            operation("disk create");
            inode = new Inode();
            names.put(name, inode);
            unsyncedNames.add(new NameChange.Created(name, inode));
        }
        return new OpenFile(inode, false);
    }

    @Override
    public @Nullable Lane openLane(String name) {
        var inode = names.get(name);
        return inode == null ? null : new OpenFile(inode, true);
    }

    @Override
    public boolean gainsFromLanes(String scratch) {
        return isParallel;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        operation("disk rename");
        var inode = names.remove(from);
        if (inode == null) throw new IOException("no file " + from);
        names.put(to, inode);
        unsyncedNames.add(new NameChange.Renamed(from, to, inode));
    }

    @Override
    public void delete(String name) throws IOException {
        operation("disk delete");
        var inode = names.remove(name);
        if (inode == null) throw new IOException("no file " + name);
        freed += inode.live.length;
        unsyncedNames.add(new NameChange.Deleted(name, inode));
    }

    @Override
    public void syncNames() throws IOException {
        operation("disk sync names");
        failSyncNow();
        durableNames = new LinkedHashMap<>(names);
        unsyncedNames.clear();
    }

    @Override
    public long usableBytes() {
        return full && !fullUnannounced ? freed : 1L << 30;
    }

    private void failSyncNow() throws IOException {
        if (failSyncIn >= 0 && failSyncIn-- == 0) {
            failed = true;
            world.counts().count(FaultCounts.Kind.FAILED_SYNCS);
            throw new IOException("simulated: sync failed");
        }
    }

    private final class OpenFile implements DiskFile, Lane {
        private final Inode inode;
        /// The sync of a lane covers only its own writes, so a power failure can leave holes.
        private final boolean isLane;

        OpenFile(Inode inode, boolean isLane) {
            this.inode = inode;
            this.isLane = isLane;
        }

        @Override
        public long size() {
            return inode.live.length;
        }

        @Override
        public int read(ByteBuffer into, long at) {
            int from = Math.toIntExact(Math.min(at, inode.live.length));
            int count = Math.min(into.remaining(), inode.live.length - from);
            into.put(inode.live, from, count);
            return count;
        }

        @Override
        public void write(ByteBuffer[] from, long at) throws IOException {
            operation("disk write");
            byte[] bytes = gather(from);
            if (failWriteIn >= 0 && failWriteIn-- == 0) {
                failed = true;
                world.counts().count(FaultCounts.Kind.FAILED_WRITES);
                put(Arrays.copyOf(bytes, chance.between(0, bytes.length)), at);
                throw new IOException("simulated: write failed");
            }
            long grows = copiesOnWrite && full
                    ? bytes.length
                    : Math.max(0, at + bytes.length - inode.live.length);
            if (full && grows > freed) {
                put(Arrays.copyOf(bytes, chance.between(0, bytes.length)), at);
                throw refuse("simulated: no space left");
            }
            freed -= Math.min(freed, grows);
            put(bytes, at);
        }

        private static byte[] gather(ByteBuffer[] from) {
            int total = 0;
            for (var buffer : from)
                total += buffer.remaining();
            byte[] bytes = new byte[total];
            int filled = 0;
            for (var buffer : from) {
                int count = buffer.remaining();
                buffer.get(bytes, filled, count);
                filled += count;
            }
            return bytes;
        }

        private void put(byte[] bytes, long at) {
            int end = Math.toIntExact(at + bytes.length);
            if (end > inode.live.length) inode.live = Arrays.copyOf(inode.live, end);
            System.arraycopy(bytes, 0, inode.live, (int) at, bytes.length);
            inode.unsynced.add(new Written((int) at, bytes, this));
        }

        @Override
        public void sync() throws IOException {
            operation("disk sync");
            try {
                failSyncNow();
            } catch (IOException failure) {
                forgetUnsynced();
                throw failure;
            }
            if (full && copiesOnWrite && !inode.unsynced.isEmpty() && chance.percent(20)) {
                forgetUnsynced();
                throw refuse("simulated: no space left to sync");
            }
            for (var written : takeUnsynced())
                keep(inode, written, written.at(), written.at() + written.bytes().length);
        }

        private List<Written> takeUnsynced() {
            Predicate<Written> isCovered = written -> !isLane || written.through.equals(this);
            var taken = inode.unsynced.stream().filter(isCovered).toList();
            inode.unsynced.removeIf(isCovered);
            return taken;
        }

        /// As Linux does after a failed sync: the cache keeps the bytes, of which only some are on the disk, and no
        /// later sync writes the others.
        private void forgetUnsynced() {
            int mood = chance.below(4);
            for (var written : takeUnsynced())
                keepRandomly(inode, written, mood);
        }

        @Override
        public void close() {}
    }

    /// For tests: the current content of a file.
    byte @Nullable [] content(String name) {
        var inode = names.get(name);
        return inode == null ? null : inode.live.clone();
    }
}
