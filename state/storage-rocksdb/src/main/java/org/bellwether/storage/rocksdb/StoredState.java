package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.TableCorruption;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// The state of the tables' directory, read before a start opens them for writing. That step
/// deletes the files that the `MANIFEST` does not list, even if the `MANIFEST` is what is corrupt.
///
/// @param origin as in [org.bellwether.storage.Storage#origin]
/// @param corruption what an earlier process has noted, if the files confirm it; otherwise null. A
///               fault of the memory or of shared storage may have passed, and may have met all nodes
public record StoredState(CommitMetadata metadata, Bytes origin,
        @Nullable TableCorruption corruption) {
    private static final Pattern SORTED_FILE = Pattern.compile("\\d+\\.sst");

    /// Changes none of the tables' files. It reads rows only to confirm a note of corruption.
    ///
    /// @throws CorruptStorageException if the tables cannot be opened, or lack a file
    public static StoredState read(Path directory, RocksConfig config) {
        StoredState found;
        try (var tables = new TablesDirectory(directory)) {
            if (tables.active() == 0)
                return new StoredState(CommitMetadata.NONE, Bytes.EMPTY, null);
            NativeLibrary.load(tables.path());
            found = readState(tables.state(tables.active()), config);
        }
        var noted = found.corruption;
        if (noted == null || SORTED_FILE.matcher(noted.reason()).find()) return found;
        var confirmed = Inspection.of(directory, config).findings().stream().findFirst()
                .map(finding -> new TableCorruption(SORTED_FILE.matcher(finding).find()
                        ? noted.severity()
                        : TableCorruption.Severity.WRONG_ROWS, finding));
        return new StoredState(found.metadata, found.origin, confirmed.orElse(null));
    }

    private static StoredState readState(Path state, RocksConfig config) {
        if (Files.notExists(state.resolve("CURRENT")))
            throw new CorruptStorageException("file CURRENT in " + state + " is missing");
        try (var tuning = new Tuning(config);
                var options = tuning.options();
                var db = RocksDB.openReadOnly(options, state.toString())) {
            var noted = CorruptionNote.read(state);
            var confirmed = noted == null || SORTED_FILE.matcher(noted.reason()).find()
                    ? null
                    : noted;
            for (var file : db.getLiveFilesMetaData()) {
                var path = Path.of(file.path() + file.fileName());
                requireSize(path, file.size());
                if (noted == null || !noted.reason().contains(file.fileName().substring(1)))
                    continue;
                var reason = findCorruption(path, options);
                if (reason != null) confirmed = new TableCorruption(noted.severity(), reason);
            }
            var metadata = db.get(Rows.metadataKey());
            if (metadata == null) throw new CorruptStorageException("no metadata in " + state);
            var origin = db.get(Rows.originKey());
            return new StoredState(Rows.metadata(metadata),
                    origin == null ? Bytes.EMPTY : Bytes.wrap(origin), confirmed);
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot open the stored data in " + state, failed);
        }
    }

    private static void requireSize(Path file, long bytes) {
        try {
            long found = Files.size(file);
            if (found != bytes) {
                throw new CorruptStorageException(
                        "%s has %d bytes instead of %d".formatted(file, found, bytes));
            }
        } catch (NoSuchFileException missing) {
            throw new CorruptStorageException(file + " is missing", missing);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot read " + file, failed);
        }
    }

    private static @Nullable String findCorruption(Path file, Options options)
            throws RocksDBException {
        try (var reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
            return null;
        } catch (RocksDBException failed) {
            if (RocksFailures.isCorruption(failed)) return file + ": " + failed.getMessage();
            throw failed;
        }
    }
}
