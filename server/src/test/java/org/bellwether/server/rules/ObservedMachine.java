package org.bellwether.server.rules;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Outcome;
import org.bellwether.api.Revision;
import org.bellwether.machine.Machine;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.View;

/// A state machine on new tables, which reports everything that nodes must agree on.
final class ObservedMachine implements ChangeFeed.Follower {
    private static final int LINE_CHARS_MAX = 600;

    private final MemoryStorage storage = new MemoryStorage();
    private Machine machine = ProgramParts.newMachine(storage);
    private final List<String> events = new ArrayList<>();
    private List<Outcome> outcomes = List.of();

    ObservedMachine() {
        machine.follow(this);
    }

    /// Replaces the state machine with one that knows only the rows.
    void restart() {
        machine = ProgramParts.newMachine(storage);
        machine.follow(this);
    }

    /// Applies the next entry, and returns its effects as text: outcomes, events, the counted
    /// steps, and the checksum of the tables. Steps decide which commands exceed the limit of work,
    /// so they are a part of the rules.
    String apply(byte[] payload) {
        events.clear();
        var before = storage.metadata();
        var budget = TurnBudget.unlimited();
        var entry = machine.begin(before.appliedIndex() + 1, payload, storage, budget).get();
        // The budget starts again after the timers, and after each command.
        var steps = new ArrayList<>(List.of(budget.steps()));
        entry.proceed(_ -> !steps.add(budget.steps()));
        steps.add(budget.steps());
        outcomes = machine.commit(entry);

        var after = storage.metadata();
        var text = new StringBuilder();
        addLine(text, "outcomes", outcomes.stream().map(StableText::of).toList());
        addLine(text, "events", events);
        // From version 5 on, only the leader counts work.
        if (before.version() < 5)
            addLine(text, "steps", steps.stream().map(String::valueOf).toList());
        text.append("revisions: ").append(after.revision().number() - before.revision().number())
                .append(", date: ").append(dateOffset(after.stamp())).append(", rules: ")
                .append(after.version());
        if (!after.checksum().equals(before.checksum())) {
            text.append("\nrows: ").append(after.keys()).append(", checksum: ")
                    .append(Long.toHexString(after.checksum().digest()));
        }
        return text.toString();
    }

    /// Returns the outcomes that an entry would have.
    List<Outcome> tryOut(byte[] payload) {
        var copy = ProgramParts.newMachine(new ForwardingStorage(storage) {
            @Override
            public void commit(List<Change> changes, CommitMetadata metadata) {}

            @Override
            public void replace(List<Change> changes, CommitMetadata metadata) {}
        });
        return copy.apply(storage.appliedIndex() + 1, payload);
    }

    Machine machine() {
        return machine;
    }

    View view() {
        return storage.view();
    }

    CommitMetadata metadata() {
        return storage.metadata();
    }

    /// The difference between the two clocks seldom changes, which keeps the recording small.
    private static long dateOffset(Stamp stamp) {
        return stamp.hasDate() ? stamp.dateMillis() - stamp.elapsedMillis() : 0;
    }

    private static void addLine(StringBuilder text, String name, List<String> items) {
        if (items.isEmpty()) return;
        text.append(name).append(": ")
                .append(StableText.shortened(String.join(" | ", items), LINE_CHARS_MAX))
                .append('\n');
    }

    /// Returns the outcomes of the last entry.
    List<Outcome> outcomes() {
        return outcomes;
    }

    /// Returns the revision of a key's last change, as a watch names it.
    Revision modified(int database, Bytes key) {
        var row = machine.stored(database, key);
        return row == null ? Revision.NONE : row.modified();
    }

    /// Returns the keys of rows that the leader names in an entry at this time.
    List<Bytes> expiredRows(Stamp now, int countMax) {
        return storage.expiredKeys(now, countMax);
    }

    /// Returns the keys of all rows.
    List<Bytes> rows() {
        var keys = new ArrayList<Bytes>();
        try (var view = storage.view()) {
            view.scan(Bytes.EMPTY, (key, _) -> keys.add(key));
        }
        return keys;
    }

    @Override
    public void changed(KeyChange change) {
        events.add(change.kind().name() + " " + StableText.of(change.key()) + " at "
                + change.at().number() + " " + StableText.of(change.after()));
    }

    @Override
    public void happened(KeyEvent event) {
        events.add(event.group() + " " + event.name() + " " + event.database() + " "
                + StableText.of(event.key()) + " at " + event.at().number());
    }

    @Override
    public void replaced(int database, Revision at) {
        events.add("replaced " + database + " at " + at.number());
    }

    @Override
    public void cleared(Revision at) {
        events.add("cleared at " + at.number());
    }

    @Override
    public void jumped(Revision to) {
        events.add("jumped to " + to.number());
    }
}
