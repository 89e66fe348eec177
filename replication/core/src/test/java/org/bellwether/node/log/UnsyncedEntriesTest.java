package org.bellwether.node.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnsyncedEntriesTest {
    /// A new leader replaces entries 2 to 5, which the stalled disk still has.
    @Test
    void entryThatReplacesASyncedOneWaitsForItsOwnSync(@TempDir Path directory) throws IOException {
        try (var disk = new DirectoryDisk(directory); var tables = new MemoryStorage(disk)) {
            var unsynced = new UnsyncedEntries(tables);
            unsynced.logSynced(5);
            unsynced.logSynced(1);
            unsynced.applying(2);
            tables.commit(List.of(), CommitMetadata.NONE.withAppliedIndex(2));
            var released = new AtomicBoolean();
            unsynced.awaitSynced(() -> released.set(true));
            try (var view = tables.view()) {
                assertFalse(tables.canFlush(view));
                assertFalse(released.get());

                unsynced.logSynced(2);
                unsynced.releaseWaiters();
                assertTrue(tables.canFlush(view));
                assertTrue(released.get());
            }
        }
    }
}
