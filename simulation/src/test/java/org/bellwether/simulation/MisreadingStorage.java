package org.bellwether.simulation;

import java.util.function.UnaryOperator;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.bellwether.simulation.invariants.BlockRules;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;

/// Tables that return another row for some keys.
final class MisreadingStorage extends ForwardingStorage {
    private final UnaryOperator<Bytes> misread;

    private MisreadingStorage(Storage real, UnaryOperator<Bytes> misread) {
        super(real);
        this.misread = misread;
    }

    /// Finds no remembered outcome.
    static Storage ofOutcomes(Storage real) {
        return new MisreadingStorage(real,
                key -> BlockRules.isKind(key, BlockRules.OUTCOME_ROW) ? KeyRange.after(key) : key);
    }

    /// Takes the page before for some pages of the history.
    static Storage ofHistory(Storage real) {
        return new MisreadingStorage(real, key -> {
            var other = key.toArray();
            if (BlockRules.isKind(key, (byte) 'h') && other[other.length - 1] == 40)
                other[other.length - 1]--;
            return Bytes.wrap(other);
        });
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        return super.get(misread.apply(key));
    }
}
