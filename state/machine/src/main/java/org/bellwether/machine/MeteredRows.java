package org.bellwether.machine;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.Work;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.jspecify.annotations.Nullable;

/// Counts each read of a row as work. So a command with a million keys uses up its [TurnBudget],
/// although it counts no work itself.
record MeteredRows(RowReader rows, Work work) implements RowReader {
    private static final int ROW_STEPS = 20;

    @Override
    public @Nullable Versioned get(Bytes key) {
        var row = rows.get(key);
        work.add(ROW_STEPS);
        // A command counts the bytes of its blocks itself.
        if (row != null && row.value().length() > Tree.BLOCK_BYTES_MAX)
            work.addBytes(row.value().length());
        return row;
    }

    @Override
    public void beforeCopy(int bytes) {
        work.addBytes(bytes);
    }

    @Override
    public void prefetch(List<Bytes> keys) {
        rows.prefetch(keys);
    }

    @Override
    public List<Bytes> expiredKeys(long deadline, int keysMax) {
        work.add((long) ROW_STEPS * keysMax);
        return rows.expiredKeys(deadline, keysMax);
    }

    @Override
    public CommitMetadata metadata() {
        return rows.metadata();
    }
}
