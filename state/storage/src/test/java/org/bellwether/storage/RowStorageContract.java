package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The contract of [RowStorage], and what the tests of all storages share.
abstract class RowStorageContract {
    static final Bytes A = Bytes.utf8("a");
    static final Bytes B = Bytes.utf8("b");
    static final Bytes C = Bytes.utf8("c");
    private static final int KEYS = 60;

    @SuppressWarnings("NullAway.Init")
    Storage storage;

    /// Opens the storage: empty at first, and later with the data that it has kept.
    protected abstract Storage open();

    @BeforeEach
    void start() {
        storage = open();
    }

    @AfterEach
    void end() {
        storage.close();
    }

    void reopen() {
        storage.close();
        storage = open();
    }

    static Versioned value(long revision) {
        return new Versioned(Bytes.utf8("v" + revision), new Revision(revision),
                new Revision(revision), 1);
    }

    static List<Change> put(Bytes key, long revision) {
        return List.of(TestCommits.change(key, value(revision)));
    }

    void commit(long applied, List<Change> changes) {
        TestCommits.commit(storage, changes, applied, new Revision(applied));
    }

    static NavigableMap<Bytes, Versioned> contents(View view) {
        var contents = new TreeMap<Bytes, Versioned>();
        assertNull(view.scan(Bytes.EMPTY, (key, value) -> {
            assertTrue(contents.isEmpty() || contents.lastKey().compareTo(key) < 0,
                    "keys come in order, and once");
            contents.put(key, value);
            return true;
        }));
        assertEquals(contents.size(), view.metadata().keys());
        return contents;
    }

    NavigableMap<Bytes, Versioned> contents() {
        try (var view = storage.view()) {
            assertEquals(storage.appliedIndex(), view.appliedIndex());
            assertEquals(storage.revision(), view.revision());
            assertEquals(storage.metadata().keys(), view.metadata().keys());
            return contents(view);
        }
    }

    long flush() {
        try (var now = storage.view()) {
            return storage.flush(now);
        }
    }

    // Keys and values.

    @Test
    void newStorageIsEmpty() {
        assertNull(storage.get(A));
        assertEquals(0, storage.appliedIndex());
        assertEquals(0, storage.durableIndex());
        assertEquals(Revision.NONE, storage.revision());
        assertEquals(0, storage.metadata().keys());
        assertEquals(Map.of(), contents());
        assertFalse(storage.isCongested());
    }

    @Test
    void commitIsAtomic() {
        TestCommits.commit(storage,
                List.of(TestCommits.change(A, value(1)), TestCommits.change(B, value(2))), 5,
                new Revision(2));
        assertEquals(value(1), storage.get(A));
        assertEquals(5, storage.appliedIndex());
        assertEquals(new Revision(2), storage.revision());
        TestCommits.commit(storage,
                List.of(TestCommits.change(A, null), TestCommits.change(B, value(3))), 6,
                new Revision(3));
        assertNull(storage.get(A));
        assertEquals(value(3), storage.get(B));
        assertEquals(1, storage.metadata().keys());
    }

    @Test
    void appliedIndexMustIncrease() {
        TestCommits.commit(storage, List.of(), 5, Revision.NONE);
        var change = put(A, 1);
        assertThrows(IllegalArgumentException.class,
                () -> TestCommits.commit(storage, change, 5, new Revision(1)));
        assertThrows(IllegalArgumentException.class,
                () -> TestCommits.commit(storage, change, 4, new Revision(1)));
        assertNull(storage.get(A), "a refused commit changes nothing");
        assertEquals(0, storage.metadata().keys());
    }

    @Test
    void deletingAnAbsentKeyIsNoError() {
        TestCommits.commit(storage, List.of(TestCommits.change(A, null)), 1, Revision.NONE);
        assertEquals(0, storage.metadata().keys());
    }

    @Test
    void lastChangeOfAKeyInACommitWins() {
        commit(1,
                List.of(TestCommits.change(A, value(1)), TestCommits.change(A, null),
                        TestCommits.change(A, value(2)),
                        TestCommits.change(B, value(1)), TestCommits.change(B, null)));
        assertEquals(Map.of(A, value(2)), contents());
        assertEquals(1, storage.metadata().keys());
    }

    /// Existing, deleted and unknown keys.
    @Test
    void prefetchChangesNothing() {
        storage.prefetch(List.of(A, B));
        commit(1, put(A, 1));
        commit(2, put(B, 2));
        commit(3, List.of(TestCommits.change(B, null)));
        storage.prefetch(List.of(A, B, Bytes.EMPTY, A));
        assertEquals(value(1), storage.get(A));
        assertNull(storage.get(B));
        assertEquals(Map.of(A, value(1)), contents());
    }

    @Test
    void valueKeepsItsHistory() {
        var kept = new Versioned(Bytes.EMPTY, new Revision(3), new Revision(Long.MAX_VALUE),
                Long.MAX_VALUE);
        commit(1, List.of(TestCommits.change(A, kept)));
        assertEquals(kept, storage.get(A));
        assertEquals(Map.of(A, kept), contents());
    }

    @Test
    void largestKeysAndValuesAreStored() {
        var key = Bytes.wrap(filled(8 * 1024, -1));
        var value = new Versioned(Bytes.wrap(filled(1 << 20, 7)), new Revision(1), new Revision(1),
                1);
        commit(1, List.of(TestCommits.change(key, value)));
        assertEquals(value, storage.get(key));
        assertEquals(Map.of(key, value), contents());
    }

    private static byte[] filled(int length, int with) {
        var bytes = new byte[length];
        Arrays.fill(bytes, (byte) with);
        return bytes;
    }

