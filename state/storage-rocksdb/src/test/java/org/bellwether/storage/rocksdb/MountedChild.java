package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.StorageFullException;
import org.bellwether.storage.TestCommits;
import org.bellwether.testing.Await;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Env;
import org.rocksdb.Priority;
import org.rocksdb.RocksDBException;

/// The child process that uses the special file systems of [MountTest].
final class MountedChild {
    private static final int BALLAST_BYTES = 12 << 20;
    private static final int REWRITTEN_ROWS = 60;
    private static final int REWRITTEN_ROW_BYTES = 50_000;

    private MountedChild() {}

    static void main(String[] arguments) throws Exception {
        var mount = Path.of(arguments[1]);
        try {
            switch (arguments[0]) {
                case "full" -> fillTheDisk(mount, false);
                case "full-after-restore" -> fillTheDisk(mount, true);
                case "open-full" -> openOnFullDisk(mount);
                case "rewrite" -> rewriteRows(mount);
                case "drain" -> drain(mount, 1, false);
                case "drain-scattered" -> drain(mount, 7_919, false);
                case "drain-after-failed-merge" -> drain(mount, 7_919, true);
                case "late-merges" -> fillWhileMergesWait(mount);
                case "open" -> RocksStorage.open(mount.resolve("tables"), KilledWriter.small())
                        .close();
                default -> throw new IllegalArgumentException(arguments[0]);
            }
            System.out.println("good");
        } catch (Throwable failed) {
            System.out.println("failed: " + failed);
            failed.printStackTrace(System.out);
        }
        System.exit(0);
    }

    /// Writes until the disk is full. Then reads must still work, and everything else when there is space again.
    private static void fillTheDisk(Path mount, boolean restored) throws Exception {
        var directory = mount.resolve("tables");
        var ballast = mount.resolve("ballast");
        Files.write(ballast, new byte[BALLAST_BYTES]);
        var replay = new BatchReplay(4_000);
        try (var storage = RocksStorage.open(directory, KilledWriter.small())) {
            replay.commitNext(storage);
            BatchReplay.flush(storage);
            if (restored) replaceByCopy(storage);
            fillUp(mount);
            boolean full = false;
            while (!full) {
                try {
                    for (int i = 0; i < 20; i++)
                        replay.commitNext(storage);
                    BatchReplay.flush(storage);
                } catch (StorageFullException told) {
                    full = true;
                    // A refused commit has changed nothing.
                    replay = new BatchReplay(4_000).through(storage.appliedIndex());
                }
            }
            check(!storage.hasRoom(), "a full disk has no room");
            for (int i = 0; i < 100; i++)
                replay.commitNext(storage);
            check(replay.model.equals(BatchReplay.contents(storage)), "reads go on");
            check(storage.durableIndex() <= storage.appliedIndex(), "durable");
            Files.delete(mount.resolve("more"));
            Files.delete(ballast);
            Await.eagerly("room", storage::hasRoom);
            for (int i = 0; i < 100; i++)
                replay.commitNext(storage);
            check(BatchReplay.flush(storage) == replay.applied(), "flushed again");
        }
        try (var storage = RocksStorage.open(directory, KilledWriter.small())) {
            check(storage.appliedIndex() == replay.applied(), "all is there");
            check(replay.model.equals(BatchReplay.contents(storage)), "and right");
        }
    }

    private static void openOnFullDisk(Path mount) throws Exception {
        var directory = mount.resolve("tables");
        var replay = new BatchReplay(4_000);
        try (var storage = RocksStorage.open(directory, KilledWriter.small())) {
            for (int i = 0; i < 100; i++)
                replay.commitNext(storage);
            BatchReplay.flush(storage);
        }
        fillUp(mount);
        try (var storage = RocksStorage.open(directory, KilledWriter.small())) {
            check(replay.model.equals(BatchReplay.contents(storage)), "reads work");
        }
    }

