package org.bellwether.api;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// The commands into which a node splits a [Command.Put] whose value exceeds [Limits#valueBytesMax]. Callers of the store do
/// not need them.
public sealed interface Upload extends Command {
    /// The cluster lacks earlier pieces, because they have expired or all keys were deleted.
    Refusal.Conflict INCOMPLETE = new Refusal.Conflict("earlier pieces of the value are missing");

    /// Stores a part of a value that no key has yet. It can be repeated, and takes no revision. The response is [Result.Done].
    /// An empty piece deletes all pieces of its value.
    ///
    /// @param id     the same for all pieces of one value
    /// @param offset all bytes before it must be stored
    record Piece(UUID id, int offset, Bytes content) implements Upload {
        public Piece {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(content, "content");
        }

        @Override
        public long bytes() {
            return content.length();
        }

        @Override
        public boolean onlyRemoves() {
            return content.isEmpty();
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            if (offset < 0) return new Refusal.Malformed("an offset of " + offset);
            var refusal = limits.checkValue(bytes());
            return refusal != null ? refusal : Limits.checkString(offset + bytes());
        }
    }

    /// Performs a put whose value consists of the stored pieces. The response is that of the put.
    ///
    /// @param length of the value
    /// @param put    has an empty value
    record Finish(UUID id, int length, int database, Command.Put put) implements Upload {
        public Finish {
            Objects.requireNonNull(id, "id");
            Objects.requireNonNull(put, "put");
        }

        @Override
        public List<Bytes> keys() {
            return put.keys();
        }

        @Override
        public long bytes() {
            return put.bytes();
        }

        @Override
        public @Nullable Refusal check(Limits limits) {
            var refusal = Limits.checkDatabase(database);
            if (refusal == null) refusal = put.check(limits);
            // The limits for writes let large values be whole, but a single put is still
            // uploaded.
            int wholeBytesMax = limits.isForLeader() ? 0 : limits.valueBytesMax();
            if (refusal == null && length <= wholeBytesMax)
                refusal = new Refusal.Malformed("a value of " + length + " bytes has no pieces");
            return refusal != null ? refusal : Limits.checkString(length);
        }
    }
}
