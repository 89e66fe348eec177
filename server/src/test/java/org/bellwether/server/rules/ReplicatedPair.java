package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Revision;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.WatchEvent;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.OutcomeFields;
import org.bellwether.machine.DirectHost;
import org.bellwether.machine.Layers;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.Payload;
import org.bellwether.machine.WriteLimits;
import org.bellwether.machine.keyspace.HistoryRetention;
import org.bellwether.machine.keyspace.Items;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.range.RangePage;
import org.bellwether.machine.range.SortedKeys;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.views.HistoryCursor;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;

/// The state machine of a leader, and that of a replica which replays its mutations and serves the
/// reads. Both must have the same rows after each entry.
final class ReplicatedPair implements HistoryCursor.PageSource {
    static final WriteLimits LIMITS = new WriteLimits(
            Limits.DEFAULT.forWritesOf(Limits.WRITE_BYTES_MIN), 512 * 1024);

    final MemoryStorage tables = new MemoryStorage();
    final MemoryStorage replicaTables = new MemoryStorage();
    final Machine leader = ProgramParts.newMachine(tables);
    final Machine replica = ProgramParts.newMachine(replicaTables);
    private long millis = 1_800_000_000_000L;

    Stamp now() {
        return new Stamp(millis, millis);
    }

    void upgradeTo(int version) {
        var upgrade = Payload.upgrade(version, now());
        long index = tables.appliedIndex() + 1;
        leader.apply(index, upgrade);
        replica.apply(index, upgrade);
    }

    void set(Setting setting, String value) {
        write(new SettingsEdit(Map.of(setting, value))).orThrow();
    }

    Outcome write(Command command) {
        var outcome = new ArrayList<Outcome>();
        append(entry -> outcome.add(entry.perform(
                CommandCodec.decode(CommandCodec.encode(command), leader.calls()),
                (_, _) -> Bytes.EMPTY)));
        var encoded = new FieldWriter(64);
        OutcomeFields.write(encoded, outcome.getFirst());
        return OutcomeFields.read(new FieldReader(encoded.toBytes()));
    }

    void append(Consumer<OpenEntry> work) {
        millis++;
        var layers = new Layers(leader, tables);
        var entry = leader.open(layers, now(), LIMITS, new DirectHost(layers)).get();
        work.accept(entry);
        var executed = entry.finish();
        long index = tables.appliedIndex() + 1;
        assertTrue(leader.commitLayer(index, Objects.requireNonNull(executed.layer())));
        replica.apply(index, MutationPayload.whole(executed.stamp(), executed.mutations()));
        assertEquals(tables.metadata(), replicaTables.metadata());
    }

    /// Advances the clocks, and removes all that is due.
    void pass(Duration time) {
        millis += time.toMillis();
        for (int ticks = 0; !tables.expiredKeys(millis, 1).isEmpty()
                || new HistoryRetention(leader.catalog(), now()).isDue()
                || leader.catalog().feeds().deadBytes() > 0; ticks++) {
            assertTrue(ticks < 1_000, "the removal has no end");
            append(entry -> entry.removeDue(tables.expiredKeys(millis, Limits.DUE_KEYS_MAX)));
        }
    }

    /// Adds a range to the replica's index.
    void index(KeyRange range) {
        replica.rangeIndex().limitTo(Long.MAX_VALUE);
        var target = replica.rangeIndex().begin(range, replica.catalog(), 0);
        SortedKeys[] keys = {SortedKeys.EMPTY};
        try (var view = new KeyView(replicaTables.view(), replica.catalog())) {
            view.scanRange(target.range(), false, (key, row) -> {
                if (Items.isString(row)) keys[0] = keys[0].with(key, row.expires());
                return true;
            });
        }
        target.fill(keys[0]);
        assertNotNull(replica.rangeIndex().keysOf(range));
    }

    /// A view and the index must give the same answer.
    Outcome read(RangeRead read) {
        try (var view = replicaTables.view()) {
            var scanned = RangePage.of(view, read);
            var lookedUp = replica.readRange(read, TurnBudget.unlimited());
            if (lookedUp != null) assertEquals(scanned, lookedUp, read::toString);
            return scanned;
        }
    }

    List<WatchEvent> changes(KeyRange range, Revision after) {
        var cursor = new HistoryCursor(replica.catalog().histories(), range,
                HistoryPosition.after(after), this);
        var changes = new ArrayList<WatchEvent>();
        while (cursor.hasNext())
            changes.add(cursor.next());
        changes.removeIf(change -> !range.contains(change.key()));
        return changes;
    }

    @Override
    public List<WatchEvent> eventsOf(int history, long number) {
        return replica.historyPage(history, number).events();
    }

    @Override
    public HistoryPosition lastOf(int history, long number) {
        return replica.historyPage(history, number).last();
    }
}
