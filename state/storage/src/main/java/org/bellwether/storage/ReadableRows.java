package org.bellwether.storage;

import java.io.IOException;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// Reads what is left of tables that may be corrupt, and changes none of their files. Corruption is
/// a result here; an exception means that the reader itself has failed.
public interface ReadableRows {
    /// How a readable version of a row relates to the last one that was written.
    enum Freshness {
        CURRENT,
        /// An unreadable file may have changed or deleted the row.
        DOUBTFUL,
        /// An unreadable block most likely has changed or deleted the row.
        REPLACED
    }

    /// @param metadata  the newest that can be read
    /// @param isCurrent false if the rows may be newer than the metadata
    /// @param origin    as in [Storage#origin]; empty if it cannot be read
    record Label(@Nullable CommitMetadata metadata, boolean isCurrent, Bytes origin) {
        public static final Label UNREADABLE = new Label(null, false, Bytes.EMPTY);

        /// Returns an index that the rows have applied at least.
        public long appliedIndex() {
            return metadata == null ? 0 : metadata.appliedIndex();
        }
    }

    /// Receives rows in key order.
    @FunctionalInterface
    interface RowSink {
        /// @param row null if only its key can be read
        void accept(Bytes key, @Nullable Versioned row, Freshness freshness);
    }

    Label label() throws IOException;

    /// @param gaps receives the ranges that may have further rows, in any order
    void read(RowSink rows, Consumer<KeyRange> gaps) throws IOException;
}
