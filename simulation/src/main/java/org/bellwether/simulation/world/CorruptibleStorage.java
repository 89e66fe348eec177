package org.bellwether.simulation.world;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TableChecksum;

/// Tables that may apply one entry wrongly: a row appears that no command has written. No client
/// reads this key, because answers before the first comparison of checksums are not under test
/// here.
public final class CorruptibleStorage extends ForwardingStorage {
    public static final Bytes WRONG = Bytes.utf8("~wrong");

    private final Runnable onCorrupted;
    private boolean corruptNext;

    /// @param onCorrupted called after the wrong commit
    public CorruptibleStorage(Storage real, Runnable onCorrupted) {
        super(real);
        this.onCorrupted = onCorrupted;
    }

    public void corruptNext() {
        corruptNext = real.get(WRONG) == null;
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata mark) {
        if (!corruptNext) {
            super.commit(changes, mark);
            return;
        }
        corruptNext = false;
        var value = new Versioned(Bytes.utf8("wrong"), new Revision(1), new Revision(1), 1);
        var sum = new TableChecksum.Sum(mark.checksum());
        sum.add(WRONG, value);
        var more = new ArrayList<>(changes);
        more.add(new Change(WRONG, null, value));
        super.commit(more, mark.withChecksum(sum.checksum()));
        onCorrupted.run();
    }
}
