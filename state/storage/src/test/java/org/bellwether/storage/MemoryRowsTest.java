package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the rows with a sorted map, and frozen copies with copies of the map.
class MemoryRowsTest {
    /// Around the length above which a value is stored separately.
    private static final int[] VALUE_LENGTHS = {0, 1, 12, 13, 128, 1_000, 1_900, 2_048, 20_000};
    /// The last two need a chunk of their own, and the last one a longer chunk.
    private static final int[] KEY_LENGTHS = {0, 1, 16, 100, 2_000, 2_100, 17_000};

    private final MemoryRows rows = new MemoryRows();
    private final TreeMap<Bytes, Versioned> model = new TreeMap<>();
    private final List<Frozen> frozen = new ArrayList<>();
    private SplittableRandom random = new SplittableRandom(1);

    private record Frozen(MemoryRows.Frozen copy, TreeMap<Bytes, Versioned> model) {
        void assertIsTheModel(String when) {
            model.forEach((key, row) -> assertEquals(row, copy.get(key), when));
            var rows = copy.records;
            var order = new RowOrder(rows, rows.places(Bytes.EMPTY));
            var keys = new ArrayList<Bytes>();
            for (int rank = 0; rank < order.size(); rank++) {
                int place = order.place(rank);
                keys.add(rows.key(place));
                assertEquals(model.get(rows.key(place)), rows.value(place), when);
            }
            assertEquals(List.copyOf(model.keySet()), keys, when);
        }
    }

    private Bytes key(int most) {
        int number = random.nextInt(most);
        int length = number % 50 == 0 ? KEY_LENGTHS[number / 50 % KEY_LENGTHS.length] : 12;
        return Bytes.utf8(number + "k".repeat(length));
    }

    private Versioned value() {
        var value = new byte[VALUE_LENGTHS[random.nextInt(VALUE_LENGTHS.length)]];
        random.nextBytes(value);
        return new Versioned(Bytes.wrap(value), new Revision(random.nextLong(1L << 60)),
                new Revision(random.nextLong(1L << 60)), 1 + random.nextLong(1L << 60),
                random.nextInt(3) == 0 ? 1 + random.nextLong(1L << 60) : Versioned.NEVER);
    }

    private void put(Bytes key, Versioned row) {
        assertEquals(model.put(key, row) == null, rows.put(key, row));
    }

    private void remove(Bytes key) {
        rows.remove(key);
        model.remove(key);
    }

