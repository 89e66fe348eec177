package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.storage.RowStorage.Change;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables in memory refuse writes before the heap is full.
class HeapShareTest {
    private static final long HEAP = 40 << 20;
    private static final int VALUE_BYTES = 100_000;

    private long applied;

    private void put(Storage storage, int key, int valueBytes) {
        var value = new Versioned(Bytes.wrap(new byte[valueBytes]), new Revision(1),
                new Revision(1), 1);
        commit(storage, Bytes.utf8("key" + key), value);
    }

    private void commit(Storage storage, Bytes key, Versioned value) {
        TestCommits.commit(storage, List.of(TestCommits.change(key, value)), ++applied,
                new Revision(applied));
    }

    private int fill(Storage storage, int valueBytes) {
        int keys = 0;
        while (storage.hasRoom())
            put(storage, keys++, valueBytes);
        return keys;
    }

    @Test
    void writesAreRefusedAtHalfOfTheHeap_andDeletesFreeMemory() {
        for (int valueBytes : new int[]{10, 1_000, VALUE_BYTES, 1_000_000}) {
            var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
            int keys = fill(storage, valueBytes);
            long bytes = (long) keys * valueBytes;
            assertTrue(bytes <= HEAP / 2 + valueBytes, () -> bytes + " bytes of values");
            assertFalse(storage.isCongested(), "what is under way is still taken");
            for (int i = 0; i < keys / 2; i++)
                delete(storage, i);
            assertTrue(storage.hasRoom());
        }
    }

    @Test
    void theOldRowsOfAnOpenViewAreNotSpare() {
        var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
        int keys = fill(storage, VALUE_BYTES);
        var view = storage.view();
        for (int i = 0; i < keys; i++)
            delete(storage, i);
        assertTrue(storage.transientBytes() >= (long) keys * VALUE_BYTES);

        view.close();

        assertEquals(0, storage.transientBytes());
    }

    @Test
    void valuesThatAreYoungerThanAViewAreFreedAtOnce() {
        var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
        put(storage, 0, VALUE_BYTES);
        try (var _ = storage.view()) {
            for (int i = 0; i < 300; i++)
                put(storage, 0, VALUE_BYTES);

            long held = storage.transientBytes();
            assertTrue(held >= VALUE_BYTES && held < 10 * VALUE_BYTES, held + " bytes");
        }
    }

    @Test
    void aClosedViewFreesItsRowsBeforeTheNextCommit() {
        var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
        put(storage, 0, VALUE_BYTES);
        var value = new WeakReference<>(
                Objects.requireNonNull(storage.get(Bytes.utf8("key0"))).value());
        var view = storage.view();
        delete(storage, 0);
        System.gc();
        assertFalse(value.refersTo(null), "the open view has the value");

        view.close();
        System.gc();

        assertTrue(value.refersTo(null));
        assertEquals(1, storage.viewsKept());
    }

    private void delete(Storage storage, int key) {
        var name = Bytes.utf8("key" + key);
        TestCommits.commit(storage, List.of(new Change(name, storage.get(name), null)), ++applied,
                new Revision(applied));
    }

    @Test
    void commitFailsBeforeTheHeapIsFull() {
        var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
        int keys = fill(storage, VALUE_BYTES);
        assertThrows(StorageFullException.class, () -> {
            for (int i = 0; i < HEAP / VALUE_BYTES; i++)
                put(storage, keys + i, VALUE_BYTES);
        });
        assertTrue(storage.isCongested() && storage.isFull());
        delete(storage, 0);
    }

    /// Deleting a collection writes a small row that lists its blocks.
    @Test
    void overfilledTablesTakeCommitsThatShrinkThem() {
        var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
        for (int i = 0; storage.roomBytes() > -HEAP / 20; i++)
            put(storage, i, VALUE_BYTES);
        assertTrue(storage.isFull());
        assertFalse(storage.isCongested(), "a delete must not wait");
        put(storage, 0, 100);
        assertEquals(100, Objects.requireNonNull(storage.get(Bytes.utf8("key0"))).value().length());
    }

    /// The real limit is 32 GiB, in chunks of 16 KiB; here it is 2 MiB.
    @Test
    void writesAreRefusedBeforeTheRowCapacityIsUsedUp() {
        var storage = new MemoryStorage(null, HeapShare.UNLIMITED, 128);
        int keys = fill(storage, 100);
        assertFalse(storage.isCongested());
        assertThrows(StorageFullException.class, () -> {
            for (int i = 0; i < keys; i++)
                put(storage, keys + i, 100);
        });
        delete(storage, 0);
    }

    /// An open view keeps replaced tables in memory.
    @Test
    void memoryOfOpenViewsCounts() {
        var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
        int keys = fill(storage, VALUE_BYTES) - 2;
        var view = storage.view();
        assertThrows(StorageBehindException.class, () -> {
            for (int i = 0; i < keys; i++)
                put(storage, i, VALUE_BYTES);
        });
        assertTrue(storage.isCongested() && !storage.isFull());
        view.close();
        assertFalse(storage.isCongested());
    }

    @Test
    void restoreThatDoesNotFitIsRefused() {
        var storage = new MemoryStorage(null, HeapShare.of(HEAP), MemoryRecords.CHUNKS_MAX);
        int keys = fill(storage, VALUE_BYTES);
        try (var restore = storage.restore()) {
            var value = new Versioned(Bytes.wrap(new byte[VALUE_BYTES]), new Revision(1),
                    new Revision(1), 1);
            assertThrows(StorageFullException.class, () -> {
                for (int i = 0; i < keys; i++)
                    restore.put(Bytes.utf8("key%09d".formatted(i)), value);
            });
        }
        assertFalse(storage.isCongested());
    }

    @Test
    void savedTablesThatExceedTheHeapAreRefused(@TempDir Path directory) throws Exception {
        try (var disk = new DirectoryDisk(directory)) {
            var storage = new MemoryStorage(disk, HEAP);
            fill(storage, VALUE_BYTES);
            try (var now = storage.view()) {
                storage.flush(now);
            }
            assertEquals(storage.metadata(), new MemoryStorage(disk, HEAP).metadata());
            var refused = assertThrows(StorageException.class,
                    () -> new MemoryStorage(disk, HEAP / 2));
            assertTrue(String.valueOf(refused.getMessage()).contains("JDK_JAVA_OPTIONS=-Xmx"),
                    refused::toString);
        }
    }
}
