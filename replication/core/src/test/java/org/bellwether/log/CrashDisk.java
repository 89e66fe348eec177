package org.bellwether.log;

import static org.bellwether.disk.Disk.BLOCK_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.Lane;
import org.jspecify.annotations.Nullable;

/// A disk in memory that separates what programs see from what survives a power failure. At a
/// crash, each 512-byte sector of an unsynced write survives or not, at random. Of the unsynced
/// changes of names, the first few survive, and any of the deletions among the others.
final class CrashDisk implements Disk {
    /// The simulated power failure.
    static final class Crash extends IOException {
        private static final long serialVersionUID = 1L;

        Crash() {
            super("crash");
        }
    }

    private static final int SECTOR = 512;

    private final Random random;
    private Map<String, Content> live = new HashMap<>();
    private Map<String, Content> durable = new HashMap<>();
    private final List<NameChange> unsyncedNames = new ArrayList<>();
    private int generation;
    /// Writes a random part of the write that the power failure interrupted.
    private @Nullable Runnable dying;

    /// Files with writes that were not whole blocks.
    final List<String> writtenInParts = new ArrayList<>();
    int operations;
    int crashAt = Integer.MAX_VALUE;
    boolean failSync;
    /// Number of syncs that fail for lack of space.
    int syncsWithoutSpace;
    /// Whether every write needs free space, even one into an existing file.
    boolean copiesOnWrite;
    long capacity = Long.MAX_VALUE;
    boolean isParallel;

    private record NameChange(boolean isDeletion, Runnable redo) {}

    CrashDisk(long seed) {
        this.random = new Random(seed);
    }

    /// Power failure: open files are dead, and unsynced changes survive at random.
    void crash() {
        if (dying != null) dying.run();
        int survivingNames = random.nextInt(unsyncedNames.size() + 1);
        for (int i = 0; i < unsyncedNames.size(); i++) {
            var change = unsyncedNames.get(i);
            if (i < survivingNames || (change.isDeletion && random.nextBoolean()))
                change.redo.run();
        }
        unsyncedNames.clear();
        durable.values().stream().distinct().forEach(content -> content.crash(random));
        live = new HashMap<>(durable);
        kill();
    }

    /// The process dies and the machine continues: everything written can still be read, and is
    /// still not durable.
    void kill() {
        dying = null;
        operations = 0;
        crashAt = Integer.MAX_VALUE;
        generation++;
    }

    /// The bytes of a file, to be corrupt by a test.
    byte[] bytes(String name) {
        return Objects.requireNonNull(live.get(name), name).live;
    }

    void put(String name, byte[] bytes) {
        var content = new Content();
        content.live = bytes.clone();
        content.durable = bytes.clone();
        live.put(name, content);
        durable.put(name, content);
    }

    void remove(String name) {
        live.remove(name);
        durable.remove(name);
    }

    CrashDisk copy() {
        return copy(1);
    }

    CrashDisk copy(long seed) {
        var copy = new CrashDisk(seed);
        live.forEach((name, content) -> copy.put(name, content.live));
        return copy;
    }

    /// Every byte of every file, to see that nothing was changed.
    Map<String, List<Byte>> picture() {
        var picture = new HashMap<String, List<Byte>>();
        live.forEach((name, content) -> {
            var bytes = new ArrayList<Byte>();
            for (byte b : content.live) {
                bytes.add(b);
            }
            picture.put(name, bytes);
        });
        return picture;
    }

    @Override
    public List<String> names() {
        return live.keySet().stream().sorted().toList();
    }

    @Override
    public DiskFile open(String name) throws IOException {
        var content = live.get(name);
        if (content == null) {
            operation();
            var created = new Content();
            content = created;
            live.put(name, created);
            unsyncedNames.add(new NameChange(false, () -> durable.put(name, created)));
        }
        return new File(name, content);
    }

    @Override
    public Lane openLane(String name) {
        return new File(name, Objects.requireNonNull(live.get(name)));
    }

    @Override
    public boolean gainsFromLanes(String scratch) {
        return isParallel;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        operation();
        var content = live.remove(from);
        if (content == null) throw new IOException("no file " + from);
        live.put(to, content);
        unsyncedNames.add(new NameChange(false, () -> {
            durable.remove(from, content);
            durable.put(to, content);
        }));
    }

