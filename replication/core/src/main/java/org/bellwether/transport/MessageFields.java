package org.bellwether.transport;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Message;
import org.bellwether.raft.Message.VoteKind;
import org.bellwether.raft.Position;

/// Encodes and decodes the fields of each [Message] in the header of a frame, starting with the type.
final class MessageFields {
    static final int VOTE_REQUEST = 1;
    static final int VOTE_REPLY = 2;
    static final int APPEND = 3;
    static final int COMMITTED = 4;
    static final int APPEND_ACK = 5;
    static final int APPEND_REJECT = 6;
    static final int HEARTBEAT = 7;
    static final int HEARTBEAT_REPLY = 8;
    static final int TIMEOUT_NOW = 9;
    static final int READ_REQUEST = 10;
    static final int READ_REPLY = 11;
    static final int SNAPSHOT_OFFER = 12;

    /// Position, kind, length of the payload, checksum of the payload.
    private static final int ENTRY_BYTES = 16 + 1 + 4 + 4;

    private MessageFields() {}

    static int bytesExpected(Message message) {
        return message instanceof Message.Append append
                ? ENTRY_BYTES * append.entries().size()
                : 0;
    }

    static List<byte[]> payloads(Message message) {
        if (!(message instanceof Message.Append append) || append.entries().isEmpty())
            return List.of();
        var payloads = new ArrayList<byte[]>(append.entries().size());
        for (var entry : append.entries())
            payloads.add(entry.payload());
        return payloads;
    }

    static void write(FieldWriter out, Message message) {
        switch (message) {
            case Message.VoteRequest(long term, var kind, var last) ->
                write(out.u8(VOTE_REQUEST).i64(term).u8(code(kind)), last);
            case Message.VoteReply(long term, var kind, boolean granted) ->
                out.u8(VOTE_REPLY).i64(term).u8(code(kind)).bool(granted);
            case Message.Append(long term, var previous, var entries, long commitIndex) -> {
                write(out.u8(APPEND).i64(term), previous).i64(commitIndex).i32(entries.size());
                for (var entry : entries) {
                    write(out, entry.position()).u8(entry.kind().code())
                            .i32(entry.payload().length).i32(entry.payloadCrc());
                }
            }
            case Message.Committed(long term, var through) ->
                write(out.u8(COMMITTED).i64(term), through);
            case Message.AppendAck(long term, var matched) ->
                write(out.u8(APPEND_ACK).i64(term), matched);
            case Message.AppendReject(long term, var previous, var hint) ->
                write(write(out.u8(APPEND_REJECT).i64(term), previous), hint);
            case Message.Heartbeat(long term, long round, long commitIndex) ->
                out.u8(HEARTBEAT).i64(term).i64(round).i64(commitIndex);
            case Message.HeartbeatReply(long term, long round, var last, long appliedIndex) ->
                write(out.u8(HEARTBEAT_REPLY).i64(term).i64(round), last).i64(appliedIndex);
            case Message.SnapshotOffer(long term, var base) ->
                write(out.u8(SNAPSHOT_OFFER).i64(term), base);
            case Message.TimeoutNow(long term) -> out.u8(TIMEOUT_NOW).i64(term);
            case Message.ReadRequest(long term, long ticket) ->
                out.u8(READ_REQUEST).i64(term).i64(ticket);
            case Message.ReadReply(long term, long ticket, var index) ->
                out.u8(READ_REPLY).i64(term).i64(ticket).bool(index != null)
                        .i64(index == null ? 0 : index);
        }
    }

    static Message read(int type, FieldReader in, PeerCodec.Payloads payloads) {
        return switch (type) {
            case VOTE_REQUEST -> new Message.VoteRequest(in.natural(), readKind(in),
                    readPosition(in));
            case VOTE_REPLY -> new Message.VoteReply(in.natural(), readKind(in), in.bool());
            case APPEND -> readAppend(in, payloads);
            case COMMITTED -> new Message.Committed(in.natural(), readPosition(in));
            case APPEND_ACK -> new Message.AppendAck(in.natural(), readPosition(in));
            case APPEND_REJECT -> new Message.AppendReject(in.natural(),
                    readPosition(in), readPosition(in));
            case HEARTBEAT -> new Message.Heartbeat(in.natural(), in.i64(), in.natural());
            case HEARTBEAT_REPLY -> new Message.HeartbeatReply(in.natural(),
                    in.i64(), readPosition(in), in.natural());
            case SNAPSHOT_OFFER -> new Message.SnapshotOffer(in.natural(), readPosition(in));
            case TIMEOUT_NOW -> new Message.TimeoutNow(in.natural());
            case READ_REQUEST -> new Message.ReadRequest(in.natural(), in.i64());
            case READ_REPLY -> readReadReply(in);
            default -> throw new IllegalArgumentException("no message has type " + type);
        };
    }

    private static Message.Append readAppend(FieldReader in, PeerCodec.Payloads payloads) {
        long term = in.natural();
        var previous = readPosition(in);
        long commitIndex = in.natural();
        var entries = in.list(ENTRY_BYTES, "entries", () -> {
            var position = readPosition(in);
            var kind = Entry.Kind.of(in.u8());
            int length = in.i32();
            int crc = in.i32();
            return new Entry(position, kind, payloads.next(length, crc), crc);
        });
        return new Message.Append(term, previous, entries, commitIndex);
    }

    private static Message.ReadReply readReadReply(FieldReader in) {
        long term = in.natural();
        long ticket = in.i64();
        boolean known = in.bool();
        long index = in.natural();
        if (!known && index != 0)
            throw new IllegalArgumentException("an unknown read index has the value " + index);
        return new Message.ReadReply(term, ticket, known ? index : null);
    }

    static FieldWriter write(FieldWriter out, Position position) {
        return out.i64(position.term()).i64(position.index());
    }

    static Position readPosition(FieldReader in) {
        return new Position(in.i64(), in.i64());
    }

    private static int code(VoteKind kind) {
        return switch (kind) {
            case PRE_VOTE -> 1;
            case VOTE -> 2;
            case TRANSFER -> 3;
        };
    }

    private static VoteKind readKind(FieldReader in) {
        int code = in.u8();
        return switch (code) {
            case 1 -> VoteKind.PRE_VOTE;
            case 2 -> VoteKind.VOTE;
            case 3 -> VoteKind.TRANSFER;
            default -> throw new IllegalArgumentException("no vote kind has code " + code);
        };
    }
}
