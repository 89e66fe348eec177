package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.disk.Directories;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableChecksum;
import org.bellwether.storage.TestCommits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which content of the directory is accepted, deleted or refused.
class DirectoryTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temp;
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @BeforeEach
    void place() {
        directory = temp.resolve("deep").resolve("tables");
    }

    static List<String> states(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("state-")).sorted().toList();
        }
    }

    private RocksStorage open() {
        return RocksStorage.open(directory, KilledWriter.small());
    }

    /// Creates tables with ten durable entries.
    private void make() {
        var replay = new BatchReplay(50);
        try (var storage = open()) {
            while (replay.applied() < 10)
                replay.commitNext(storage);
            assertEquals(10, BatchReplay.flush(storage));
        }
    }

    private List<String> files() throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).map(directory::relativize).map(Path::toString)
                    .filter(name -> !name.contains("LOG")).sorted().toList();
        }
    }

    @Test
    void inspectionChangesNothingAndLocatesCorruption() throws IOException {
        make();
        // A start would delete this directory.
        Files.createDirectories(directory.resolve("state-00000000000000000099"));
        Files.writeString(directory.resolve("state-00000000000000000099").resolve("x"),
                "left over");
        var before = files();
        var good = Inspection.of(directory, KilledWriter.small());
        assertEquals(List.of(), good.findings());
        assertEquals(10, good.metadata().appliedIndex());
        assertEquals(before, files());

        var sst = directory
                .resolve(before.stream().filter(name -> name.endsWith(".sst")).findFirst()
                        .orElseThrow());
        var bytes = Files.readAllBytes(sst);
        bytes[20] ^= 1;
        Files.write(sst, bytes);
        var bad = Inspection.of(directory, KilledWriter.small());
        assertEquals(1, bad.findings().size(), bad::toString);
        var finding = bad.findings().getFirst();
        assertTrue(finding.contains(sst.getFileName().toString()) && finding.contains("offset 0"),
                finding);
        assertEquals(before, files());
    }

    @Test
    void inspectionNamesEachMissingOrShortenedFile() throws IOException {
        var replay = new BatchReplay(50);
        try (var storage = open()) {
            for (int flushes = 0; flushes < 2; flushes++) {
                replay.commitNext(storage);
                BatchReplay.flush(storage);
            }
        }
        var sorted = files().stream().filter(name -> name.endsWith(".sst")).toList();
        Files.delete(directory.resolve(sorted.getFirst()));
        var missing = sorted.getFirst() + ": it is missing";
        assertEquals(List.of(missing), Inspection.of(directory, KilledWriter.small()).findings());

        var shortened = directory.resolve(sorted.getLast());
        long bytes = Files.size(shortened);
        Files.write(shortened, new byte[100]);
        var before = files();
        assertEquals(List.of(missing, sorted.getLast() + ": it has 100 bytes instead of " + bytes),
                Inspection.of(directory, KilledWriter.small()).findings());
        assertEquals(before, files());
    }

    private void assertRefused(String why) {
        var refused = assertThrows(StorageException.class, this::open);
        assertTrue(String.valueOf(refused.getMessage()).contains(why), refused::toString);
        // Only corruption that cannot be repaired is reported as corruption.
        assertEquals(why.contains("corrupt") || why.contains("no file") || why.contains("missing"),
                refused instanceof CorruptStorageException, refused::toString);
    }

    private void assertGood() {
        try (var storage = open()) {
            assertEquals(10, storage.appliedIndex());
            assertEquals(new BatchReplay(50).through(10).model, BatchReplay.contents(storage));
        }
    }

    @Test
    void unknownVersionIsRefused() throws IOException {
        make();
        var active = directory.resolve("active");
        var good = Files.readString(active);
        Files.writeString(active, "bellwether tables\nversion 2\nwhatever comes then");
        assertRefused("has format version 2; this binary reads version 1");
        Files.writeString(active, good);
        assertGood();
    }

    @Test
    void corruptActiveFileIsRefused() throws IOException {
        make();
        var active = directory.resolve("active");
        var good = Files.readString(active);
        for (var bad : List.of("", good.substring(0, good.length() - 1), good + "x",
                good.replace("active 1", "active 2"), "x".repeat(1_000),
                // Differs by one bit.
                good.replace("version 1", "version 0"), good.replace("version 1", "version 3"),
                good.replace("version 1", "version 999999999999"))) {
            Files.writeString(active, bad);
            assertRefused("is corrupt");
        }
        Files.writeString(active, good);
        assertGood();
    }

    @Test
    void missingActiveFileIsRefused() throws IOException {
        make();
        Files.delete(directory.resolve("active"));
        assertRefused("has stored data, but no file 'active'");
        assertEquals(1, states(directory).size(), "nothing was removed");
    }

    @Test
    void missingTablesAreRefused() throws IOException {
        make();
        Directories.delete(directory.resolve(states(directory).getFirst()));
        assertRefused("is missing");
        Files.createDirectory(directory.resolve("state-%020d".formatted(1)));
        assertRefused("cannot open the stored data");
    }

    @Test
    void corruptTableIsDetectedAtTheOpenOrByARead() throws IOException {
        make();
        Path table;
        try (var files = Files.list(directory.resolve(states(directory).getFirst()))) {
            table = files.filter(file -> file.toString().endsWith(".sst")).findFirst()
                    .orElseThrow();
        }
        var bytes = Files.readAllBytes(table);
        bytes[bytes.length / 4] ^= 1;
        Files.write(table, bytes);
        assertThrows(CorruptStorageException.class, () -> {
            try (var storage = open()) {
                BatchReplay.contents(storage);
            }
        });
    }

    @Test
    void rowOfAnUnknownVersionIsRefused() {
        var row = Rows.value(new Versioned(Bytes.utf8("v"), Revision.NONE,
                Revision.NONE, 1));
        row[0] = 9;
        var refused = assertThrows(StorageException.class, () -> Rows.value(row));
        assertTrue(String.valueOf(refused.getMessage()).contains("a value of version 9"),
                refused::toString);
        assertThrows(StorageException.class, () -> Rows.value(new byte[]{1, 0}));
        assertThrows(StorageException.class, () -> Rows.metadata(new byte[]{1, 0}));
        assertThrows(StorageException.class, () -> Rows.metadata(new byte[0]));
    }

    @Test
    void directoryCanBeUsedOnlyOnceAtATime() {
        try (var first = open()) {
            assertRefused("is in use by another process");
            TestCommits.commit(first, List.of(), 1, Revision.NONE);
        }
        open().close();
    }

    @Test
    void openViewKeepsTheDirectoryLocked() {
        make();
        var storage = open();
        var view = storage.view();
        storage.close();
        assertRefused("is in use by another process");
        assertEquals(new BatchReplay(50).through(10).model.size(), view.metadata().keys());
        view.close();
        assertGood();
    }

    @Test
    void unusedStatesAreDeleted() throws IOException {
        make();
        Files.createDirectories(directory.resolve("state-%020d".formatted(7)).resolve("parts"));
        Files.writeString(directory.resolve("new-active"), "half");
        try (var storage = open(); var left = storage.restore()) {
            assertEquals(2, states(directory).size(), "the active one and the one being restored");
            left.put(Bytes.utf8("k"), new BatchReplay(5).through(9).model.firstEntry().getValue());
            left.close();
            assertEquals(1, states(directory).size());
            var restore = storage.restore();
            restore.finish(CommitMetadata.NONE.withAppliedIndex(20), Bytes.EMPTY);
            try (var view = storage.view()) {
                storage.install(restore);
                assertEquals(20, BatchReplay.flush(storage));
                assertEquals(2, states(directory).size(), "a view still reads the old one");
                assertEquals(10, view.appliedIndex());
            }
            assertEquals(20, BatchReplay.flush(storage));
            assertEquals(1, states(directory).size());
        }
        assertFalse(Files.exists(directory.resolve("new-active")));
    }

    @Test
    void restoreIsWrittenInManyParts() {
        var value = new Versioned(Bytes.wrap(new byte[1 << 20]), Revision.NONE,
                Revision.NONE, 1);
        try (var storage = open()) {
            var restore = storage.restore();
            for (int i = 0; i < 150; i++)
                restore.put(Bytes.utf8("k%03d".formatted(i)), value);
            restore.finish(
                    new CommitMetadata(7, new Revision(3), 1, Stamp.NONE,
                            new TableChecksum(150, 0)),
                    Bytes.EMPTY);
            storage.install(restore);
            assertEquals(150, storage.metadata().keys());
            assertEquals(value, storage.get(Bytes.utf8("k149")));
            assertEquals(150, BatchReplay.contents(storage).size());
            assertEquals(7, BatchReplay.flush(storage));
        }
        try (var storage = open()) {
            assertEquals(7, storage.appliedIndex());
            assertEquals(150, storage.metadata().keys());
        }
    }

    /// The disk changes the data.
    @Test
    void corruptRestoreIsRefusedAndLeavesNothing() throws IOException {
        make();
        var value = new Versioned(Bytes.wrap(new byte[1 << 20]), Revision.NONE,
                Revision.NONE, 1);
        for (boolean gone : new boolean[]{false, true}) {
            try (var storage = open(); var restore = storage.restore()) {
                for (int i = 0; i < 70; i++)
                    restore.put(Bytes.utf8("k%03d".formatted(i)), value);
                var part = directory.resolve(states(directory).getLast()).resolve("parts")
                        .resolve("00000000.sst");
                if (gone)
                    Files.delete(part);
                else
                    flipBit(part);
                var refused = assertThrows(CorruptStorageException.class, () -> restore
                        .finish(new CommitMetadata(7, new Revision(3), 1, Stamp.NONE,
                                new TableChecksum(70, 0)),
                                Bytes.EMPTY));
                assertTrue(String.valueOf(refused.getMessage()).contains("00000000.sst"),
                        refused::toString);
                restore.close();
                assertEquals(1, states(directory).size());
            }
            assertGood();
        }
    }

    private static void flipBit(Path file) throws IOException {
        try (var bytes = new RandomAccessFile(file.toFile(), "rw")) {
            long middle = bytes.length() / 2;
            bytes.seek(middle);
            int was = bytes.read();
            bytes.seek(middle);
            bytes.write(was ^ 1);
        }
    }
}
