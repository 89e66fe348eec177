package org.bellwether.storage;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// Commits and metadata for tests that change tables without a state machine.
public final class TestCommits {
    private TestCommits() {}

    /// A change whose previous value is filled in by [#commit].
    public static Change change(Bytes key, @Nullable Versioned value) {
        return new Change(key, null, value);
    }

    private static CommitMetadata after(RowStorage storage, List<Change> changes, long applied,
            Revision revision) {
        var sum = new TableChecksum.Sum(storage.metadata().checksum());
        for (var change : changes) {
            if (change.before() != null) sum.remove(change.key(), change.before());
            if (change.value() != null) sum.add(change.key(), change.value());
        }
        return new CommitMetadata(applied, revision, 1, Stamp.NONE, sum.checksum());
    }

    public static void commit(RowStorage storage, List<Change> changes, long applied,
            Revision revision) {
        var last = new LinkedHashMap<Bytes, Change>();
        for (var change : changes) {
            last.put(change.key(), new Change(change.key(), storage.get(change.key()),
                    change.value()));
        }
        var each = List.copyOf(last.values());
        storage.commit(each, after(storage, each, applied, revision));
    }

    public static CommitMetadata of(long applied, Revision revision, Map<Bytes, Versioned> rows) {
        var sum = new TableChecksum.Sum();
        rows.forEach(sum::add);
        return new CommitMetadata(applied, revision, 1, Stamp.NONE, sum.checksum());
    }
}
