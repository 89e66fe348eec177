package org.bellwether.simulation.invariants;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.raft.Membership;
import org.bellwether.simulation.world.CorruptibleStorage;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TableChecksum;
import org.jspecify.annotations.Nullable;

/// The rules for the tables. Every node applies the same changes. Tables that are found on disk or
/// installed equal the result of the whole log. Wrong tables are detected and replaced by correct
/// ones, as long as a majority has correct ones.
public final class TableRules {
    private final Violations violations;
    private final Context context;
    private final FaultCounts counts;
    private final List<Application> applications = new ArrayList<>();
    /// The tables as the first node to apply each entry had them, and after each entry a sum over
    /// all keys. Any state that is found or installed later must have one of these sums.
    private final Map<Bytes, Versioned> tables = new HashMap<>();
    private long tablesSum;
    /// The cluster's clocks at the highest applied entry.
    private Stamp stamp = Stamp.NONE;
    private Consumer<Stamp> stampListener = _ -> {};
    private final List<Long> tablesSums = new ArrayList<>(List.of(0L));
    /// Whether the wrong tables may have become the majority's: they were copied before the first
    /// comparison, or too few voters were left.
    private boolean undecidable;

    private record Application(int digest, long revision, Stamp stamp) {}

    /// The nodes and their memberships.
    interface Context {
        /// The memberships that may be in effect now.
        List<Membership> memberships();

        /// The number of voters with wrong tables.
        long corruptedVoters(Membership list);
    }

    TableRules(Violations violations, Context owner, FaultCounts counts) {
        this.counts = counts;
        this.violations = violations;
        this.context = owner;
    }

    // Wrong tables.

    /// Called with the tables on disk, before the node opens its log.
    void found(String name, WatchedNode watched, Storage found) {
        watched.appliedWithoutLog = found.appliedIndex();
        watched.applied = found.appliedIndex();
        boolean wrong = isWrong(found);
        violations.require(!wrong || watched.wasCorrupted || undecidable,
                () -> name + " finds a row that no command has written");
        watched.corrupted = wrong;
        watched.suspected = false;
        watched.knowsCorruption = found.corruptionAtStart() != null;
        checkMajority();
        check(name, found, "found");
    }

    private static boolean isWrong(Storage storage) {
        return storage.get(CorruptibleStorage.WRONG) != null;
    }

    /// The node has applied an entry wrongly.
    void corrupted(WatchedNode watched) {
        watched.corrupted = true;
        watched.wasCorrupted = true;
        checkMajority();
    }

    /// Must be called whenever the tables or the membership of a node change. If correct tables
    /// lose their majority even for a moment, they may count as wrong from then on.
    void checkMajority() {
        if (undecidable) return;
        for (var list : context.memberships())
            undecidable |= 2 * context.corruptedVoters(list) >= list.voters().size();
    }

    boolean isUndecidable() {
        return undecidable;
    }

    /// The node reports that its tables differ from the majority's.
    void suspectsItself(String name, WatchedNode watched) {
        violations.require(watched.corrupted || undecidable,
                () -> name + " reports wrong tables, but they are correct");
        watched.suspected = true;
    }

    void installed(String name, WatchedNode watched, Storage storage) {
        boolean wrong = isWrong(storage);
        violations.require(!wrong || !watched.suspected || undecidable,
                () -> name + " replaces its wrong tables by wrong ones, but a majority has"
                        + " correct ones");
        watched.corrupted = wrong;
        watched.wasCorrupted |= wrong;
        long had = Math.max(watched.applied, watched.delivered);
        violations.require(
                watched.suspected || watched.knowsCorruption || storage.appliedIndex() > had,
                () -> "%s went back from %d to a snapshot of %d".formatted(name, had,
                        storage.appliedIndex()));
        watched.suspected = false;
        watched.knowsCorruption = false;
        watched.applied = storage.appliedIndex();
        watched.appliedWithoutLog = storage.appliedIndex();
        checkMajority();
        check(name, storage, "installed");
    }

    /// A snapshot with the log after it must have the same result as the whole log.
    private void check(String name, Storage storage, String how) {
        long applied = storage.appliedIndex();
        if (applied >= tablesSums.size()) {
            violations.require(false,
                    () -> "%s has %s tables as of %d, but no node has applied more than %d"
                            .formatted(
                                    name, how, applied, tablesSums.size() - 1));
            return;
        }
        long[] sum = {0};
        var totals = new TableChecksum.Sum();
        try (var view = storage.view()) {
            view.scan(Bytes.EMPTY, (key, value) -> {
                if (!key.equals(CorruptibleStorage.WRONG)) sum[0] += sumOf(key, value);
                BlockRules.countLoaded(key, value, counts);
                return totals.visit(key, value);
            });
        }
        violations.require(totals.checksum().equals(storage.metadata().checksum()),
                () -> "%s has %s tables as of %d with checksum %s, but their rows have %s"
                        .formatted(name,
                                how, applied, storage.metadata().checksum(), totals.checksum()));
        long revision = applied == 0 ? 0 : applications.get((int) applied - 1).revision();
        violations.require(
                sum[0] == tablesSums.get((int) applied)
                        && storage.revision().number() == revision,
                () -> "%s has %s tables as of %d that differ from the result of %d entries"
                        .formatted(
                                name, how, applied, applied));
    }

