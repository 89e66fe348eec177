package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowOrderTest {
    private static final Versioned ROW = new Versioned(Bytes.EMPTY, new Revision(1),
            new Revision(1), 1, Versioned.NEVER);

    private static void assertSorts(SortedSet<Bytes> keys, SplittableRandom random) {
        var shuffled = new ArrayList<>(keys);
        for (int i = shuffled.size(); i > 1; i--)
            shuffled.add(shuffled.remove(random.nextInt(i)));
        var rows = new MemoryRows();
        for (var key : shuffled)
            rows.put(key, ROW);
        var frozen = rows.freeze().records;
        var order = new RowOrder(frozen, frozen.places(Bytes.EMPTY));
        var sorted = new ArrayList<Bytes>();
        for (int rank = 0; rank < order.size(); rank++)
            sorted.add(frozen.key(order.place(rank)));
        assertEquals(new ArrayList<>(keys), sorted);
        for (int i = 0; i < keys.size(); i += 100)
            assertEquals(i, order.rankOf(sorted.get(i)));
    }

    /// Short keys of few bytes: many are prefixes of others, and many differ only in zero bytes at the end.
    @ParameterizedTest
    @ValueSource(ints = {1, 10, 100, 1_000, 10_000})
    void keysWithZeroBytesAreInOrder(int count) {
        var random = new SplittableRandom(count);
        var bytes = new byte[]{0, 0, 0, 1, 'a', (byte) 0xff};
        var keys = new TreeSet<Bytes>();
        for (int i = 0; i < count; i++) {
            var key = new byte[random.nextInt(16)];
            for (int at = 0; at < key.length; at++)
                key[at] = bytes[random.nextInt(bytes.length)];
            keys.add(Bytes.wrap(key));
        }
        assertSorts(keys, random);
    }

    @Test
    void longKeysThatDifferLateAreInOrder() {
        var keys = new TreeSet<Bytes>();
        for (int i = 0; i < 3_000; i++) {
            keys.add(Bytes.utf8("a".repeat(i) + "b"));
            keys.add(Bytes.utf8("a".repeat(3_000) + i));
        }
        assertSorts(keys, new SplittableRandom(1));
    }
}
