package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeCommitTest {
    private static final int KEYS = 1_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void readersSeeTheWholeCommit_afterAnyNumberOfSlices(long seed) {
        var random = new Random(seed);
        var sliced = new MemoryStorage();
        var whole = new MemoryStorage();
        for (int index = 1; index <= 8; index++) {
            var changes = changes(whole, random);
            var metadata = CommitMetadata.NONE.withAppliedIndex(index);
            whole.commit(changes, metadata);
            sliced.commit(sliced.prepare(changes), metadata);
            assertTrue(sliced.isSettling());
            try (var early = sliced.view(); var expected = whole.view()) {
                for (int slices = random.nextInt(12); slices > 0; slices--) {
                    sliced.settle();
                    long deadline = deadline(random);
                    int count = random.nextInt(1, 100);
                    assertEquals(whole.expiredKeys(deadline, count),
                            sliced.expiredKeys(deadline, count));
                    for (int i = 0; i < KEYS; i++)
                        assertEquals(whole.get(key(i)), sliced.get(key(i)));
                }
                try (var late = sliced.view()) {
                    assertEquals(expected.digest(), early.digest());
                    assertEquals(expected.digest(), late.digest());
                }
            }
        }
    }

    /// With one pass for each search, this takes many minutes.
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void searchesPassOverReplacedDeadlinesOnlyOnce() {
        var storage = new MemoryStorage();
        var row = new Versioned(Bytes.EMPTY, Revision.NONE, Revision.NONE, 1, 1);
        var keys = IntStream.range(0, 30_000).mapToObj(LargeCommitTest::key).toList();
        storage.commit(keys.stream().map(key -> new RowStorage.Change(key, null, row)).toList(),
                CommitMetadata.NONE.withAppliedIndex(1));
        var deletes = keys.stream().map(key -> new RowStorage.Change(key, row, null)).toList();
        storage.commit(storage.prepare(deletes), CommitMetadata.NONE.withAppliedIndex(2));

        for (int i = 0; i < 100_000; i++)
            assertEquals(List.of(), storage.expiredKeys(1, 1));
    }

    /// Returns a duration or a date.
    private static long deadline(Random random) {
        return random.nextInt(1, 100) | (random.nextBoolean() ? Long.MIN_VALUE : 0);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key:" + number);
    }

    private static List<RowStorage.Change> changes(Storage storage, Random random) {
        return random.ints(KEYS / 2, 0, KEYS).distinct().mapToObj(LargeCommitTest::key).map(key -> {
            var row = new Versioned(key(random.nextInt()), Revision.NONE, Revision.NONE, 1,
                    random.nextBoolean() ? Versioned.NEVER : deadline(random));
            return new RowStorage.Change(key, storage.get(key),
                    random.nextInt(4) == 0 ? null : row);
        }).toList();
    }
}
