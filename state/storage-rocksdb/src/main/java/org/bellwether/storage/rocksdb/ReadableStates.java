package org.bellwether.storage.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.ReadableRows;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// Finds the ways in which tables on RocksDB can still be read, and changes none of their files.
/// Only the checksum of the rows tells whether one of them gives a state that has existed.
public final class ReadableStates implements AutoCloseable {
    private static final Pattern MANIFEST = Pattern.compile("MANIFEST-\\d{1,18}");
    private static final Pattern STATE = Pattern.compile("state-\\d{20}");

    private final Path tables;
    private final Path scratch;
    private final Tuning tuning;
    private final Options options;

    /// A file with what orders it when the manifest is lost.
    ///
    /// @param metadata   [CommitMetadata#NONE] if it has none. A file with metadata was flushed, or
    ///                   has no keys, because compactions separate the two
    /// @param oldestTime of the files from which it was compacted; lower levels have older ones
    private record Unlisted(SortedFile file, CommitMetadata metadata, long oldestTime) {}

    /// @param scratch an existing directory outside the tables, which the caller deletes
    public ReadableStates(Path tables, Path scratch) {
        NativeLibrary.load(scratch);
        this.tables = tables;
        this.scratch = scratch;
        this.tuning = new Tuning(RocksConfig.DEFAULT);
        this.options = tuning.optionsForCorruptFiles();
    }

    /// Returns the most plausible way first. They can be used until [#close].
    public List<ReadableRows> find() throws IOException {
        var found = new ArrayList<ReadableRows>();
        for (var state : states()) {
            var listed = listedFiles(state);
            var files = listed.stream().map(file -> inState(state, file)).toList();
            if (!listed.isEmpty()) {
                found.add(stack(files, false));
                var earlier = beforeCorruptFlush(state, listed);
                if (earlier.size() < files.size()) found.add(stack(earlier, false));
            }
            var present = entriesOf(state, SortedFile.NAME);
            if (!new HashSet<>(files.stream().map(SortedFile::path).toList()).containsAll(present))
                found.add(stack(guessOrder(present), true));
        }
        return found;
    }

    private FileStack stack(List<SortedFile> files, boolean isGuessed) throws IOException {
        return new FileStack(files, isGuessed, options, Files.createTempDirectory(scratch, "read"));
    }

    /// Returns the active state; all finished ones, the newest first, if that is unknown.
    private List<Path> states() throws IOException {
        try (var dir = new TablesDirectory(tables)) {
            return dir.active() == 0 ? List.of() : List.of(dir.state(dir.active()));
        } catch (CorruptStorageException corrupt) {
            return entriesOf(tables, STATE).reversed().stream()
                    .filter(state -> !Files.exists(state.resolve(TablesDirectory.PARTS))).toList();
        }
    }

    /// Returns the files in the manifest, the newest first; none if it cannot be read.
    private List<LiveFileMetaData> listedFiles(Path state) throws IOException {
        var manifest = manifestIn(state);
        if (manifest == null) return List.of();
        var database = Files.createTempDirectory(scratch, "list");
        var name = String.valueOf(manifest.getFileName());
        StateCopy.refer(manifest, database.resolve(name));
        ManifestWriter.makeCurrent(database, name);
        try (var db = RocksDB.openReadOnly(options, database.toString())) {
            return db.getLiveFilesMetaData().stream()
                    .sorted(Comparator.comparingInt(LiveFileMetaData::level)
                            .thenComparingLong(file -> -file.largestSeqno()))
                    .toList();
        } catch (RocksDBException corrupt) {
            return List.of();
        }
    }

    private static @Nullable Path manifestIn(Path state) throws IOException {
        var all = entriesOf(state, MANIFEST);
        try {
            var current = Files.readString(state.resolve("CURRENT"), ISO_8859_1).strip();
            for (var manifest : all) {
                if (current.equals(String.valueOf(manifest.getFileName()))) return manifest;
            }
        } catch (IOException corrupt) {
            // There is usually only one manifest.
        }
        return all.isEmpty() ? null : all.getLast();
    }

    private static SortedFile inState(Path state, LiveFileMetaData file) {
        return new SortedFile(state.resolve(file.fileName().substring(1)),
                SortedFile.between(file.smallestKey(), file.largestKey()));
    }

    /// Leaves out a corrupt file of level 0 and all later ones. The log may still have their writes.
    private List<SortedFile> beforeCorruptFlush(Path state, List<LiveFileMetaData> listed) {
        long corrupt = listed.stream()
                .filter(file -> file.level() == 0 && !inState(state, file).isIntact(options))
                .mapToLong(LiveFileMetaData::smallestSeqno).min().orElse(Long.MAX_VALUE);
        return listed.stream().filter(file -> file.largestSeqno() < corrupt)
                .map(file -> inState(state, file)).toList();
    }

    private List<SortedFile> guessOrder(List<Path> present) {
        return present.stream().map(this::describe)
                .sorted(Comparator.comparing((Unlisted unlisted) -> unlisted.metadata().revision())
                        .thenComparingLong(unlisted -> unlisted.metadata().appliedIndex())
                        .thenComparingLong(Unlisted::oldestTime)
                        .thenComparingLong(unlisted -> unlisted.file().number()).reversed())
                .map(Unlisted::file).toList();
    }

    private Unlisted describe(Path path) {
        var anywhere = new SortedFile(path, SortedFile.ALL_ROWS);
        try (var reader = new SstFileReader(options); var reading = new ReadOptions()) {
            reader.open(path.toString());
            var properties = reader.getTableProperties();
            try (var rows = reader.newIterator(reading)) {
                rows.seekToFirst();
                if (!rows.isValid())
                    return new Unlisted(anywhere, CommitMetadata.NONE,
                            properties.getCreationTime());
                var first = rows.key();
                var metadata = Arrays.equals(first, Rows.metadataKey())
                        ? Rows.metadata(rows.value())
                        : CommitMetadata.NONE;
                rows.seekToLast();
                // An iterator does not show where the tombstones are.
                boolean isBounded = rows.isValid() && properties.getNumDeletions() == 0
                        && properties.getNumRangeDeletions() == 0;
                return new Unlisted(
                        isBounded
                                ? new SortedFile(path, SortedFile.between(first, rows.key()))
                                : anywhere,
                        metadata,
                        properties.getCreationTime());
            }
        } catch (RocksDBException | StorageException corrupt) {
            return new Unlisted(anywhere, CommitMetadata.NONE, 0);
        }
    }

    /// Returns them in the order of their numbers.
    private static List<Path> entriesOf(Path directory, Pattern name) throws IOException {
        try (var all = Files.list(directory)) {
            return all.filter(path -> name.matcher(String.valueOf(path.getFileName())).matches())
                    .sorted(Comparator.<Path>comparingInt(path -> path.toString().length())
                            .thenComparing(Comparator.naturalOrder()))
                    .toList();
        }
    }

    @Override
    public void close() {
        options.close();
        tuning.close();
    }
}
