package org.bellwether.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.bellwether.api.Revision;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TestCommits;
import org.junit.jupiter.api.Test;

/// The log is compacted as far as the tables are durable, so they must not claim too much.
class TablesCrashTest {
    private static final int SEEDS = 20;

    private static void save(MemoryStorage tables, long index) {
        TestCommits.commit(tables, List.of(), index, Revision.NONE);
        try (var view = tables.view()) {
            tables.flush(view);
        }
    }

    @Test
    void tablesThatANewProcessFindsSurviveAPowerFailure() {
        for (int seed = 0; seed < SEEDS; seed++) {
            boolean isSaved = false;
            for (int operations = 1; !isSaved; operations++) {
                var disk = new CrashDisk(seed);
                var tables = new MemoryStorage(disk);
                save(tables, 1);
                disk.crashAt = disk.operations + operations;
                try {
                    save(tables, 2);
                    isSaved = true;
                } catch (StorageException ended) {
                    disk.kill();
                }
                disk.crashAt = Integer.MAX_VALUE;
                long found = new MemoryStorage(disk).durableIndex();
                disk.crash();
                assertEquals(found, new MemoryStorage(disk).durableIndex(),
                        "seed " + seed + ", killed at operation " + operations);
            }
        }
    }
}
