package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.ReadableRows;
import org.bellwether.storage.StorageException;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The readable rows of sorted files that lie on top of each other.
///
/// RocksDB's own iterator ends at the first corrupt block of any file. So each file gives its keys
/// separately, and RocksDB looks each key up. A lookup sees the tombstones, and it fails rather than
/// return an older version if a corrupt block may have the key. Files that cannot be opened at all
/// are left out, so the older rows in their range are doubtful.
final class FileStack implements ReadableRows {
    private static final KeyRange OWN_ROWS = new KeyRange(SortedFile.ALL_ROWS.from(),
            Bytes.wrap(Rows.key(Bytes.EMPTY)));
    private static final KeyRange KEYS = KeyRange.withPrefix(Bytes.wrap(Rows.key(Bytes.EMPTY)));

    private final List<SortedFile> files;
    private final boolean isGuessed;
    private final Options options;
    private final Path database;
    /// The places in [#files] of those that cannot be opened, in order.
    private final List<Integer> lost = new ArrayList<>();

    /// Receives each key once, with its newest readable version.
    @FunctionalInterface
    private interface Candidates {
        void accept(Bytes key, SortedFileCursor newest);
    }

    /// @param files     the newest first
    /// @param isGuessed whether files may be absent from the list, or in the wrong order
    /// @param database  an empty directory
    FileStack(List<SortedFile> files, boolean isGuessed, Options options, Path database)
            throws IOException {
        this.files = files;
        this.isGuessed = isGuessed;
        this.options = options;
        this.database = database;
        var readable = new ArrayList<SortedFile>();
        for (int age = 0; age < files.size(); age++) {
            var file = files.get(age);
            if (file.opens(options)) {
                readable.add(file);
                StateCopy.refer(file.path(), database.resolve(file.name()));
            } else {
                lost.add(age);
            }
        }
        ManifestWriter.write(database, readable);
    }

    @Override
    public Label label() {
        var found = new HashMap<Bytes, byte[]>();
        var metadataKey = Bytes.wrap(Rows.metadataKey());
        boolean[] isCurrent = {false};
        try (var db = open()) {
            merge(OWN_ROWS, _ -> {}, (key, newest) -> {
                found.put(key, newest.value());
                if (key.equals(metadataKey))
                    isCurrent[0] = canLookUp(db, key) && !isDoubtful(key, newest.age);
            });
        }
        var metadata = found.get(metadataKey);
        var origin = found.getOrDefault(Bytes.wrap(Rows.originKey()), new byte[0]);
        try {
            return new Label(metadata == null ? null : Rows.metadata(metadata), isCurrent[0],
                    Bytes.wrap(origin));
        } catch (CorruptStorageException corrupt) {
            return Label.UNREADABLE;
        }
    }

    private static boolean canLookUp(RocksDB db, Bytes key) {
        try {
            return db.get(key.array()) != null;
        } catch (RocksDBException corrupt) {
            return false;
        }
    }

    @Override
    public void read(RowSink rows, Consumer<KeyRange> gaps) {
        Consumer<KeyRange> storedGaps = stored -> {
            var part = stored.intersect(KEYS);
            if (part.isEmpty()) return;
            var end = Objects.requireNonNull(part.to()).array();
            gaps.accept(new KeyRange(Rows.key(part.from().array()),
                    Rows.isKey(end) ? Rows.key(end) : null));
        };
        if (isGuessed) gaps.accept(KeyRange.ALL);
        for (int age : lost)
            storedGaps.accept(files.get(age).rows());
        try (var db = open(); var reading = new ReadOptions()) {
            merge(KEYS, storedGaps, (key, newest) -> lookUp(db, reading, key, newest, rows));
        }
    }

    private void lookUp(RocksDB db, ReadOptions reading, Bytes stored, SortedFileCursor newest,
            RowSink rows) {
        var key = Rows.key(stored.array());
        var freshness = isDoubtful(stored, newest.age) ? Freshness.DOUBTFUL : Freshness.CURRENT;
        byte[] value;
        try {
            value = db.get(stored.array());
        } catch (RocksDBException corrupt) {
            value = newest.value();
            freshness = Freshness.REPLACED;
        }
        if (value == null) return;
        // The parts of a large value could come from different versions of it.
        if (LargeRows.isHead(value) && (freshness != Freshness.CURRENT
                || isLost(KeyRange.withPrefix(Rows.partsOf(key)))))
            freshness = Freshness.REPLACED;
        Versioned row;
        try {
            row = LargeRows.read(db, reading, () -> key, value);
        } catch (StorageException corrupt) {
            row = null;
        }
        rows.accept(key, row, freshness);
    }

    private boolean isDoubtful(Bytes key, int age) {
        return isGuessed || lost.stream()
                .anyMatch(other -> other < age && files.get(other).rows().contains(key));
    }

    /// Parts are compacted apart from their key, so a lost file of any age may have had them.
    private boolean isLost(KeyRange parts) {
        return lost.stream().anyMatch(age -> files.get(age).overlaps(parts));
    }

    /// Keeps only the files open that overlap the current key.
    private void merge(KeyRange range, Consumer<KeyRange> gaps, Candidates candidates) {
        var waiting = new PriorityQueue<Integer>(
                Comparator.comparing(age -> files.get(age).rows().from()));
        for (int age = 0; age < files.size(); age++) {
            if (!lost.contains(age) && files.get(age).overlaps(range)) waiting.add(age);
        }
        var open = new PriorityQueue<>(Comparator.comparing(FileStack::keyOf)
                .thenComparingInt(cursor -> cursor.age));
        try {
            Bytes last = null;
            while (!waiting.isEmpty() || !open.isEmpty()) {
                SortedFileCursor cursor;
                if (open.isEmpty() || !waiting.isEmpty() && files.get(waiting.element()).rows()
                        .from().compareTo(keyOf(open.element())) <= 0) {
                    int age = waiting.remove();
                    var file = files.get(age);
                    cursor = new SortedFileCursor(file.path(), age, file.rows().intersect(range),
                            options, gaps);
                } else {
                    var key = keyOf(open.element());
                    if (!Objects.equals(key, last)) candidates.accept(key, open.element());
                    last = key;
                    cursor = open.remove();
                    cursor.next();
                }
                if (cursor.key() == null)
                    cursor.close();
                else
                    open.add(cursor);
            }
        } finally {
            open.forEach(SortedFileCursor::close);
        }
    }

    private static Bytes keyOf(SortedFileCursor cursor) {
        return Objects.requireNonNull(cursor.key());
    }

    private RocksDB open() {
        try {
            return RocksDB.openReadOnly(options, database.toString());
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot open " + database, failed);
        }
    }
}
