package org.bellwether.machine.keyspace;

import java.util.List;
import java.util.function.LongConsumer;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage;

/// The changes of one entry, with their checksum, ready for the tables.
///
/// @param deletesAll whether all rows are deleted first
/// @param growth     of the tables by these changes
public record RowChanges(List<RowStorage.Change> changes, CommitMetadata metadata,
        boolean deletesAll, RowTotals growth, PrefixSizes prefixGrowth) {
    /// Applies the changes as the next entry; see [RowStorage#commit].
    public void commitTo(RowStorage storage) {
        var next = metadata.withAppliedIndex(storage.appliedIndex() + 1);
        if (deletesAll)
            storage.replace(changes, next);
        else
            storage.commit(changes, next);
    }

    public void forEachDeadline(LongConsumer action) {
        for (var change : changes) {
            var row = change.value();
            if (row != null && row.expires() != Versioned.NEVER) action.accept(row.expires());
        }
    }
}
