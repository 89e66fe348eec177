package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableChecksum;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;

/// The result of checking tables that are not in use. The check does not change them.
///
/// @param metadata     metadata of the tables; [CommitMetadata#NONE] if there are none or they cannot be read
/// @param origin   as in [org.bellwether.storage.Storage#origin]
/// @param findings all problems, with file names and, if RocksDB reports it, the offset; empty if there are none
public record Inspection(CommitMetadata metadata, Bytes origin, List<String> findings) {

    /// Reads and checks every file.
    public static Inspection of(Path directory, RocksConfig config) {
        try (var tables = new TablesDirectory(directory)) {
            NativeLibrary.loadSparing(tables.path());
            if (tables.active() == 0)
                return new Inspection(CommitMetadata.NONE, Bytes.EMPTY, List.of());
            return of(tables, config);
        } catch (StorageException corrupt) {
            return failed(corrupt);
        }
    }

    private static Inspection of(TablesDirectory tables, RocksConfig config) {
        var state = tables.state(tables.active());
        try (var tuning = new Tuning(config);
                var options = tuning.options();
                var db = RocksDB.openReadOnly(options, state.toString())) {
            var findings = corruption(db, options);
            var metadataRow = db.get(Rows.metadataKey());
            if (metadataRow == null) throw new CorruptStorageException("no metadata in " + state);
            var metadata = Rows.metadata(metadataRow);
            var origin = db.get(Rows.originKey());
            if (findings.isEmpty()) {
                var found = totals(db);
                if (!found.equals(metadata.checksum()))
                    findings.add("there are " + found + ", but the metadata says "
                            + metadata.checksum());
            }
            return new Inspection(metadata, origin == null ? Bytes.EMPTY : Bytes.wrap(origin),
                    List.copyOf(findings));
        } catch (RocksDBException corrupt) {
            var findings = RocksFailures.isCorruption(corrupt)
                    && String.valueOf(corrupt.getMessage()).contains(".sst")
                            ? corruptionOfListedFiles(state, config)
                            : List.<String>of();
            return findings.isEmpty()
                    ? failed(RocksFailures.translate("cannot read " + state, corrupt))
                    : new Inspection(CommitMetadata.NONE, Bytes.EMPTY, findings);
        }
    }

    /// A normal open fails at the first file that is missing or has the wrong size. This finds all
    /// of them, or none if the manifest cannot be read.
    private static List<String> corruptionOfListedFiles(Path state, RocksConfig config) {
        try (var tuning = new Tuning(config);
                var options = tuning.optionsForCorruptFiles();
                var db = RocksDB.openReadOnly(options, state.toString())) {
            return List.copyOf(corruption(db, options));
        } catch (RocksDBException unreadable) {
            return List.of();
        }
    }

    private static Inspection failed(StorageException corrupt) {
        return new Inspection(CommitMetadata.NONE, Bytes.EMPTY,
                List.of(String.valueOf(corrupt.getMessage())));
    }

    /// Reads each file separately, to find all corrupt ones.
    private static List<String> corruption(RocksDB db, Options options) {
        var findings = new ArrayList<String>();
        for (var file : db.getLiveFilesMetaData()) {
            var path = Path.of(file.path() + file.fileName());
            var reason = corruptionOf(path, file.size(), options);
            if (reason != null)
                findings.add(
                        path.getName(path.getNameCount() - 2) + file.fileName() + ": " + reason);
        }
        findings.sort(null);
        return findings;
    }

    private static @Nullable String corruptionOf(Path file, long expectedBytes, Options options) {
        try (var reader = new SstFileReader(options)) {
            long bytes = Files.size(file);
            if (bytes != expectedBytes)
                return "it has " + bytes + " bytes instead of " + expectedBytes;
            reader.open(file.toString());
            reader.verifyChecksum();
            return null;
        } catch (NoSuchFileException missing) {
            return "it is missing";
        } catch (IOException failed) {
            return RocksFailures.translate("it cannot be read", failed).getMessage();
        } catch (RocksDBException corrupt) {
            return RocksFailures.translate("it cannot be read", corrupt).getMessage();
        }
    }

    private static TableChecksum totals(RocksDB db) throws RocksDBException {
        var sum = new TableChecksum.Sum();
        try (var reading = new ReadOptions(); RocksIterator rows = db.newIterator()) {
            for (rows.seek(Rows.key(Bytes.EMPTY)); rows.isValid() && Rows.isKey(rows.key()); rows
                    .next())
                sum.add(Rows.key(rows.key()),
                        LargeRows.read(db, reading, () -> Rows.key(rows.key()), rows.value()));
            rows.status();
        }
        return sum.checksum();
    }
}
