package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TestCommits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateCopyTest {
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes OTHER = Bytes.utf8("other");

    @TempDir
    Path directory;

    private Path tables;
    private Path copy;

    @BeforeEach
    void writeTables() throws IOException {
        tables = directory.resolve("tables");
        copy = Files.createDirectory(directory.resolve("copy"));
        try (var storage = open(tables)) {
            put(storage, KEY, 7);
            flush(storage);
        }
    }

    private static Storage open(Path directory) {
        return RocksStorage.open(directory, RocksConfig.DEFAULT.withoutCompaction());
    }

    private static void put(Storage storage, Bytes key, long applied) {
        var value = new Versioned(Bytes.wrap(new byte[100_000]), new Revision(applied),
                new Revision(applied), 1);
        TestCommits.commit(storage, List.of(TestCommits.change(key, value)), applied,
                new Revision(applied));
    }

    private static void flush(Storage storage) {
        try (var now = storage.view()) {
            storage.flush(now);
        }
    }

    private static List<Path> sortedFiles(Path directory) throws IOException {
        try (var all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(".sst")).toList();
        }
    }

    @Test
    void copySharesFilesButNotChanges() throws IOException {
        StateCopy.make(tables, copy);
        assertTrue(Files.isSameFile(sortedFiles(tables).getFirst(), sortedFiles(copy).getFirst()));
        try (var changed = open(copy)) {
            assertEquals(7, changed.appliedIndex());
            put(changed, OTHER, 8);
            flush(changed);
        }
        try (var original = open(tables)) {
            assertEquals(7, original.appliedIndex());
            assertNull(original.get(OTHER));
            assertEquals(1, original.metadata().keys());
        }
    }

    /// The applied index decreases, as when a new cluster takes over the rows.
    @Test
    void rebasedStateIsDurableAfterAFlush() {
        var origin = Bytes.utf8("origin");
        try (var storage = open(tables)) {
            put(storage, OTHER, 8);
            storage.rebase(storage.metadata().withAppliedIndex(2), origin);
            flush(storage);
            assertEquals(2, storage.durableIndex());
        }
        try (var storage = open(tables)) {
            assertEquals(2, storage.appliedIndex());
            assertEquals(origin, storage.origin());
            assertEquals(2, storage.metadata().keys());
            put(storage, KEY, 3);
        }
    }

    @Test
    void tablesWithoutAFlushAreNotCopied() throws IOException {
        var empty = directory.resolve("empty");
        open(empty).close();
        StateCopy.make(empty, copy);
        assertEquals(List.of(), sortedFiles(copy));
        try (var storage = open(copy)) {
            put(storage, OTHER, 1);
            flush(storage);
        }
        try (var states = Files.newDirectoryStream(copy, "state-*")) {
            for (var state : states)
                assertFalse(Files.exists(empty.resolve(state.getFileName())), state::toString);
        }
    }
}
