package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.TestCommits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Lookups in vain make the storage build filters of its keys, while it is written.
class AbsentKeysTest {
    private static final long SEED = Long.getLong("bellwether.seed", 1);

    @Test
    void noStoredKeyIsTakenForAbsent(@TempDir Path directory) {
        var random = new SplittableRandom(SEED);
        var known = new HashMap<Bytes, Versioned>();
        try (var storage = RocksStorage.open(directory,
                KilledWriter.small().withRowBytes(256 << 10))) {
            for (int turn = 1; turn <= 1_000; turn++) {
                boolean replaces = turn % 400 == 0;
                if (replaces) known.clear();
                var changed = new HashMap<Bytes, Change>();
                for (int i = 0; i < 4; i++) {
                    var key = key(random.nextInt(2_000));
                    var value = random.nextInt(3) == 0
                            ? null
                            : new Versioned(Bytes.wrap(new byte[128 * random.nextInt(8)]),
                                    Revision.NONE, new Revision(turn), 1);
                    changed.put(key, new Change(key, known.get(key), value));
                }
                changed.forEach((key, change) -> known.compute(key, (_, _) -> change.value()));
                var metadata = TestCommits.of(turn, new Revision(turn), known);
                if (replaces)
                    storage.replace(List.copyOf(changed.values()), metadata);
                else
                    storage.commit(List.copyOf(changed.values()), metadata);
                for (int i = 0; i < 200; i++) {
                    var key = key(random.nextInt(4_000));
                    assertEquals(known.get(key), storage.get(key), "seed " + SEED);
                }
            }
        }
    }

    @Test
    @Timeout(60)
    void filterFindsMostAbsentKeys(@TempDir Path directory) {
        var row = new Versioned(Bytes.EMPTY, Revision.NONE, new Revision(1), 1);
        var rows = IntStream.range(0, 1_000).boxed()
                .collect(Collectors.toMap(AbsentKeysTest::key, _ -> row));
        try (var storage = RocksStorage.open(directory, KilledWriter.small());
                var absent = new AbsentKeys(1 << 20)) {
            storage.commit(rows.keySet().stream().map(key -> new Change(key, null, row)).toList(),
                    TestCommits.of(1, new Revision(1), rows));
            while (absentAmong(absent, 1_000, 1_100) == 0)
                absent.missed(storage.database());

            assertEquals(0, absentAmong(absent, 0, 1_000));
            assertTrue(absentAmong(absent, 1_000, 11_000) > 9_800);
        }
    }

    @Test
    void keysBelowAllImportedOnesAreAbsent_untilAnotherWriteGoesBelowThem() {
        try (var absent = new AbsentKeys(1 << 20)) {
            absent.onTablesEmptied();
            absent.committed(List.of(added(7), added(5), added(6)), true);
            assertEquals(4, absentAmong(absent, 1, 5));
            assertEquals(0, absentAmong(absent, 5, 10));
            absent.committed(List.of(added(3)), false);
            assertEquals(0, absentAmong(absent, 3, 10));

            absent.onTablesEmptied();
            absent.forget();
            assertEquals(0, absentAmong(absent, 1, 10));
        }
    }

    private static Change added(int number) {
        return new Change(key(number), null,
                new Versioned(Bytes.EMPTY, Revision.NONE, new Revision(1), 1));
    }

    private static long absentAmong(AbsentKeys absent, int from, int end) {
        return IntStream.range(from, end).filter(i -> absent.isAbsent(key(i))).count();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k" + number);
    }
}
