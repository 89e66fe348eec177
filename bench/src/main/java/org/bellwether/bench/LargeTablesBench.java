package org.bellwether.bench;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TableChecksum;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.bellwether.storage.rocksdb.RocksStorage;

/// Measures reads and writes of random keys in large tables on RocksDB, as a node does them: in batches, each key read
/// before it is written. The directory is filled once and used again.
public final class LargeTablesBench {
    private static final int VALUE_BYTES = 128;
    private static final int BATCH = 16;
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private final int keys;
    private final int keyBytes;
    private final long nanos;
    private final SplittableRandom random = new SplittableRandom(9);

    private LargeTablesBench(int keys, int keyBytes, long nanos) {
        this.keys = keys;
        this.keyBytes = keyBytes;
        this.nanos = nanos;
    }

    static void main(String[] args) throws IOException {
        int keys = 10_000_000;
        int keyBytes = 16;
        int seconds = 10;
        int warmup = 0;
        var dir = Path.of("data/bench/large");
        var rocks = RocksConfig.DEFAULT;
        for (int i = 0; i + 1 < args.length; i += 2) {
            switch (args[i]) {
                case "--keys" -> keys = Integer.parseInt(args[i + 1]);
                case "--key-bytes" -> keyBytes = Integer.parseInt(args[i + 1]);
                case "--seconds" -> seconds = Integer.parseInt(args[i + 1]);
                case "--warmup" -> warmup = Integer.parseInt(args[i + 1]);
                case "--dir" -> dir = Path.of(args[i + 1]);
                case "--memory-mib" -> rocks = RocksConfig
                        .of(MemoryBudget.embedded(Long.parseLong(args[i + 1]) << 20));
                case "--cache-mib" ->
                    rocks = rocks.withCacheBytes(Long.parseLong(args[i + 1]) << 20);
                case "--row-mib" -> rocks = rocks.withRowBytes(Long.parseLong(args[i + 1]) << 20);
                default -> throw new IllegalArgumentException("unknown option " + args[i]);
            }
        }
        var bench = new LargeTablesBench(keys, keyBytes, seconds * SECOND);
        var directory = dir.resolve(keys + "-" + keyBytes);
        long begun = System.nanoTime();
        boolean fill = !Files.exists(directory);
        try (var storage = RocksStorage.open(directory, rocks)) {
            if (fill) bench.fill(storage);
            System.out.printf(Locale.ROOT, "%s %d ms, %d keys%n", fill ? "filled in" : "opened in",
                    (System.nanoTime() - begun) / MILLI, storage.metadata().keys());
            if (warmup > 0) bench.run("warm-up", storage, warmup * SECOND, bench::read);
            bench.run("GET", storage, bench.nanos, bench::read);
            bench.run("SET", storage, bench.nanos, bench::write);
            bench.run("GET", storage, bench.nanos, bench::read);
            System.out.println(storage.statistics());
        }
    }

    private Bytes key(int number) {
        var text = "%012d".formatted(number);
        return Bytes.utf8("key:" + "p".repeat(Math.max(0, keyBytes - 16)) + text);
    }

    private static Bytes value(SplittableRandom random) {
        var bytes = new byte[VALUE_BYTES];
        for (int j = 0; j < VALUE_BYTES / 2; j++)
            bytes[j] = (byte) random.nextInt();
        return Bytes.wrap(bytes);
    }

    private void fill(Storage storage) {
        var sum = new TableChecksum.Sum();
        var at = new Revision(1);
        try (var restore = storage.restore()) {
            for (int i = 0; i < keys; i++) {
                var row = new Versioned(value(random), at, at, 1);
                sum.add(key(i), row);
                restore.put(key(i), row);
            }
            restore.finish(new CommitMetadata(1, at, 1, Stamp.NONE, sum.checksum()), Bytes.EMPTY);
            storage.install(restore);
        }
        // So that there are files on each level.
        for (int i = 0; i < keys / 5; i += BATCH)
            write(storage);
        try (var view = storage.view()) {
            storage.flush(view);
        }
    }

    private interface Load {
        void batch(Storage storage);
    }

    private void run(String name, Storage storage, long length, Load load) {
        var threads = ManagementFactory.getThreadMXBean();
        var os = (com.sun.management.OperatingSystemMXBean) ManagementFactory
                .getOperatingSystemMXBean();
        long own = threads.getCurrentThreadCpuTime();
        long all = os.getProcessCpuTime();
        long begun = System.nanoTime();
        long count = 0;
        long slowest = 0;
        long now = begun;
        while (now - begun < length) {
            load.batch(storage);
            count += BATCH;
            long after = System.nanoTime();
            slowest = Math.max(slowest, after - now);
            now = after;
        }
        System.out.printf(Locale.ROOT,
                "%-8s %8d/s   loop %5.1f µs   process %5.1f µs   slowest batch %.1f ms%n", name,
                count * SECOND / (now - begun),
                (threads.getCurrentThreadCpuTime() - own) / 1e3 / count,
                (os.getProcessCpuTime() - all) / 1e3 / count, slowest / 1e6);
    }

    private List<Bytes> randomKeys() {
        var batch = new ArrayList<Bytes>(BATCH);
        for (int i = 0; i < BATCH; i++)
            batch.add(key(random.nextInt(keys)));
        return batch;
    }

    private void read(Storage storage) {
        var batch = randomKeys();
        storage.prefetch(batch);
        for (var key : batch)
            if (storage.get(key) == null) throw new IllegalStateException("no " + key);
    }

    private void write(Storage storage) {
        while (storage.isCongested())
            LockSupport.parkNanos(MILLI / 10);
        var batch = randomKeys().stream().distinct().toList();
        storage.prefetch(batch);
        long index = storage.appliedIndex() + 1;
        var changes = new ArrayList<Change>(BATCH);
        var sum = new TableChecksum.Sum(storage.metadata().checksum());
        var at = new Revision(index);
        for (var key : batch) {
            var before = storage.get(key);
            if (before == null) throw new IllegalStateException("no " + key);
            var next = new Versioned(value(random), before.created(), at, before.version() + 1);
            sum.remove(key, before);
            sum.add(key, next);
            changes.add(new Change(key, before, next));
        }
        storage.commit(changes, new CommitMetadata(index, at, 1, Stamp.NONE, sum.checksum()));
    }
}