    private static long sumOf(Bytes key, @Nullable Versioned value) {
        if (value == null) return 0;
        long hash = 31L * key.hashCode() + value.value().hashCode();
        hash = hash * 0x9E3779B97F4A7C15L + value.modified().number();
        hash = hash * 0x9E3779B97F4A7C15L + value.created().number() * 7 + value.version();
        return hash ^ hash >>> 29;
    }

    // Applying.

    /// @param cleared whether the tables were emptied first
    void applied(String name, WatchedNode watched, List<Change> changes,
            CommitMetadata mark,
            boolean cleared) {
        long index = mark.appliedIndex();
        violations.require(index == watched.applied + 1,
                () -> "%s applies %d after %d".formatted(name, index, watched.applied));
        watched.applied = index;
        int digest = cleared ? 2 : 1;
        for (var change : changes) {
            digest = 31 * digest + change.key().hashCode();
            var value = change.value();
            digest = 31 * digest + (value == null
                    ? 0
                    : value.value().hashCode() * 7 + Long.hashCode(value.modified().number()));
        }
        var application = new Application(digest, mark.revision().number(),
                mark.stamp());
        if (index == applications.size() + 1) {
            addToHistory(name, application, changes, mark, cleared);
        } else if (index <= applications.size()) {
            var before = applications.get((int) index - 1);
            violations.require(before.equals(application),
                    () -> "%s applies %d as %s; elsewhere it was %s".formatted(name, index,
                            application, before));
        } else {
            violations.require(false,
                    () -> "%s applies %d, but no node has applied %d".formatted(name,
                            index, applications.size() + 1));
        }
    }

    private void addToHistory(String name, Application application, List<Change> changes,
            CommitMetadata mark, boolean cleared) {
        applications.add(application);
        var before = stamp;
        violations.require(mark.stamp().elapsedMillis() >= before.elapsedMillis(),
                () -> "%s goes back in time with %d: from %s to %s"
                        .formatted(name, mark.appliedIndex(), before, mark.stamp()));
        stamp = mark.stamp();
        if (stamp.hasDate()) stampListener.accept(stamp);
        if (stamp.doubt().isUnconfirmed()) counts.count(FaultCounts.Kind.UNCONFIRMED_DATES);
        if (cleared) {
            tables.clear();
            tablesSum = 0;
        }
        for (var change : changes) {
            tablesSum -= sumOf(change.key(), tables.get(change.key()));
            tablesSum += sumOf(change.key(), change.value());
            if (change.value() != null && BlockRules.isEntryPiece(change.key()))
                counts.count(FaultCounts.Kind.ENTRY_PIECES);
            if (change.value() == null)
                tables.remove(change.key());
            else
                tables.put(change.key(), change.value());
        }
        tablesSums.add(tablesSum);
    }

    /// Whether the key is absent at the highest applied entry. Once a key has expired, that must not change.
    public boolean isGone(Bytes key) {
        var row = tables.get(key);
        return row == null || stamp.isPast(row.expires());
    }

    /// Returns all rows at the highest applied entry.
    public Map<Bytes, Versioned> rows() {
        return Collections.unmodifiableMap(tables);
    }

    /// The listener gets the clocks after each entry that has a date.
    public void onStamp(Consumer<Stamp> listener) {
        stampListener = listener;
    }

    /// Returns the cluster's clocks at the highest applied entry.
    public Stamp stamp() {
        return stamp;
    }

    /// Whether the rules in effect give dates a clock of their own.
    public boolean hasDates() {
        return stamp.hasDate();
    }

    /// Returns the cluster's dates after this entry and all later ones. The date is 0 before the first entry.
    public LongSummaryStatistics datesFrom(int entry) {
        var dates = new LongSummaryStatistics();
        for (int index = entry; index <= applications.size(); index++)
            dates.accept(index == 0 ? 0 : applications.get(index - 1).stamp().dateMillis());
        return dates;
    }

    /// Whether a key or a field has an expiry time.
    public boolean isAnythingExpiring() {
        return tables.entrySet().stream()
                .anyMatch(row -> row.getValue().expires() != Versioned.NEVER
                        && !BlockRules.isUpload(row.getKey())
                        && !BlockRules.isKind(row.getKey(), BlockRules.OUTCOME_ROW));
    }

    /// The entry that created this revision; the one after the last applied entry if there is none.
    int entryOf(long revision) {
        int index = 0;
        while (index < applications.size() && applications.get(index).revision() < revision)
            index++;
        return index + 1;
    }

    /// Returns the date of the entry that created this revision; 0 if it has none or is not applied.
    public long dateOf(long revision) {
        int entry = entryOf(revision);
        return entry > applications.size() ? 0 : applications.get(entry - 1).stamp().dateMillis();
    }

    public int appliedThrough() {
        return applications.size();
    }
}
