package org.bellwether.storage;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// An immutable view of all rows at one applied index, for snapshots, backups and comparisons of tables.
///
/// *Threads.* Created on the event loop; then read by one thread at a time, and closed by any thread.
/// *Cost.* An open view keeps all values that have been replaced since, so close it soon. It can be read after its
/// storage was closed, and then keeps the files open.
public interface View extends AppliedState, AutoCloseable {
    /// Passes rows to a visitor in key order, starting at `from` (inclusive), until the visitor returns false. Split
    /// a long scan into slices: each starts where the previous one ended.
    ///
    /// @return first key of the next slice; null if the last row was visited
    /// @throws IllegalStateException if the view is closed, even during the scan
    /// @throws StorageException      if the rows cannot be read
    @Nullable
    Bytes scan(Bytes from, Visitor visitor);

    /// Like [#scan], but passes only keys with a prefix. This can be much faster for the first scan of a view.
    ///
    /// @param from starts with the prefix
    default @Nullable Bytes scanPrefix(Bytes prefix, Bytes from, Visitor visitor) {
        boolean[] isBehind = {false};
        var next = scan(from, (key, value) -> {
            isBehind[0] = !key.startsWith(prefix);
            return !isBehind[0] && visitor.visit(key, value);
        });
        return isBehind[0] ? null : next;
    }

    /// Whether the first scan takes much longer than later ones, because it sorts many rows.
    default boolean hasSlowFirstScan() {
        return false;
    }

    /// Passes the rows of a range to a visitor in descending order, until the visitor returns false.
    void scanBack(KeyRange range, Visitor visitor);

    /// Returns one row, or null.
    ///
    /// @throws StorageException if it cannot be read
    default @Nullable Versioned get(Bytes key) {
        var found = new ArrayList<Versioned>(1);
        scanPrefix(key, key, (next, value) -> {
            if (next.equals(key)) found.add(value);
            return false;
        });
        return found.isEmpty() ? null : found.getFirst();
    }

    /// Returns a 64-bit digest. Two views have the same digest if they contain the same keys with the same values and
    /// histories, in any storage; otherwise the digests differ, except with negligible probability. It consists of
    /// the first eight bytes of a SHA-256 over all rows in order; see `docs/formats.md`. It takes as long as a scan.
    default long digest() {
        var digest = new Digest();
        scan(Bytes.EMPTY, digest);
        return digest.value();
    }

    /// Computes the checksum of all rows, which should equal that in the [#metadata].
    ///
    /// @param pause runs between slices of the work; it may block, or throw to end it
    default TableChecksum sumRows(Runnable pause) {
        var sum = new TableChecksum.Sum();
        for (var from = Bytes.EMPTY; from != null; pause.run()) {
            int[] rows = {0};
            from = scan(from, (key, value) -> sum.visit(key, value) && ++rows[0] < 256);
        }
        return sum.checksum();
    }

    /// Whether the values that were replaced since stay in the heap, and not on the disk.
    default boolean holdsHeap() {
        return true;
    }

    @Override
    void close();

    /// Returns the smallest key that is greater than this one.
    static Bytes after(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.array(), key.length() + 1));
    }

    /// Receives the rows of a scan.
    interface Visitor {
        /// @return whether to continue
        boolean visit(Bytes key, Versioned value);
    }

    /// SHA-256 is available in every JDK, uses special processor instructions, and withstands users who choose values
    /// to cause collisions.
    final class Digest implements Visitor {
        private final MessageDigest sha256;

        public Digest() {
            try {
                this.sha256 = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException impossible) {
                throw new IllegalStateException("every JDK has SHA-256", impossible);
            }
        }

        @Override
        public boolean visit(Bytes key, Versioned value) {
            sha256.update(Slice.numbers(key, value));
            sha256.update(key.array());
            sha256.update(value.value().array());
            return true;
        }

        public long value() {
            return ByteBuffer.wrap(sha256.digest()).getLong();
        }
    }
}
