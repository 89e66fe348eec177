package org.bellwether.machine.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.PopId;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.KeyRangeSet;
import org.bellwether.storage.Storage;

/// Knows which keys of salvaged tables may differ from what the cluster had. Such a key is *sound*
/// again once a write replaces it as a whole.
///
/// The notes are in tables of their own, because there may be one for each key. They name a key by
/// a *generation* of its database, which follows `SWAPDB`, and ends with `FLUSHDB`.
public final class KeyDoubts {
    private static final byte DOUBTFUL_ROW = 'r';
    private static final byte KEY = 'k';
    private static final byte BLOCK = 'b';
    private static final byte SKIPPED_POP = 'p';
    /// In place of the [#round] in which a key was found to be sound.
    private static final int SUSPECT = -1;

    private final ScratchRows notes;
    private final KeyRangeSet gaps;
    private final int[] generations = IntStream.range(0, Limits.DATABASES).toArray();
    /// The first generations that are known to have had no keys.
    private final BitSet empty = new BitSet();
    private int nextGeneration = Limits.DATABASES;
    /// Before the log is applied.
    private Catalog first = Catalog.read(1, _ -> null);
    /// Counts the calls of [#distrustAll].
    private int round;
    private int firstTrustedGeneration;

    /// @param notes empty tables
    /// @param gaps  the ranges of rows that were not read completely
    public KeyDoubts(Storage notes, KeyRangeSet gaps) {
        this.notes = new ScratchRows(notes);
        this.gaps = gaps;
    }

    private static Bytes note(byte kind, byte[] subject) {
        return Bytes.wrap(ByteBuffer.allocate(1 + subject.length).put(kind).put(subject).array());
    }

    private static Bytes subjectOf(Bytes note) {
        return Bytes.wrap(Arrays.copyOfRange(note.array(), 1, note.length()));
    }

    private static Bytes keyNote(int generation, Bytes key) {
        return note(KEY, new FieldWriter(Integer.BYTES + key.length()).i32(generation)
                .raw(key.array()).toBytes());
    }

    private Bytes keyNote(Location key) {
        return keyNote(generations[key.database()], key.key());
    }

    // Rows, before the log is applied.

    /// Notes a row that is unreadable, or may be outdated.
    public void doubtRow(Bytes rowKey) {
        notes.putOwn(note(DOUBTFUL_ROW, rowKey.array()), Bytes.EMPTY);
    }

    boolean isDoubtful(Bytes rowKey) {
        return notes.get(note(DOUBTFUL_ROW, rowKey.array())) != null;
    }

    /// Whether an absent row may have existed.
    boolean mayBeLost(Bytes rowKey) {
        return gaps.contains(rowKey) || isDoubtful(rowKey);
    }

    boolean mayHaveLostRows(Bytes prefix) {
        return !gaps.within(KeyRange.withPrefix(prefix)).isEmpty();
    }

    /// Suspects the keys of all doubtful rows.
    void begin(Catalog catalog, boolean isCurrent) {
        for (int database = 0; database < Limits.DATABASES; database++)
            empty.set(database,
                    isCurrent && catalog.space(database) != 0 && catalog.keys(database, 0) == 0);
        first = catalog;
        notes.forEach(note(DOUBTFUL_ROW, new byte[0]), (note, _) -> suspectRow(subjectOf(note)));
    }

    /// Does nothing for a row that is no key of a database.
    void suspectRow(Bytes rowKey) {
        int database = first.databaseOf(rowKey);
        if (database != Catalog.NO_DATABASE) suspect(new Location(database, first.keyOf(rowKey)));
    }

    void claimBlock(Bytes rowKey) {
        notes.putOwn(note(BLOCK, rowKey.array()), Bytes.EMPTY);
    }

    boolean isClaimed(Bytes rowKey) {
        return notes.get(note(BLOCK, rowKey.array())) != null;
    }

    // Keys, while the log is applied.

