package org.bellwether.machine;

import java.nio.ByteBuffer;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Settings;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.machine.keyspace.EntryPieces;
import org.bellwether.machine.mutation.Journal;
import org.bellwether.machine.mutation.JournalReader;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.mutation.PieceReader;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// The payload of a log entry with [mutations][Mutation]; see `docs/formats.md`. Mutations that are
/// too large for one entry take several [Piece] entries and a [LastPiece]. From version 6 on, the entry that
/// applies them can also carry *receipts*, which only the nodes read.
public sealed interface MutationPayload {
    int WHOLE = -5;
    int PIECE = -6;
    int LAST_PIECE = -7;
    int WHOLE_WITH_RECEIPTS = -8;
    int LAST_PIECE_WITH_RECEIPTS = -9;
    /// The kind, and the clocks.
    int HEADER_BYTES = 20;
    /// All fields of an entry beside its mutations and its receipts.
    int FIELDS_BYTES_MAX = HEADER_BYTES + 16;

    /// @param start where the mutations begin in the payload
    record Whole(Stamp stamp, byte[] payload, int start) implements MutationPayload {
        JournalReader reader() {
            return new JournalReader(new PieceReader(payload, start));
        }
    }

    /// Changes no key; see [EntryPieces].
    record Piece(int number, Bytes content) implements MutationPayload {}

    /// Applies the mutations in the pieces before it.
    ///
    /// @param length of all pieces together
    record LastPiece(Stamp stamp, int pieces, long length) implements MutationPayload {}

    static byte[] whole(Stamp stamp, List<byte[]> mutations) {
        return whole(stamp, mutations, new byte[0]);
    }

    static byte[] whole(Stamp stamp, List<byte[]> mutations, byte[] receipts) {
        int bytes = 0;
        for (var part : mutations)
            bytes += part.length;
        var out = begin(receipts.length == 0 ? WHOLE : WHOLE_WITH_RECEIPTS, stamp, receipts, bytes);
        mutations.forEach(out::raw);
        return out.toBytes();
    }

    /// Returns the payload of an entry that only replaces the settings.
    static byte[] configuring(Stamp stamp, Settings settings) {
        var journal = new Journal(NoteEdit.CHARS_MAX);
        journal.add(new Mutation.Configure(settings));
        return whole(stamp, journal.pieces());
    }

    static byte[] piece(int number, byte[] content) {
        return new FieldWriter(3 * Integer.BYTES + content.length).i32(PIECE).i32(number)
                .bytes(content).toBytes();
    }

    static byte[] lastPiece(Stamp stamp, int pieces, long length) {
        return lastPiece(stamp, pieces, length, new byte[0]);
    }

    static byte[] lastPiece(Stamp stamp, int pieces, long length, byte[] receipts) {
        return begin(receipts.length == 0 ? LAST_PIECE : LAST_PIECE_WITH_RECEIPTS, stamp, receipts,
                Integer.BYTES + Long.BYTES).i32(pieces).i64(length).toBytes();
    }

    private static FieldWriter begin(int kind, Stamp stamp, byte[] receipts, int restBytes) {
        int receiptBytes = hasReceipts(kind) ? Integer.BYTES + receipts.length : 0;
        var out = new FieldWriter(HEADER_BYTES + receiptBytes + restBytes).i32(kind)
                .i64(stamp.elapsedMillis()).i64(stamp.storedDate());
        return hasReceipts(kind) ? out.bytes(receipts) : out;
    }

    private static boolean hasReceipts(int kind) {
        return kind == WHOLE_WITH_RECEIPTS || kind == LAST_PIECE_WITH_RECEIPTS;
    }

    /// Returns the receipts in a payload of any kind; null if it has none.
    static @Nullable FieldReader receipts(byte[] payload) {
        return hasReceipts(kindOf(payload))
                ? new FieldReader(ByteBuffer.wrap(payload).position(HEADER_BYTES)).part()
                : null;
    }

    /// Whether a payload is of this kind. Otherwise it is a [Payload].
    static boolean isOne(byte[] payload) {
        int kind = kindOf(payload);
        return kind <= WHOLE && kind >= LAST_PIECE_WITH_RECEIPTS;
    }

    static boolean isPiece(byte[] payload) {
        return kindOf(payload) == PIECE;
    }

    static boolean isLastPiece(byte[] payload) {
        int kind = kindOf(payload);
        return kind == LAST_PIECE || kind == LAST_PIECE_WITH_RECEIPTS;
    }

    private static int kindOf(byte[] payload) {
        return payload.length < Integer.BYTES ? 0 : ByteBuffer.wrap(payload).getInt();
    }

    /// Decodes all but the mutations.
    ///
    /// @throws IllegalArgumentException if the payload is malformed
    static MutationPayload decode(byte[] payload) {
        var in = new FieldReader(payload);
        int kind = in.i32();
        if (!isOne(payload)) throw new IllegalArgumentException("no payload has kind " + kind);
        MutationPayload decoded;
        if (kind == PIECE) {
            decoded = new Piece(in.i32(), in.bytes());
        } else {
            var stamp = readStamp(in);
            if (hasReceipts(kind)) in.part();
            if (kind == WHOLE || kind == WHOLE_WITH_RECEIPTS)
                return new Whole(stamp, payload, payload.length - in.remaining());
            decoded = new LastPiece(stamp, in.i32(), in.natural());
        }
        in.end("the payload");
        return decoded;
    }

    private static Stamp readStamp(FieldReader in) {
        var stamp = Stamp.ofStored(in.i64(), in.i64());
        if (!stamp.hasDate()) throw new IllegalArgumentException("mutations without a date");
        return stamp;
    }
}
