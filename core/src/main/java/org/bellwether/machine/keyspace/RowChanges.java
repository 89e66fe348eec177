package org.bellwether.machine.keyspace;

import java.util.List;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage;

/// The changes of one entry, with their checksum, ready for the tables.
///
/// @param deletesAll whether all rows are deleted first
public record RowChanges(List<RowStorage.Change> changes, CommitMetadata metadata,
        boolean deletesAll) {
    /// See [RowStorage#commit].
    public void commitTo(RowStorage storage) {
        if (deletesAll)
            storage.replace(changes, metadata);
        else
            storage.commit(changes, metadata);
    }
}
