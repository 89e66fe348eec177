package org.bellwether.machine;

import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// The stored state of the slot of a [NumberedWrite]. The row has the form of a
/// [FirstOutcome], whose mark is the number of the write.
final class SlotRow {
    private final NumberedWrite write;
    private final long nowMillis;
    private final @Nullable Versioned row;

    SlotRow(Keyspace keyspace, NumberedWrite write) {
        this.write = write;
        this.nowMillis = keyspace.now().elapsedMillis();
        this.row = keyspace.row(RowKeys.ofOutcome(write.slot()));
    }

    /// Returns null if the write may run, or be settled as not run.
    @Nullable
    Outcome knownOutcome() {
        if (row != null) {
            long last = FirstOutcome.markOf(row.value());
            if (last == write.number()) return FirstOutcome.decode(row.value()).outcome();
            if (last > write.number()) return NumberedWrite.FORGOTTEN;
        }
        boolean isInTime = write.untilMillis() > nowMillis
                && write.untilMillis() - nowMillis <= NumberedWrite.KEPT_MAX.toMillis();
        return isInTime ? null : NumberedWrite.FORGOTTEN;
    }

    /// The deadline never moves back, because the row also keeps out the slot's earlier writes.
    Mutation.Remember remembering(Outcome outcome) {
        return new Mutation.Remember(write.slot(),
                new FirstOutcome(write.number(), outcome).encode(),
                Math.max(write.untilMillis(), row == null ? 0 : row.expires()));
    }
}
