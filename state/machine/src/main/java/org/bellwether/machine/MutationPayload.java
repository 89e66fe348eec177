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

/// The payload of a log entry with [mutations][Mutation]; see `docs/formats.md`. Mutations that are
/// too large for one entry take several [Piece] entries and a [LastPiece].
public sealed interface MutationPayload {
    int WHOLE = -5;
    int PIECE = -6;
    int LAST_PIECE = -7;
    /// The kind, and the clocks.
    int HEADER_BYTES = 20;

    /// @param payload has the mutations after [#HEADER_BYTES]
    record Whole(Stamp stamp, byte[] payload) implements MutationPayload {
        JournalReader reader() {
            return new JournalReader(new PieceReader(payload, HEADER_BYTES));
        }
    }

    /// Changes no key; see [EntryPieces].
    record Piece(int number, Bytes content) implements MutationPayload {}

    /// Applies the mutations in the pieces before it.
    ///
    /// @param length of all pieces together
    record LastPiece(Stamp stamp, int pieces, long length) implements MutationPayload {}

    static byte[] whole(Stamp stamp, List<byte[]> mutations) {
        int bytes = HEADER_BYTES;
        for (var part : mutations)
            bytes += part.length;
        var out = write(stamp, new FieldWriter(bytes).i32(WHOLE));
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
        return write(stamp, new FieldWriter(HEADER_BYTES).i32(LAST_PIECE)).i32(pieces).i64(length)
                .toBytes();
    }

    private static FieldWriter write(Stamp stamp, FieldWriter out) {
        return out.i64(stamp.elapsedMillis()).i64(stamp.dateMillis());
    }

    /// Whether a payload is of this kind. Otherwise it is a [Payload].
    static boolean isOne(byte[] payload) {
        int kind = kindOf(payload);
        return kind <= WHOLE && kind >= LAST_PIECE;
    }

    static boolean isPiece(byte[] payload) {
        return kindOf(payload) == PIECE;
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
        if (kind == WHOLE) return new Whole(readStamp(in), payload);
        MutationPayload decoded = switch (kind) {
            case PIECE -> new Piece(in.i32(), in.bytes());
            case LAST_PIECE -> new LastPiece(readStamp(in), in.i32(), in.natural());
            default -> throw new IllegalArgumentException("no payload has kind " + kind);
        };
        in.end("the payload");
        return decoded;
    }

    private static Stamp readStamp(FieldReader in) {
        var stamp = new Stamp(in.i64(), in.i64());
        if (!stamp.hasDate()) throw new IllegalArgumentException("mutations without a date");
        return stamp;
    }
}