    /// Writes the same 3 MiB again and again, with space for four copies.
    private static void rewriteRows(Path mount) throws Exception {
        var small = KilledWriter.small();
        var config = new RocksConfig(small.rowBytes(), small.cacheBytes(), 1 << 20, 2, 64, true,
                true, small.slowReadThreshold());
        try (var storage = RocksStorage.open(mount.resolve("tables"), config)) {
            Files.write(mount.resolve("ballast"),
                    new byte[(int) mount.toFile().getUsableSpace() - (14 << 20)]);
            var random = new Random(1);
            for (int i = 1; i <= 20 * REWRITTEN_ROWS; i++) {
                var bytes = new byte[REWRITTEN_ROW_BYTES];
                random.nextBytes(bytes);
                var key = Bytes.utf8("key-" + i % REWRITTEN_ROWS);
                var now = new Revision(i);
                Await.eagerly("room", () -> {
                    storage.reclaimSpace();
                    return storage.hasRoom() && !storage.isCongested();
                });
                TestCommits.commit(storage, List.of(TestCommits.change(key,
                        new Versioned(Bytes.wrap(bytes), now, now, i))), i, now);
                if (i % REWRITTEN_ROWS == 0) Await.eagerly("a flush", () -> isFlushed(storage));
            }
        }
    }

    /// Fills the disk with jobs, and deletes nine tenths of them.
    ///
    /// @param stride     between two jobs that are deleted after each other; a prime, or 1
    /// @param failsMerge whether another program takes nearly all free space for a while
    private static void drain(Path mount, int stride, boolean failsMerge) throws Exception {
        try (var storage = RocksStorage.open(mount.resolve("tables"), StoredJobs.CONFIG)) {
            var jobs = new StoredJobs(storage);
            long free = mount.toFile().getUsableSpace();
            int count = 0;
            for (; storage.hasRoom(); count++)
                jobs.add(count);
            check(count > 0.7 * free / StoredJobs.JOB_BYTES, "only " + count + " jobs fit");
            if (failsMerge) failMerge(storage, mount);
            for (int i = 0; i < count * 9 / 10; i++)
                jobs.delete(i * stride % count);
            jobs.await("room", storage::hasRoom);
            jobs.awaitFilesOf(count / 10);
        }
    }

    /// The thread of the merges gets no time until the storage takes no more jobs.
    private static void fillWhileMergesWait(Path mount) throws Exception {
        try (var storage = RocksStorage.open(mount.resolve("tables"), StoredJobs.CONFIG)) {
            Files.write(mount.resolve("ballast"),
                    new byte[(int) mount.toFile().getUsableSpace() - (32 << 20)]);
            var jobs = new StoredJobs(storage);
            Env.getDefault().setBackgroundThreads(0, Priority.LOW);
            for (int i = 0; storage.hasRoom(); i++)
                jobs.add(i);
            Env.getDefault().setBackgroundThreads(1, Priority.LOW);
            jobs.await("room", storage::hasRoom);
        }
    }

    /// Leaves as much free as RocksDB needs to resume.
    private static void failMerge(RocksStorage storage, Path mount) throws Exception {
        BatchReplay.flush(storage);
        // A merge that was running may return space after the disk was filled.
        int attempts = 0;
        do {
            check(attempts++ < 10, "the merge has found space");
            fillUp(mount);
        } while (mergesAll(storage));
        try (var more = FileChannel.open(mount.resolve("more"), StandardOpenOption.WRITE)) {
            more.truncate(Math.max(0, more.size() - 3 * StoredJobs.CONFIG.memtableBytes()));
        }
    }

    private static boolean mergesAll(RocksStorage storage) {
        try (var all = new CompactRangeOptions().setBottommostLevelCompaction(
                CompactRangeOptions.BottommostLevelCompaction.kForce)) {
            storage.database().db().compactRange(null, null, null, all);
            return true;
        } catch (RocksDBException noSpace) {
            return false;
        }
    }

    /// @return false if there is no space until files are merged
    private static boolean isFlushed(RocksStorage storage) {
        try {
            BatchReplay.flush(storage);
            return true;
        } catch (StorageFullException later) {
            return false;
        }
    }

    /// As after a snapshot from another node: the first database is deleted.
    private static void replaceByCopy(RocksStorage storage) {
        var restore = storage.restore();
        BatchReplay.contents(storage).forEach(restore::put);
        restore.finish(storage.metadata(), Bytes.EMPTY);
        storage.install(restore);
        BatchReplay.flush(storage);
    }

    private static void fillUp(Path mount) throws Exception {
        try (var file = Files.newOutputStream(mount.resolve("more"), StandardOpenOption.CREATE,
                StandardOpenOption.APPEND)) {
            var block = new byte[4_096];
            while (true)
                file.write(block);
        } catch (IOException noSpace) {
            check(String.valueOf(noSpace.getMessage()).contains("No space"), noSpace.toString());
        }
    }

    private static void check(boolean holds, String what) {
        if (!holds) throw new AssertionError(what);
    }
}
