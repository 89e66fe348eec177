package org.bellwether.storage.rocksdb;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/// Passes over the rows of one sorted file, without its tombstones, and skips corrupt blocks.
///
/// RocksDB cannot skip a block, but its error names the block's offset. All keys up to the block's
/// last one fail with that same error, so a binary search finds the first key behind it.
final class SortedFileCursor implements AutoCloseable {
    private static final int BYTE_VALUES = 256;
    /// The longest key behind a corrupt block that the search finds.
    private static final int KEY_BYTES_MAX = 128 * 1024;

    /// The file's place among all files; 0 is the newest.
    final int age;
    private final KeyRange range;
    private final Consumer<KeyRange> gaps;
    private final SstFileReader reader;
    private final ReadOptions reading = new ReadOptions().setFillCache(false);
    private @Nullable SstFileReaderIterator rows;
    private @Nullable Bytes key;
    /// Ends the search in a file whose errors keep changing.
    private long skipsLeft;

    /// Positions the cursor at the first readable row of a range.
    ///
    /// @param range has an end
    SortedFileCursor(Path file, int age, KeyRange range, Options options, Consumer<KeyRange> gaps) {
        this.age = age;
        this.range = range;
        this.gaps = gaps;
        this.reader = new SstFileReader(options);
        try {
            reader.open(file.toString());
            skipsLeft = 2 * reader.getTableProperties().getNumDataBlocks();
            continueAt(range.from());
        } catch (RocksDBException corrupt) {
            gaps.accept(range);
        }
    }

    /// Returns null at the end.
    @Nullable
    Bytes key() {
        return key;
    }

    byte[] value() {
        return Objects.requireNonNull(rows).value();
    }

    void next() {
        var at = Objects.requireNonNull(rows);
        var last = Objects.requireNonNull(key);
        at.next();
        if (errorOf(at) == null)
            readKey(at);
        else
            continueAt(View.after(last));
    }

    private void readKey(SstFileReaderIterator at) {
        var found = at.isValid() ? Bytes.wrap(at.key()) : null;
        key = found != null && range.contains(found) ? found : null;
    }

    private void continueAt(Bytes start) {
        key = null;
        for (var from = start; range.contains(from);) {
            var error = seek(from);
            if (error == null) {
                readKey(Objects.requireNonNull(rows));
                return;
            }
            var end = skipsLeft-- > 0 ? keyBehind(from, error) : Objects.requireNonNull(range.to());
            gaps.accept(new KeyRange(from, end));
            from = end;
        }
    }

    /// Builds the largest key that fails like this one byte by byte, and returns its successor.
    private Bytes keyBehind(Bytes failed, String error) {
        var end = Objects.requireNonNull(range.to());
        if (error.equals(seek(end))) return end;
        var prefix = Bytes.EMPTY;
        while (failsAlike(View.after(prefix), failed, error)) {
            int low = 0;
            int high = BYTE_VALUES;
            while (high - low > 1) {
                int middle = (low + high) / 2;
                if (failsAlike(append(prefix, middle), failed, error))
                    low = middle;
                else
                    high = middle;
            }
            prefix = append(prefix, low);
            if (prefix.length() > KEY_BYTES_MAX) return end;
        }
        return View.after(prefix);
    }

    private boolean failsAlike(Bytes probe, Bytes failed, String error) {
        return probe.compareTo(failed) <= 0 || error.equals(seek(probe));
    }

    private static Bytes append(Bytes prefix, int last) {
        var longer = Arrays.copyOf(prefix.array(), prefix.length() + 1);
        longer[prefix.length()] = (byte) last;
        return Bytes.wrap(longer);
    }

    /// Returns the error, or null. An iterator may keep its error, so each search gets a new one.
    private @Nullable String seek(Bytes target) {
        if (rows != null) rows.close();
        var fresh = reader.newIterator(reading);
        rows = fresh;
        fresh.seek(target.array());
        return errorOf(fresh);
    }

    private static @Nullable String errorOf(SstFileReaderIterator at) {
        try {
            if (!at.isValid()) at.status();
            return null;
        } catch (RocksDBException corrupt) {
            return String.valueOf(corrupt.getMessage());
        }
    }

    @Override
    public void close() {
        if (rows != null) rows.close();
        reading.close();
        reader.close();
    }
}
