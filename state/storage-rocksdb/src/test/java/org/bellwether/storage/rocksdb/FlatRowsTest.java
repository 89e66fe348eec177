package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/// Compares the rows with a sorted map, and their batch with RocksDB's own.
class FlatRowsTest {
    /// Around the lengths at which a length field needs another byte, a row gets an array of its own, or an array is
    /// full.
    private static final int[] LENGTHS = {0, 1, 60, 127, 128, 5_000, 16_300, 16_384, 70_000,
            300_000};

    private final FlatRows rows = new FlatRows();
    private final TreeMap<Bytes, @Nullable Versioned> model = new TreeMap<>();
    private SplittableRandom random = new SplittableRandom(1);

    @BeforeAll
    static void load() {
        RocksDB.loadLibrary();
    }

    /// Uses few different bytes, including the lowest and the highest, so that many keys share a prefix or are
    /// prefixes of others.
    private Bytes key(String begin) {
        var key = new StringBuilder(begin);
        for (int i = random.nextInt(12); i > 0; i--)
            key.append("\0a\u007f".charAt(random.nextInt(3)));
        var bytes = Bytes.utf8(key.toString()).array().clone();
        for (int i = begin.length(); i < bytes.length; i++) {
            if (bytes[i] == 0x7f) bytes[i] = (byte) 0xff;
        }
        return Bytes.wrap(bytes);
    }

    private @Nullable Versioned value() {
        if (random.nextInt(5) == 0) return null;
        int longest = LENGTHS[random.nextInt(random.nextInt(20) == 0 ? LENGTHS.length : 5)];
        var value = new byte[longest];
        random.nextBytes(value);
        return new Versioned(Bytes.wrap(value), new Revision(random.nextLong(1L << 40)),
                new Revision(random.nextLong(1L << 40)), 1 + random.nextInt(99),
                random.nextInt(3) == 0 ? 1 + random.nextLong(1L << 40) : Versioned.NEVER);
    }

    private void put(Bytes key, @Nullable Versioned value) {
        rows.put(key, value, false);
        model.put(key, value);
    }

    private void fill(int seed) {
        random = new SplittableRandom(seed);
        var begin = List.of("", "key:000", "x".repeat(200)).get(seed % 3);
        for (int i = random.nextInt(3_000); i > 0; i--)
            put(key(begin), value());
    }

    private List<Bytes> keysInOrder() {
        var keys = new ArrayList<Bytes>();
        for (int place : places())
            keys.add(rows.key(place));
        return keys;
    }

    private int[] places() {
        var order = rows.order();
        return IntStream.range(0, order.size()).map(order::place).toArray();
    }

    private void assertIsTheModel() {
        assertEquals(List.copyOf(model.keySet()), keysInOrder());
        for (int place : places())
            assertEquals(model.get(rows.key(place)), rows.value(place));
        model.forEach((key, value) -> {
            assertTrue(rows.contains(key));
            assertEquals(value, rows.get(key));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11})
    void rowsEqualThoseOfAModel(int seed) {
        fill(seed);
        assertIsTheModel();
        for (int i = 0; i < 100; i++) {
            var key = key("");
            int before = model.headMap(key, false).size();
            assertEquals(before, rows.order().rankOf(key));
            assertEquals(model.containsKey(key), rows.contains(key));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void batchEqualsTheOneOfRocksDb(int seed) throws RocksDBException {
        fill(seed);
        put(key("x".repeat(70_000)), row("short", 1));
        try (var theirs = new WriteBatch();
                var ours = new WriteBatch();
                var writer = new NativeBatch(ours)) {
            for (int place : places())
                rows.copy(place, writer, false);
            for (var row : model.entrySet()) {
                var value = row.getValue();
                if (value == null)
                    theirs.delete(Rows.key(row.getKey()));
                else
                    theirs.put(Rows.key(row.getKey()), Rows.value(value));
            }
            assertArrayEquals(theirs.data(), ours.data());
        }
    }

    /// The common prefix is longer than the part that is sorted as a number.
    @Test
    void keysWithALongCommonPrefixAreInOrder() {
        for (int i = 0; i < 20_000; i++)
            put(Bytes.utf8("k%016d".formatted(random.nextLong(1L << 50))), null);
        for (int i = 0; i < 300; i++)
            put(Bytes.utf8("k" + "0".repeat(i)), null);
        assertIsTheModel();
    }

    private static Versioned row(String value, long revision) {
        return new Versioned(Bytes.utf8(value), new Revision(revision), new Revision(revision), 1,
                Versioned.NEVER);
    }

    /// Only if the size stays the same. A deleted row has no space for a value.
    @Test
    void rowOfTheSameSizeIsOverwrittenInPlace() {
        var key = Bytes.utf8("k");
        put(key, row("one", 1));
        long once = rows.bytes();
        for (int i = 2; i < 50; i++)
            put(key, row("t" + i, 2));
        put(key, row("two", 2));
        long longer = rows.bytes();
        assertTrue(longer > once);
        for (int i = 10; i < 99; i++)
            put(key, row("t" + i, 2));
        assertEquals(longer, rows.bytes());
        assertEquals(row("t98", 2), rows.get(key));
        put(key, null);
        assertNull(rows.get(key));
        put(key, row("t10", 2));
        assertTrue(rows.bytes() > longer);
        assertIsTheModel();
    }

    @Test
    void newRowsAreEmpty() {
        assertEquals(0, rows.order().size());
        assertEquals(0, rows.order().rankOf(Bytes.EMPTY));
        assertEquals(0, rows.bytes());
        assertFalse(rows.contains(Bytes.EMPTY));
        assertNull(rows.get(Bytes.EMPTY));
    }
}
