package org.bellwether.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.bellwether.disk.Directories;
import org.bellwether.storage.TableCorruption;
import org.jspecify.annotations.Nullable;

/// The file `DAMAGE` in the directory of a state: a line with the severity, and the reason. It is
/// deleted with the state, so a crash cannot leave it on the tables that have replaced those.
final class CorruptionNote {
    private static final String NAME = "DAMAGE";
    private static final String UNFINISHED = "DAMAGE.new";
    private static final int BYTES_MAX = 4096;

    private CorruptionNote() {}

    /// Returns null if there is no note. One that is corrupt itself names no file, so the start
    /// verifies all.
    static @Nullable TableCorruption read(Path state) {
        try (var in = Files.newInputStream(state.resolve(NAME))) {
            var lines = new String(in.readNBytes(BYTES_MAX), UTF_8).split("\n", 2);
            for (var severity : TableCorruption.Severity.values()) {
                if (lines.length == 2 && lines[0].equals(severity.name()))
                    return new TableCorruption(severity, lines[1].strip());
            }
        } catch (NoSuchFileException none) {
            return null;
        } catch (IOException unreadable) {
            // Like a corrupt note.
        }
        return new TableCorruption(TableCorruption.Severity.UNUSABLE,
                "file " + NAME + " is corrupt");
    }

    /// Writes the note durably, unless there is one that is at least as severe.
    static synchronized void write(Path state, TableCorruption corruption) {
        if (!corruption.isWorseThan(read(state))) return;
        var unfinished = state.resolve(UNFINISHED);
        try {
            Files.write(unfinished,
                    (corruption.severity() + "\n" + corruption.reason() + "\n").getBytes(UTF_8),
                    StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.move(unfinished, state.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
            Directories.sync(state);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot write " + state.resolve(NAME), failed);
        }
    }

    static void delete(Path state) {
        try {
            Files.deleteIfExists(state.resolve(NAME));
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot delete " + state.resolve(NAME), failed);
        }
    }
}
