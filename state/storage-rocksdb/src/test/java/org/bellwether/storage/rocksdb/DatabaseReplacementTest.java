package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.StorageFullException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

@Timeout(60)
class DatabaseReplacementTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temp;

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void replacementHasAllRows(int flushedEntries) {
        var replay = new BatchReplay(1_000);
        try (var storage = RocksStorage.open(temp, KilledWriter.small());
                var thread = new BacklogThread();
                var replacement = new DatabaseReplacement(storage, thread)) {
            while (replay.applied() < flushedEntries)
                replay.commitNext(storage);
            if (flushedEntries > 0) BatchReplay.flush(storage);
            for (int i = 0; i < 100; i++)
                replay.commitNext(storage);
            var old = storage.database();
            old.freeze();
            old.drain();
            // Not in RocksDB yet.
            replay.commitNext(storage);
            var next = replacement.poll(old);
            while (next == null) {
                Thread.onSpinWait();
                next = replacement.poll(old);
            }
            next.continueFor(old);
            assertEquals(replay.model, contents(next));
            assertEquals(storage.metadata(), next.metadata());
            next.drain();
            assertEquals(replay.model, contents(next));
            next.references.release();
        }
    }

    private static Map<Bytes, Versioned> contents(Database database) {
        var contents = new TreeMap<Bytes, Versioned>();
        try (var view = new RocksView(database)) {
            view.scan(Bytes.EMPTY, (key, value) -> {
                contents.put(key, value);
                return true;
            });
        }
        return contents;
    }

    @Test
    void usedUpQuotaCountsAsAFullDisk() {
        var quota = failure(Status.SubCode.None, "While appending to file: x: Disk quota exceeded");
        assertInstanceOf(StorageFullException.class, RocksFailures.translate("test", quota));
        assertTrue(RocksFailures.isQuotaExceeded(quota));
        var full = failure(Status.SubCode.NoSpace, "No space left on device");
        assertInstanceOf(StorageFullException.class, RocksFailures.translate("test", full));
        assertFalse(RocksFailures.isQuotaExceeded(full), "RocksDB resumes by itself");
        var broken = failure(Status.SubCode.None, "While appending to file: x: Input/output error");
        assertEquals(StorageException.class, RocksFailures.translate("test", broken).getClass());
    }

    private static RocksDBException failure(Status.SubCode code, String text) {
        return new RocksDBException(text, new Status(Status.Code.IOError, code, text));
    }
}
