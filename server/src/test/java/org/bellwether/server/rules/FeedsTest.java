package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Adopt;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.Expiry;
import org.bellwether.api.Feed;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.api.Step;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.api.Versioned;
import org.bellwether.api.WatchEvent;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.machine.history.FeedState;
import org.bellwether.machine.history.FeedStates;
import org.bellwether.machine.history.RevisionGap;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.LeaseRow;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.redis.RedisCommands;
import org.bellwether.storage.ForwardingStorage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A feed has each change of its prefixes until that is acknowledged, or else it needs a resync.
class FeedsTest {
    private static final String NAME = "search";
    private static final int MIB = 1024 * 1024;

    private final ReplicatedPair pair = new ReplicatedPair();

    @BeforeEach
    void upgrade() {
        pair.upgradeTo(RulesVersion.V11);
    }

    private static List<Bytes> bytes(String... texts) {
        return Stream.of(texts).map(Bytes::utf8).toList();
    }

    private void create(long bytesMax, String... prefixes) {
        pair.write(new FeedEdit.Create(NAME, bytes(prefixes), bytesMax)).orThrow();
    }

    private Revision put(String key, int bytes) {
        return pair.write(new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[bytes]))).orThrow()
                .at();
    }

    private void call(String line) {
        pair.write(new Command.DefinedCall(RedisCommands.call(line.split(" ", -1)))).orThrow();
    }

    private void acknowledge(HistoryPosition position) {
        pair.write(new FeedEdit.Acknowledge(NAME, position)).orThrow();
    }

    /// Reads the rows again, as a node does after a restart or a snapshot.
    private FeedStates stored() {
        var feeds = Catalog.read(RulesVersion.V11, pair.replicaTables::get).feeds();
        assertEquals(pair.leader.catalog().feeds(), feeds);
        return feeds;
    }

    private FeedState state() {
        return Objects.requireNonNull(stored().named(NAME));
    }

    private Feed feed() {
        return state().describe(pair.now());
    }

    private List<WatchEvent> backlog() {
        var feed = state();
        assertFalse(feed.hasLostAfter(feed.acknowledged()));
        var all = new ArrayList<WatchEvent>();
        for (var after = feed.acknowledged();;) {
            var changes = pair.replica.feedChanges(feed, after);
            if (changes.events().isEmpty()) break;
            all.addAll(changes.events());
            after = changes.through();
        }
        assertEquals(all.size(), feed().changes());
        return all;
    }

    private List<String> described() {
        return backlog().stream().map(each -> each.cause() + " " + each.key().toUtf8()).toList();
    }

    private long countRows(Bytes prefix) {
        long[] count = {0};
        try (var view = pair.replicaTables.view()) {
            view.scan(prefix, (key, _) -> key.startsWith(prefix) && ++count[0] > 0);
        }
        return count[0];
    }

    private long countPages() {
        return countRows(RowKeys.kindOf(RowKeys.ofFeedPage(0, 0)));
    }

    @Test
    void changesOfAllPrefixesStayForDays_whateverTheSettingsOfTheHistory() {
        put("a/early", 1);
        create(MIB, "a/", "b:");
        pair.set(Setting.HISTORY, "off");
        List.of("SET a/1 x", "SET c/other x", "HSET b:hash f v", "SET a/short x PX 10",
                "RENAME a/1 a/2", "DEL a/early").forEach(this::callOrWrite);
        pair.pass(Duration.ofDays(3));

        assertEquals(List.of("set a/1", "hset b:hash", "set a/short", "rename_to a/2",
                "rename_from a/1", "del a/early", "expired a/short"), described());
        assertEquals(3, feed().lag().toDays());
    }

    private void callOrWrite(String line) {
        var words = bytes(line.split(" ", -1));
        switch (words.getFirst().toUtf8()) {
            case "SET" -> pair.write(new Command.Put(words.get(1), words.get(2),
                    words.size() > 3 ? new Expiry.In(10) : Expiry.NEVER)).orThrow();
            case "RENAME" ->
                pair.write(new Command.Rename(words.get(1), words.get(2), true)).orThrow();
            case "DEL" -> pair.write(new Command.Delete(words.get(1))).orThrow();
            default -> call(line);
        }
    }

    @Test
    void eachAcknowledgementLeavesExactlyTheLaterChanges_andFreesTheOthers() {
        var random = new Random(1);
        create(Feed.DEFAULT_BYTES_MAX, "a/");
        for (int i = 0; i < 300; i++) {
            pair.write(new Command.Batch(IntStream
                    .range(0, 1 + random.nextInt(4)).<Command.Single>mapToObj(
                            key -> new Command.Put(Bytes.utf8("a/" + key),
                                    Bytes.wrap(new byte[random.nextInt(10) == 0 ? 70_000 : 20])))
                    .toList())).orThrow();
        }
        var expected = backlog();
        while (!expected.isEmpty()) {
            int done = Math.min(expected.size(), 1 + random.nextInt(40));
            acknowledge(expected.get(done - 1).position());
            acknowledge(HistoryPosition.after(Revision.NONE));
            expected = expected.subList(done, expected.size());
            assertEquals(expected, backlog());
        }
        pair.pass(Duration.ZERO);

        assertEquals(0, feed().bytes());
        assertEquals(0, countPages());
    }

    @Test
    void valuesAndWritesAboveTheLimitsOfTheHistoryAreWhole() {
        create(Feed.DEFAULT_BYTES_MAX, "a/");
        var value = new byte[MIB];
        new Random(2).nextBytes(value);
        for (int i = 0; i < 3; i++) {
            pair.write(new Command.Edit(Bytes.utf8("a/large"),
                    new Amendment.Append(Bytes.wrap(value)))).orThrow();
        }
        var whole = Objects.requireNonNull(backlog().getLast().after()).value().value().array();
        assertArrayEquals(value, Arrays.copyOfRange(whole, 2 * MIB, 3 * MIB));
        acknowledge(backlog().getLast().position());

        // The changes are 18 MiB in one revision.
        pair.write(new Command.Transaction(List.of(), IntStream.range(0, 6)
                .<Step>mapToObj(i -> new Command.Copy(Bytes.utf8("a/large"), Bytes.utf8("a/" + i),
                        true))
                .toList())).orThrow();

        assertEquals(6, backlog().size());
        for (var event : backlog())
            assertArrayEquals(whole, Objects.requireNonNull(event.after()).value().value().array());
    }

    @Test
    void writeWhoseCopiesAreTooLargeIsRefused_andLeavesNoGap() {
        create(Feed.DEFAULT_BYTES_MAX, "a/");
        createOthers(31);
        assertInstanceOf(Outcome.Refused.class,
                pair.write(new FeedEdit.Create("one-more", bytes("a/"))));

        var outcome = pair.write(new Command.Edit(Bytes.utf8("a/large"),
                new Amendment.Overwrite(3 * MIB, Bytes.utf8("x"))));
        put("a/small", 1);

        assertTrue(outcome instanceof Outcome.Refused(Refusal.OverLimit _), outcome::toString);
        assertEquals(List.of("set a/small"), described());
    }

    @ParameterizedTest
    @ValueSource(strings = {"end", "revoke", "once"})
    void leaseEnds_andFeedsWhoseCopiesAreTooLargeNeedAResync(String how) {
        pair.write(new LeaseEdit.Grant(7, 60_000, "")).orThrow();
        // The copies exceed the limit only with their content types.
        var traits = new Traits(7, "t".repeat(256), "");
        var keys = keys(1_900, 1_000);
        for (var key : keys)
            pair.write(Txn.of(new Txn.Put(key, Bytes.EMPTY, traits))).orThrow();
        pair.write(Txn.of(new Txn.Put(Bytes.utf8("b/1"), Bytes.EMPTY, traits))).orThrow();
        create(Feed.DEFAULT_BYTES_MAX, "b/");
        createOthers(31);

        var revoke = new LeaseEdit.Revoke(7, "");
        var ended = pair.write(switch (how) {
            case "revoke" -> revoke;
            case "once" -> Once.of(revoke);
            default -> new LeaseEdit.End(7, serialOf(7));
        }).orThrow().at();

        assertTrue(stored().backlogBytes() <= Limits.CHANGED_BYTES_MAX);
        assertEquals(1, backlog().size());
        var others = stored().live().stream().filter(feed -> !feed.name().equals(NAME)).toList();
        var lost = others.stream().filter(feed -> feed.hasLostAfter(feed.acknowledged())).toList();
        assertTrue(!lost.isEmpty() && lost.size() < others.size(), lost.size() + " are lost");
        for (var feed : others) {
            boolean isLost = lost.contains(feed);
            assertEquals(isLost ? 0 : keys.size(), feed.describe(pair.now()).changes());
            assertEquals(isLost, feed.goneThrough().equals(ended));
        }
        var name = lost.getFirst().name();
        pair.write(new FeedEdit.Acknowledge(name, HistoryPosition.after(ended))).orThrow();
        put("a/later", 1);
        var resumed = Objects.requireNonNull(stored().named(name)).describe(pair.now());
        assertFalse(resumed.needsResync());
        assertEquals(1, resumed.changes());
    }

    private long serialOf(long lease) {
        var rows = ChangedKeyspace.forDryRun(pair.tables, pair.leader.catalog(), pair.now());
        return Objects.requireNonNull(LeaseRow.find(rows, lease)).serial();
    }

    private static List<Bytes> keys(int count, int keyBytes) {
        return IntStream.range(0, count)
                .mapToObj(i -> Bytes.utf8(("a/%0" + (keyBytes - 2) + "d").formatted(i))).toList();
    }

    private void createOthers(int count) {
        for (int i = 1; i <= count; i++)
            pair.write(new FeedEdit.Create("f" + i, bytes("a/"))).orThrow();
    }

    @Test
    void keysThatExpireTogetherAreCopiedInSeveralEntries() {
        var keys = keys(Limits.DUE_KEYS_MAX, 4_000);
        for (var key : keys)
            pair.write(new Command.Put(key, Bytes.EMPTY, new Expiry.In(1_000))).orThrow();
        create(Feed.DEFAULT_BYTES_MAX, "a/");
        createOthers(31);
        while (pair.tables.expiredKeys(pair.now().elapsedMillis(), keys.size()).size() < keys
                .size())
            put("other", 1);

        pair.append(entry -> entry.removeDue(keys));
        assertTrue(stored().backlogBytes() < 2 * NodeLimits.ENTRY_WORK_BYTES);
        pair.pass(Duration.ZERO);
        assertEquals(keys.size(), backlog().size());
    }

    @Test
    void elementsOfACollectionAreNotCopied_andDoNotCountForThatLimit() {
        create(Feed.DEFAULT_BYTES_MAX, "a/");
        createOthers(31);
        for (int i = 0; i < 30; i++)
            call("HSET a/hash field" + i + " " + "v".repeat(40));

        var increment = new Command.DefinedCall(RedisCommands.call("HINCRBY", "a/hash", "n", "1"));
        pair.write(new Command.Transaction(List.of(), Collections.nCopies(2_000, increment)))
                .orThrow();

        assertEquals(2_030, backlog().size());
    }

    @Test
    void beyondItsLimitAFeedNeedsAResync_untilThatIsAcknowledged() {
        create(10_000, "a/");
        var early = put("a/1", 6_000);
        assertFalse(feed().needsResync());
        var lost = put("a/2", 6_000);
        put("a/3", 1);

        acknowledge(HistoryPosition.after(early));
        assertTrue(feed().needsResync());
        acknowledge(HistoryPosition.after(lost));
        assertEquals(List.of("set a/3"), described());
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL", "FLUSHDB", "SWAPDB 0 1", "restore", "import"})
    void changesWithoutEventsNeedAResync(String how) {
        create(MIB, "a/");
        var seen = put("a/1", 1);
        acknowledge(HistoryPosition.after(seen));
        var resumed = new Revision(1_000);
        switch (how) {
            case "FLUSHALL" -> pair.write(new Command.Clear()).orThrow();
            case "restore" -> pair.write(new NoteEdit("revision-gaps", "",
                    new RevisionGap(seen, resumed).addTo(Settings.DEFAULT).note("revision-gaps")))
                    .orThrow();
            case "import" -> pair.write(new Adopt(new NoteEdit(Settings.IMPORT, "", ""), resumed,
                    List.of(), List.of(), List.of())).orThrow();
            default -> call(how);
        }

        assertTrue(feed().needsResync());
    }

    @Test
    void flushOfAnotherDatabaseKeepsTheBacklog() {
        create(MIB, "");
        pair.write(new Command.InDatabase(1, new Command.Put(Bytes.utf8("other"), Bytes.EMPTY)))
                .orThrow();
        put("a", 1);
        callOrWrite("DEL a");
        pair.write(new Command.InDatabase(1,
                new Command.DefinedCall(RedisCommands.call("FLUSHDB")))).orThrow();
        pair.pass(Duration.ZERO);

        assertEquals(List.of("set a", "del a"), described());
    }

    @Test
    void deletedFeedLeavesNoRows_andItsNameBeginsAnew() {
        create(Feed.DEFAULT_BYTES_MAX, "a/");
        var old = HistoryPosition.after(put("a/1", 500_000));
        put("a/2", 500_000);
        pair.write(new FeedEdit.Delete(NAME)).orThrow();
        assertTrue(countPages() > 0);
        create(MIB, "b/");
        put("b/1", 1);

        assertEquals(List.of("set b/1"), described());
        assertTrue(state().hasLostAfter(old));
        pair.write(new FeedEdit.Delete(NAME)).orThrow();
        pair.pass(Duration.ZERO);
        assertEquals(0, countPages() + countRows(RowKeys.FEEDS));
    }

    @Test
    void editsThatDoNotFitAreRefused() {
        create(MIB, "a/", "b/");
        var now = HistoryPosition.after(put("a/1", 1));

        assertRefused(Refusal.Conflict.class, new FeedEdit.Create(NAME, bytes("a/")));
        assertRefused(Refusal.NoFeed.class, new FeedEdit.Acknowledge("other", now));
        assertRefused(Refusal.Forbidden.class, new FeedEdit.Acknowledge(NAME, now, bytes("a")));
        assertRefused(Refusal.NotYet.class,
                new FeedEdit.Acknowledge(NAME, HistoryPosition.after(now.revision().next())));
        create(2 * MIB, "b/", "a/");
        create(0, "a/", "b/");
        assertEquals(2 * MIB, feed().bytesMax());
        assertEquals(List.of("set a/1"), described());
    }

    @Test
    void clusterOfTheLastReleaseGetsNoNewMutation() {
        var old = new ReplicatedPair();
        old.upgradeTo(RulesVersion.V10);

        for (var command : List.of(new FeedEdit.Create(NAME, bytes("a/")),
                new ExpectWatch(KeyRange.withPrefix(Bytes.utf8("a/")))))
            assertInstanceOf(Outcome.Refused.class, old.write(command));
        assertEquals(0, old.tables.metadata().keys());
    }

    private void assertRefused(Class<? extends Refusal> kind, FeedEdit edit) {
        assertInstanceOf(kind, assertInstanceOf(Outcome.Refused.class, pair.write(edit)).why());
    }

    @Test
    void backlogAddsNoWorkToAWrite() {
        create(Feed.DEFAULT_BYTES_MAX, "a/");
        put("a/1", 100);
        long rowsAtFirst = rowsOfAWrite();
        for (int i = 0; i < 2_000; i++)
            put("a/1", 100);

        assertEquals(rowsAtFirst, rowsOfAWrite());
    }

    /// Returns the number of rows that a write reads or changes, with the end of its entry.
    private long rowsOfAWrite() {
        long[] rows = {0};
        var counting = new ForwardingStorage(pair.replicaTables) {
            @Override
            public @Nullable Versioned get(Bytes key) {
                rows[0]++;
                return super.get(key);
            }
        };
        var keyspace = ChangedKeyspace.forDryRun(counting, pair.replica.catalog(), pair.now());
        keyspace.write(0, Bytes.utf8("a/1"), new ChangedKeyspace.RowValue(Bytes.EMPTY, false),
                Versioned.NEVER);
        keyspace.advance();
        int changed = keyspace.finish(0, RulesVersion.V11, false).changes().size();
        return rows[0] + changed;
    }
}