    /// @param exists whether the key has a row. It is asked only before the key's first change
    public boolean isSound(Location key, BooleanSupplier exists) {
        var note = notes.get(keyNote(key));
        if (note != null) return new FieldReader(note.value().array()).i32() == round;
        int generation = generations[key.database()];
        if (generation < firstTrustedGeneration) return false;
        if (generation >= Limits.DATABASES || empty.get(generation)
                || !gaps.contains(first.rowKey(generation, key.key())))
            return true;
        if (!exists.getAsBoolean()) return false;
        write(keyNote(key), round);
        return true;
    }

    /// Makes a key sound, because it gets a whole new value or none.
    public void replace(Location key) {
        if (!isSound(key, () -> false)) write(keyNote(key), round);
    }

    /// Puts a key on the list of [#forEachSuspect].
    public void suspect(Location key) {
        write(keyNote(key), SUSPECT);
    }

    private void write(Bytes note, int verdict) {
        notes.putOwn(note, Bytes.wrap(new FieldWriter(Integer.BYTES).i32(verdict).toBytes()));
    }

    /// Writes of unknown keys are lost, so no key is sound.
    public void distrustAll() {
        round++;
        firstTrustedGeneration = nextGeneration;
    }

    public void flush(int database) {
        generations[database] = nextGeneration++;
    }

    public void swap(int one, int other) {
        int generation = generations[one];
        generations[one] = generations[other];
        generations[other] = generation;
    }

    /// Notes a pop whose elements are unknown.
    public void skipPop(PopId id, Location queue) {
        notes.putOwn(note(SKIPPED_POP, id.encode()), keyNote(queue));
    }

    /// Suspects the queue of a skipped pop, whose elements return.
    ///
    /// @return false if the pop was not skipped
    public boolean suspectQueueOf(PopId id) {
        var queue = notes.get(note(SKIPPED_POP, id.encode()));
        if (queue != null) write(queue.value(), SUSPECT);
        return queue != null;
    }

    // The result.

    /// Passes on the keys that are known to be lost, or may be outdated, in order.
    public void forEachSuspect(Consumer<Location> visitor) {
        for (int number = 0; number < Limits.DATABASES; number++) {
            int database = number;
            var prefix = keyNote(generations[database], Bytes.EMPTY);
            notes.forEach(prefix, (note, verdict) -> {
                if (new FieldReader(verdict.value().array()).i32() != SUSPECT) return;
                visitor.accept(new Location(database, Bytes
                        .wrap(Arrays.copyOfRange(note.array(), prefix.length(), note.length()))));
            });
        }
    }

    /// Returns the ranges of a database that may lack keys whose names are unknown.
    public List<KeyRange> gapsIn(int database) {
        int generation = generations[database];
        if (generation >= Limits.DATABASES || empty.get(generation)) return List.of();
        if (!first.hasSpaces()) return database == 0 ? gaps.within(KeyRange.ALL) : List.of();
        int space = first.space(generation);
        if (space == 0) {
            // Such gaps lie among the rows that are no keys.
            return gaps.within(KeyRange.ALL).stream()
                    .filter(gap -> !RowKeys.hasPrefix(gap.from()))
                    .map(gap -> withKeys(gap, RowKeys.PREFIX)).toList();
        }
        var prefix = RowKeys.withSpace(space, Bytes.EMPTY);
        return gaps.within(KeyRange.withPrefix(prefix)).stream()
                .map(gap -> withKeys(gap, prefix)).toList();
    }

    private static KeyRange withKeys(KeyRange rows, Bytes prefix) {
        var end = rows.to();
        if (prefix.equals(RowKeys.PREFIX))
            return end == null || end.compareTo(prefix) < 0
                    ? rows
                    : new KeyRange(rows.from(), null);
        return new KeyRange(RowKeys.keyOf(rows.from()),
                end != null && end.startsWith(prefix) ? RowKeys.keyOf(end) : null);
    }
}
