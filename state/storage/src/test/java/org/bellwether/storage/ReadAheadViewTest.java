package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadAheadViewTest {
    private final TreeMap<Bytes, @Nullable Versioned> rows = new TreeMap<>();
    private final View plain = new OverlayView(null, rows, CommitMetadata.NONE);

    private static Versioned row(int bytes) {
        return new Versioned(Bytes.wrap(new byte[bytes]), new Revision(1), new Revision(1), 1,
                Versioned.NEVER);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void pagesAreThoseOfTheViewBelow(long seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 6_000; i++)
            rows.put(Bytes.utf8(i % 3 + ":" + i), row(random.nextInt(500) == 0 ? 600_000 : i % 50));
        var view = new ReadAheadView(plain);
        var prefix = Bytes.EMPTY;
        Bytes from = null;
        for (int i = 0; i < 5_000; i++) {
            if (from == null || random.nextInt(100) == 0) {
                prefix = Bytes.utf8(random.nextInt(3) + ":");
                from = Bytes.utf8(prefix.toUtf8() + random.nextInt(10));
            } else if (random.nextInt(100) == 0) {
                prefix = Bytes.EMPTY;
            }
            int count = 1 + random.nextInt(40);
            var expected = new ArrayList<Bytes>();
            var found = new ArrayList<Bytes>();
            var next = plain.scanPrefix(prefix, from,
                    (key, _) -> expected.add(key) && expected.size() < count);

            assertEquals(next, view.scanPrefix(prefix, from,
                    (key, _) -> found.add(key) && found.size() < count));
            assertEquals(expected, found);
            from = next;
        }
    }

    @Test
    void aScanThatContinuesReadsAhead_andKeepsItsPage() {
        for (var key : List.of("a", "b", "c"))
            rows.put(Bytes.utf8(key), row(1));
        var view = new ReadAheadView(plain);
        view.scan(Bytes.EMPTY, (_, _) -> false);
        view.scan(View.after(Bytes.utf8("a")), (_, _) -> false);
        rows.clear();

        view.scan(View.after(Bytes.utf8("b")), (_, _) -> false);

        assertEquals(row(1), view.scannedRow(Bytes.utf8("c")));
        assertNull(view.scannedRow(Bytes.utf8("b")));
    }
}
