package org.bellwether.simulation;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.simulation.invariants.BlockRules;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Storage;

/// Keeps the pieces of a large write that its leader did not finish. The next large write then
/// begins with them in place of its own.
final class PieceKeepingStorage extends ForwardingStorage {
    PieceKeepingStorage(Storage real) {
        super(real);
    }

    @Override
    public List<Bytes> expiredKeys(long deadline, int keysMax) {
        return super.expiredKeys(deadline, keysMax).stream()
                .filter(key -> !BlockRules.isEntryPiece(key)).toList();
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata mark) {
        super.commit(changes.stream().filter(change -> !replacesPiece(change)).toList(), mark);
    }

    private static boolean replacesPiece(Change change) {
        return BlockRules.isEntryPiece(change.key()) && change.before() != null
                && change.value() != null;
    }
}
