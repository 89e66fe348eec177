package org.bellwether.storage;

import java.util.AbstractList;
import java.util.List;
import org.bellwether.storage.RowStorage.Change;

/// The result of [RowStorage#prepare]. A storage keeps what it has computed in a subclass; to all
/// other code this is the list of changes.
public abstract class PreparedChanges extends AbstractList<Change> {
    private final List<Change> changes;

    protected PreparedChanges(List<Change> changes) {
        this.changes = changes;
    }

    @Override
    public final Change get(int index) {
        return changes.get(index);
    }

    @Override
    public final int size() {
        return changes.size();
    }
}