    @Override
    public void delete(String name) throws IOException {
        operation();
        var content = live.remove(name);
        if (content == null) throw new IOException("no file " + name);
        unsyncedNames.add(new NameChange(true, () -> durable.remove(name, content)));
    }

    @Override
    public void syncNames() throws IOException {
        operation();
        durable = new HashMap<>(live);
        unsyncedNames.clear();
    }

    @Override
    public long usableBytes() {
        return capacity - live.values().stream().mapToLong(content -> content.live.length).sum();
    }

    private void operation() throws IOException {
        if (operations++ >= crashAt) throw new Crash();
    }

    private record Write(int at, byte[] bytes) {}

    private static final class Content {
        byte[] live = new byte[0];
        byte[] durable = new byte[0];
        final List<Write> unsynced = new ArrayList<>();

        void sync() {
            for (var write : unsynced)
                durable = put(durable, write.at, write.bytes, 0, write.bytes.length);
            unsynced.clear();
        }

        void crash(Random random) {
            for (var write : unsynced) {
                for (int from = 0; from < write.bytes.length;) {
                    int sectorEnd = (write.at + from) / SECTOR * SECTOR + SECTOR - write.at;
                    int to = Math.min(write.bytes.length, sectorEnd);
                    if (random.nextBoolean())
                        durable = put(durable, write.at + from, write.bytes, from, to);
                    from = to;
                }
            }
            unsynced.clear();
            live = durable.clone();
        }

        static byte[] put(byte[] into, int at, byte[] bytes, int from, int to) {
            byte[] result = at + to - from > into.length
                    ? Arrays.copyOf(into, at + to - from)
                    : into;
            System.arraycopy(bytes, from, result, at, to - from);
            return result;
        }
    }

    private final class File implements DiskFile, Lane {
        private final String name;
        private final Content content;
        private final int born = generation;

        File(String name, Content content) {
            this.name = name;
            this.content = content;
        }

        @Override
        public long size() {
            return content.live.length;
        }

        @Override
        public int read(ByteBuffer into, long at) {
            int count = (int) Math.max(0, Math.min(into.remaining(), content.live.length - at));
            into.put(content.live, (int) Math.min(at, content.live.length), count);
            return count;
        }

        @Override
        public void write(ByteBuffer[] from, long at) throws IOException {
            requireAlive();
            int total = Arrays.stream(from).mapToInt(ByteBuffer::remaining).sum();
            var bytes = ByteBuffer.allocate(total);
            for (var buffer : from) {
                bytes.put(buffer);
            }
            var write = new Write((int) at, bytes.array());
            if (((at | total) & (BLOCK_BYTES - 1)) != 0) writtenInParts.add(name);
            if (operations >= crashAt) dying = () -> content.unsynced.add(write);
            operation();
            long needed = copiesOnWrite ? total : at + total - content.live.length;
            if (needed > usableBytes())
                throw new DiskFullException("full");
            content.unsynced.add(write);
            content.live = Content.put(content.live, write.at, write.bytes, 0, total);
        }

        @Override
        public void sync() throws IOException {
            requireAlive();
            operation();
            if (failSync || syncsWithoutSpace > 0) {
                // As Linux does: the cache keeps the bytes, and no later sync writes them.
                content.unsynced.clear();
                if (failSync) throw new IOException("Input/output error");
                syncsWithoutSpace--;
                throw new DiskFullException("full");
            }
            content.sync();
        }

        @Override
        public void close() {}

        private void requireAlive() {
            if (born != generation) throw new IllegalStateException("used after the crash");
        }
    }

    @FunctionalInterface
    interface Operation {
        void run() throws IOException;
    }

    /// Runs an operation that may crash, and then stops the process or the whole machine.
    ///
    /// @param seed if it is odd, only the process stops, so that unsynced writes survive
    void stopDuring(long seed, Operation operation) throws IOException {
        try {
            operation.run();
        } catch (Crash expected) {
            // The operation reached `crashAt`.
        }
        if (seed % 2 == 1) {
            kill();
        } else {
            crash();
        }
    }
}
