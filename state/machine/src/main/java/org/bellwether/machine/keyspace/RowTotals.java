package org.bellwether.machine.keyspace;

import java.util.HashMap;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.RowStorage;
import org.jspecify.annotations.Nullable;

/// The size of some rows, and how many of them are keys with an expiry time. Each node counts for
/// itself, so these figures are no part of the rules.
public final class RowTotals {
    /// The bytes of a row beside its key and its value.
    public static final int ROW_BYTES = 48;

    private final Map<Integer, Long> expiringBySpace = new HashMap<>();
    private long bytes;
    private long uploadedBytes;

    public long bytes() {
        return bytes;
    }

    /// Leaves out the [UploadedPieces]. They may replace a value of the same size, or reach no key.
    public long bytesWithoutUploads() {
        return bytes - uploadedBytes;
    }

    public long expiring(int space) {
        return expiringBySpace.getOrDefault(space, 0L);
    }

    public void add(Bytes rowKey, Versioned row) {
        add(new RowStorage.Change(rowKey, null, row));
    }

    /// Returns the bytes that a change adds; negative if it frees some.
    private static long growthOf(RowStorage.Change change) {
        return bytesOf(change.key(), change.value()) - bytesOf(change.key(), change.before())
                - change.omittedBytes();
    }

    public void add(RowStorage.Change change) {
        var key = change.key();
        bytes += growthOf(change);
        if (RowKeys.isUpload(key))
            uploadedBytes += uploadedBytes(change.value()) - uploadedBytes(change.before());
        int expiring = expires(change.value()) - expires(change.before());
        if (expiring != 0) addExpiring(RowKeys.spaceOf(key), expiring);
    }

    public void addAll(RowTotals other) {
        bytes += other.bytes;
        uploadedBytes += other.uploadedBytes;
        other.expiringBySpace.forEach(this::addExpiring);
    }

    private void addExpiring(int space, long keys) {
        if (expiringBySpace.merge(space, keys, Long::sum) == 0) expiringBySpace.remove(space);
    }

    private static long bytesOf(Bytes rowKey, @Nullable Versioned row) {
        return row == null ? 0 : (long) ROW_BYTES + rowKey.length() + row.value().length();
    }

    private static int uploadedBytes(@Nullable Versioned row) {
        return row == null ? 0 : LargeStrings.length(row);
    }

    private static int expires(@Nullable Versioned row) {
        return row == null || row.expires() == Versioned.NEVER ? 0 : 1;
    }
}
