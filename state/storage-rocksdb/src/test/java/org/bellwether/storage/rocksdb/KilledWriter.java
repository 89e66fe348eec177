package org.bellwether.storage.rocksdb;

import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.bellwether.api.Bytes;
import org.bellwether.storage.Restore;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TestCommits;

/// Commits, flushes and restores until it is killed, and prints which index is durable.
final class KilledWriter {
    private record Snapshot(Restore restore, long index) {}

    private KilledWriter() {}

    static RocksConfig small() {
        return new RocksConfig(1 << 20, 1 << 20, 64 * 1024, 2, 64, true, true,
                RocksConfig.DEFAULT.slowReadThreshold());
    }

    static void main(String[] arguments) throws Exception {
        var random = new SplittableRandom();
        var storage = RocksStorage.open(Path.of(arguments[0]), small());
        var replay = new BatchReplay(400).through(storage.appliedIndex());
        if (!replay.model.equals(BatchReplay.contents(storage))) {
            throw new StorageException("found another state than the replay's");
        }
        say("found", storage);
        // Bounded: on a busy machine, commits would run far ahead of the flushes.
        var background = new LinkedBlockingQueue<Runnable>(8);
        Thread.ofPlatform().daemon().start(() -> {
            while (true) {
                try {
                    background.take().run();
                } catch (InterruptedException ended) {
                    return;
                }
            }
        });
        var restored = new LinkedBlockingQueue<Snapshot>();
        while (true) {
            if (random.nextInt(400) == 0) {
                var now = storage.view();
                background.put(() -> {
                    say("durable", storage.flush(now), storage);
                    now.close();
                });
            }
            if (random.nextInt(4_000) == 0) {
                // The snapshot is ahead of this state now, but commits may overtake it.
                var ahead = replay.copy().through(replay.applied() + 1_000);
                background.put(() -> {
                    var restore = storage.restore();
                    ahead.model.forEach(restore::put);
                    restore.finish(TestCommits.of(ahead.applied(), ahead.revision(), ahead.model),
                            Bytes.EMPTY);
                    if (random.split().nextInt(3) == 0)
                        restore.close();
                    else
                        restored.add(new Snapshot(restore, ahead.applied()));
                });
            }
            var arrived = restored.poll();
            if (arrived != null) {
                if (arrived.index() < storage.appliedIndex()) {
                    // An earlier state lowers the durable index. The test must hear of that after all earlier
                    // promises, and before a flush can bring that state to the disk.
                    var idle = new CountDownLatch(1);
                    background.put(idle::countDown);
                    idle.await();
                    say("durable", Math.min(storage.durableIndex(), arrived.index()), storage);
                }
                storage.install(arrived.restore());
                replay.through(storage.appliedIndex());
                if (storage.appliedIndex() < replay.applied()) {
                    replay = new BatchReplay(400).through(storage.appliedIndex());
                }
            }
            if (!storage.isCongested()) replay.commitNext(storage);
        }
    }

    private static void say(String what, Storage storage) {
        say(what, storage.durableIndex(), storage);
    }

    private static void say(String what, long durable, Storage storage) {
        System.out.println(what + " " + durable + " of " + storage.appliedIndex());
    }
}
