package org.bellwether.machine.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.bellwether.api.Bytes;
import org.bellwether.api.LazyList;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.machine.views.AppliedKeyspace;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TableChecksum;
import org.bellwether.storage.View;
import org.junit.jupiter.api.Test;

/// Compares entries that are large enough to pack their rows with a map.
class ChangedRowsTest {
    private static final int KEYS = 120_000;

    private final Storage storage = new MemoryStorage();
    private final Map<Bytes, Versioned> expected = new HashMap<>();
    private final Random random = new Random(1);

    @Test
    void packedRowsCanBeReadChangedListedAndCommitted() {
        for (int entry = 0; entry < 2; entry++) {
            var rows = newEntry();
            changeRandomKeys(rows);
            try (var view = storage.view()) {
                assertEquals(expectedChecksum(), checksumOf(rows.over(view, storage.metadata())));
            }
            var finished = rows.finish(storage.metadata());
            assertInstanceOf(LazyList.class, finished.changes());
            assertEquals(rows.changedRows(), finished.changes().size());
            finished.commitTo(storage);
            assertEquals(expectedChecksum(), storage.metadata().checksum());
            expected.forEach((key, row) -> assertEquals(row, storage.get(key)));
        }
    }

    @Test
    void deletingAllRowsDropsThePackedOnes() {
        var rows = newEntry();
        changeRandomKeys(rows);
        rows.clear();
        assertEquals(0, rows.finish(storage.metadata()).changes().size());
    }

    private ChangedRows newEntry() {
        return new ChangedRows(storage, new AppliedKeyspace(storage).catalog(), 0);
    }

    private void changeRandomKeys(ChangedRows rows) {
        var key = Bytes.utf8("first");
        for (int i = 1; i <= KEYS; i++) {
            if (random.nextInt(10) > 0) {
                int number = random.nextInt(KEYS);
                key = Bytes.utf8(number + "k".repeat(number % 270));
            }
            assertEquals(expected.get(key), rows.get(key));
            var row = random.nextInt(5) == 0
                    ? null
                    : new Versioned(Bytes.utf8("v".repeat(random.nextInt(270))), new Revision(i),
                            new Revision(i + 1L), i + 2L, i % 50 == 0 ? i + 3 : Versioned.NEVER);
            rows.put(key, row);
            expected.compute(key, (_, _) -> row);
        }
    }

    private TableChecksum expectedChecksum() {
        var sum = new TableChecksum.Sum();
        expected.forEach(sum::add);
        return sum.checksum();
    }

    private static TableChecksum checksumOf(View view) {
        var sum = new TableChecksum.Sum();
        view.scan(Bytes.EMPTY, sum);
        return sum.checksum();
    }
}
