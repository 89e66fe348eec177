package org.bellwether.machine.keyspace;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.LazyList;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.FlatRecords;
import org.bellwether.storage.RowIndex;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// Changes of small rows, serialised into a few arrays. As objects, each change would be about ten,
/// and the garbage collector would pause the node to move them.
///
/// A record has the fields of a [Change] in their order. A length takes one byte.
final class PackedChanges implements FlatRecords {
    private static final int FIELD_BYTES_MAX = 255;
    private static final int RECORD_BYTES_MAX = 1024;
    /// With its header, a chunk fills whole regions of G1, which then never moves it.
    private static final int CHUNK_BYTES = 4 * 1024 * 1024 - 64;

    private final List<ByteBuffer> chunks = new ArrayList<>();
    private final RowIndex index = new RowIndex(this);

    static boolean fits(Change change) {
        return change.key().length() <= FIELD_BYTES_MAX && fits(change.before())
                && fits(change.value());
    }

    private static boolean fits(@Nullable Versioned row) {
        return row == null || row.value().length() <= FIELD_BYTES_MAX;
    }

    /// Adds a change that [fits][#fits(Change)], and whose key has no change here.
    void add(Change change) {
        if (chunks.isEmpty() || chunks.getLast().remaining() < RECORD_BYTES_MAX)
            chunks.add(ByteBuffer.allocate(CHUNK_BYTES));
        var out = chunks.getLast();
        index.add(change.key(),
                Math.toIntExact((chunks.size() - 1L) * CHUNK_BYTES + out.position()));
        write(change.key(), out);
        write(change.before(), out);
        write(change.value(), out);
        out.putInt(change.omittedBytes());
    }

    @Nullable
    Change find(Bytes key) {
        int slot = index.find(key);
        return slot < 0 ? null : read(index.place(slot));
    }

    /// Removes the change of a key that has one. Its space is not used again.
    void remove(Bytes key) {
        index.remove(index.find(key));
    }

    int size() {
        return index.size();
    }

    /// Returns the given changes, and then the packed ones in the order in which they were added.
    List<Change> after(List<Change> first) {
        var places = new long[size()];
        index.copyTo(places);
        Arrays.sort(places);
        return LazyList.of(first.size() + places.length,
                i -> i < first.size() ? first.get(i) : read((int) places[i - first.size()]));
    }

    private static void write(@Nullable Versioned row, ByteBuffer out) {
        out.put((byte) (row == null ? 0 : 1));
        if (row == null) return;
        write(row.value(), out);
        out.putLong(row.created().number()).putLong(row.modified().number())
                .putLong(row.version()).putLong(row.expires());
    }

    private static void write(Bytes field, ByteBuffer out) {
        out.put((byte) field.length()).put(field.array());
    }

    private Change read(int place) {
        var in = ByteBuffer.wrap(bytes(place)).position(at(place));
        return new Change(readBytes(in), readRow(in), readRow(in), in.getInt());
    }

    private static @Nullable Versioned readRow(ByteBuffer in) {
        if (in.get() == 0) return null;
        return new Versioned(readBytes(in), new Revision(in.getLong()), new Revision(in.getLong()),
                in.getLong(), in.getLong());
    }

    private static Bytes readBytes(ByteBuffer in) {
        var field = new byte[Byte.toUnsignedInt(in.get())];
        in.get(field);
        return Bytes.wrap(field);
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // Each chunk has an array of its own.
    public byte[] bytes(int place) {
        return chunks.get(place / CHUNK_BYTES).array();
    }

    @Override
    public int at(int place) {
        return place % CHUNK_BYTES;
    }

    @Override
    public int keyAt(int place) {
        return at(place) + 1;
    }

    @Override
    public int keyEnd(int place) {
        return keyAt(place) + Byte.toUnsignedInt(bytes(place)[at(place)]);
    }
}