    private void assertIsTheModel(String when) {
        model.forEach((key, row) -> assertEquals(row, rows.get(key), when));
        new Frozen(rows.freeze(), model).assertIsTheModel(when);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void rowsEqualThoseOfAModel(long seed) {
        random = new SplittableRandom(seed);
        for (int i = 0; i < 20_000; i++) {
            var when = "seed " + seed + ", step " + i;
            // The number of rows grows and shrinks repeatedly.
            int most = i % 5_000 < 2_500 ? 1_500 : 60;
            var key = most == 60 && !model.isEmpty() && random.nextBoolean()
                    ? model.firstKey()
                    : key(most);
            assertEquals(model.get(key), rows.get(key), when);
            for (var each : frozen)
                assertEquals(each.model.get(key), each.copy.get(key), when);
            if (random.nextInt(3) == 0)
                remove(key);
            else
                put(key, value());
            switch (random.nextInt(500)) {
                case 0 -> frozen.add(new Frozen(rows.freeze(), new TreeMap<>(model)));
                case 1 -> {
                    for (var copy : frozen)
                        copy.assertIsTheModel(when);
                    frozen.forEach(each -> each.copy.releaser().run());
                    frozen.clear();
                }
                case 2 -> {
                    if (!frozen.isEmpty())
                        frozen.remove(random.nextInt(frozen.size())).copy.releaser().run();
                }
                default -> {
                }
            }
        }
        for (var copy : frozen)
            copy.assertIsTheModel("seed " + seed);
        assertIsTheModel("seed " + seed);
    }

    private static Versioned row(int length, long revision) {
        return new Versioned(Bytes.wrap(new byte[length]), new Revision(revision),
                new Revision(revision), 1, Versioned.NEVER);
    }

    /// Unused space is reclaimed, however often rows change and are frozen.
    @ParameterizedTest(name = "frozen every {0}")
    @ValueSource(ints = {Integer.MAX_VALUE, 1_000})
    void unusedSpaceIsAtMostHalfOfTheRows(int frozenEvery) {
        int keys = 2_000;
        int longest = 400;
        for (int i = 0; i < 200_000; i++) {
            rows.put(Bytes.utf8("key:" + random.nextInt(keys)), row(random.nextInt(longest), i));
            if (i % frozenEvery == 0) rows.freeze();
        }
        long most = (long) keys * (longest / 2 + 64 + MemoryRows.ROW_BYTES);
        assertTrue(rows.heapBytes() < most * 3 / 2 + 4L * Chunks.BYTES,
                rows.heapBytes() + " bytes");
        for (int i = 0; i < keys; i++)
            rows.remove(Bytes.utf8("key:" + i));
        assertTrue(rows.heapBytes() <= Chunks.BYTES, rows.heapBytes() + " bytes for none");
    }

    @Test
    void rowOfTheSameSizeIsOverwrittenInPlace() {
        var key = Bytes.utf8("k");
        put(key, row(128, 1));
        long once = rows.heapBytes();
        for (int i = 2; i < 10_000; i++)
            put(key, row(128, i));
        assertEquals(once, rows.heapBytes());
        assertIsTheModel("after all");
    }

    /// A resized row leaves unused space only for a while.
    @Test
    void resizedRowNeedsAtMostTwoChunks() {
        var key = Bytes.utf8("k");
        for (int i = 0; i < 10_000; i++)
            put(key, row(i % 1_000, i));
        assertTrue(rows.heapBytes() <= 2 * Chunks.BYTES, rows.heapBytes() + " bytes");
        assertIsTheModel("after all");
    }

    @Test
    void recreatedRowNeedsAtMostTwoChunks() {
        for (int i = 0; i < 10_000; i++) {
            put(Bytes.utf8("k"), row(100, i));
            remove(Bytes.utf8("k"));
        }
        assertTrue(rows.heapBytes() <= 2 * Chunks.BYTES, rows.heapBytes() + " bytes");
        assertIsTheModel("after all");
    }

    /// Chunks that were free when the copy was frozen, and were used later.
    @Test
    void emptyFrozenCopyStaysEmpty() {
        for (int i = 0; i < 1_000; i++)
            put(Bytes.utf8("key:" + i), row(100, i));
        for (int i = 0; i < 1_000; i++)
            remove(Bytes.utf8("key:" + i));
        var empty = rows.freeze();
        for (int i = 0; i < 1_000; i++)
            put(Bytes.utf8("key:" + i), row(100, i));
        assertEquals(0, empty.records.places(Bytes.EMPTY).length);
        assertIsTheModel("after all");
    }

    /// The index splits and grows several times meanwhile.
    @Test
    void frozenCopyIsLookedUpOnAnotherThread_whileRowsComeAndGo() {
        int keys = 10_000;
        for (int i = 0; i < keys; i++)
            rows.put(Bytes.utf8("key:" + i), row(8, i));
        var copy = rows.freeze();
        var changes = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 10 * keys; i++) {
                if (i % 2 == 0) rows.remove(Bytes.utf8("key:" + i / 2));
                rows.put(Bytes.utf8("key:" + (keys + i)), row(8, i));
            }
        });
        for (boolean isLast = false; !isLast;) {
            isLast = changes.isDone();
            for (int i = 0; i < 2 * keys; i++)
                assertEquals(i < keys ? row(8, i) : null, copy.get(Bytes.utf8("key:" + i)));
        }
        changes.join();
        assertTrue(rows.frozenBytes() > 0);
        copy.releaser().run();
        assertEquals(0, rows.frozenBytes());
    }

    /// The same object is returned, and released when the row is deleted.
    @Test
    void largeValueIsNotCopied() {
        var key = Bytes.utf8("k");
        var row = row(1 << 20, 1);
        put(key, row);
        var found = rows.get(key);
        assertSame(row.value(), found == null ? null : found.value());
        for (int i = 2; i < 100; i++)
            put(key, row(5_000, i));
        assertTrue(rows.heapBytes() <= 5_000 + 2 * Chunks.BYTES, rows.heapBytes() + " bytes");
        put(key, row(1, 100));
        put(key, row(5_000, 101));
        remove(key);
        assertNull(rows.get(key));
        assertTrue(rows.heapBytes() <= 2 * Chunks.BYTES, rows.heapBytes() + " bytes");
        assertIsTheModel("after all");
    }
}