    @Test
    void closingTwiceHasNoEffect() {
        commit(1, put(A, 1));
        storage.close();
        storage.close();
        assertEquals(1, storage.appliedIndex());
        assertEquals(new Revision(1), storage.revision());
        assertEquals(1, storage.metadata().keys());
    }

    // Expiry.

    static Versioned expiring(long at) {
        return new Versioned(Bytes.utf8("v"), new Revision(1), new Revision(1), 1, at);
    }

    void putExpiring(long applied, Bytes key, long at) {
        commit(applied, List.of(TestCommits.change(key, expiring(at))));
    }

    @Test
    void expiredKeysAreOrderedByTime() {
        putExpiring(1, A, 300);
        putExpiring(2, B, 100);
        putExpiring(3, C, 200);
        commit(4, List.of(TestCommits.change(Bytes.utf8("d"), value(4))));
        assertEquals(List.of(), storage.expiredKeys(99, 10));
        assertEquals(List.of(B), storage.expiredKeys(100, 10));
        assertEquals(List.of(B, C), storage.expiredKeys(299, 10));
        assertEquals(List.of(B, C, A), storage.expiredKeys(Long.MAX_VALUE - 1, 10));
        assertEquals(List.of(B, C), storage.expiredKeys(1_000, 2));
        assertEquals(expiring(300), storage.get(A));
        assertEquals(4, contents().size(), "the storage itself removes nothing");
    }

    @Test
    void changedExpiryTimeReplacesTheOldOne() {
        putExpiring(1, A, 100);
        putExpiring(2, A, 500);
        assertEquals(List.of(), storage.expiredKeys(100, 10));
        assertEquals(List.of(A), storage.expiredKeys(500, 10));
        commit(3, List.of(TestCommits.change(A, value(3))));
        assertEquals(List.of(), storage.expiredKeys(500, 10));
        putExpiring(4, A, 100);
        commit(5, List.of(TestCommits.change(A, null)));
        assertEquals(List.of(), storage.expiredKeys(500, 10));
    }

    @Test
    void keysWithTheSameExpiryTimeAreOrderedByKey() {
        putExpiring(1, C, 100);
        putExpiring(2, A, 100);
        putExpiring(3, B, 100);
        assertEquals(List.of(A, B, C), storage.expiredKeys(100, 10));
    }

    /// Searches for expired keys, as a leader does, while keys are added and deleted.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void expiredKeysAreFoundRepeatedly(long seed) {
        var random = new SplittableRandom(seed);
        var ends = new TreeMap<Bytes, Long>();
        for (int i = 1; i <= 500; i++) {
            var key = Bytes.utf8("k" + random.nextInt(20));
            var old = storage.get(key);
            boolean stays = random.nextInt(4) > 0;
            long end = (long) i + random.nextInt(60);
            commit(i, List.of(new Change(key, old, stays ? expiring(end) : null)));
            if (stays)
                ends.put(key, end);
            else
                ends.remove(key);
            long now = i;
            var due = ends.entrySet().stream().filter(each -> each.getValue() <= now)
                    .sorted(Map.Entry.<Bytes, Long>comparingByValue()
                            .thenComparing(Map.Entry.comparingByKey()))
                    .map(Map.Entry::getKey).limit(3).toList();
            assertEquals(due, storage.expiredKeys(now, 3), "seed " + seed + ", " + i);
        }
    }

    @Test
    void replaceDeletesOnlyOldRows() {
        putExpiring(1, A, 100);
        commit(2, put(B, 2));
        try (var before = storage.view()) {
            var metadata = new CommitMetadata(3, new Revision(3), 1, Stamp.NONE,
                    TableChecksum.NONE);
            assertThrows(IllegalArgumentException.class, () -> storage.replace(List.of(),
                    new CommitMetadata(2, new Revision(3), 1, Stamp.NONE, TableChecksum.NONE)));
            storage.replace(List.of(), metadata);
            assertEquals(metadata, storage.metadata());
            assertEquals(Map.of(), contents());
            assertEquals(List.of(), storage.expiredKeys(1_000, 10));
            assertEquals(2, contents(before).size(), "a view stays as it is");
        }
        commit(4, put(A, 4));
        var sum = new TableChecksum.Sum();
        sum.add(C, expiring(50));
        storage.replace(List.of(new Change(C, null, expiring(50))),
                new CommitMetadata(5, new Revision(5), 1, Stamp.NONE, sum.checksum()));
        assertNull(storage.get(A));
        assertEquals(Map.of(C, expiring(50)), contents());
        assertEquals(List.of(C), storage.expiredKeys(50, 10));
        flush();
        reopen();
        if (storage.appliedIndex() == 5) assertEquals(Map.of(C, expiring(50)), contents());
    }

    static Bytes randomKey(SplittableRandom random) {
        return Bytes.utf8("k" + random.nextInt(KEYS));
    }

    static List<Change> randomChanges(SplittableRandom random,
            Map<Bytes, Versioned> model, long index) {
        var changes = new ArrayList<Change>();
        for (int i = random.nextInt(5); i > 0; i--) {
            var key = randomKey(random);
            if (random.nextInt(3) == 0) {
                changes.add(TestCommits.change(key, null));
                model.remove(key);
            } else {
                var value = new Versioned(Bytes.utf8("x".repeat(random.nextInt(30))),
                        new Revision(random.nextInt(100)), new Revision(index),
                        random.nextInt(100));
                changes.add(TestCommits.change(key, value));
                model.put(key, value);
            }
        }
        return changes;
    }
}
