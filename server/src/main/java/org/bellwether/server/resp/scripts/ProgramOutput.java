package org.bellwether.server.resp.scripts;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;

/// The result of a [ProgramCode], for the node that the client has asked. `docs/formats.md` has the encoding.
sealed interface ProgramOutput {
    int FORMAT = 1;

    /// All commands have run.
    ///
    /// @param replies  one for each command
    /// @param readKeys that scripts have read, if the client tracks them
    /// @param readAt   the revision at which the first of them was read
    record Finished(List<CallReply> replies, List<Bytes> readKeys,
            Revision readAt) implements ProgramOutput {}

    /// A watched key has changed, and no command has run.
    record WatchFailed() implements ProgramOutput {}

    /// The program has changed nothing.
    record Stopped(String error) implements ProgramOutput {}

    /// @param reply       in the client's protocol
    /// @param hasCompiled whether the command has a script without syntax errors
    /// @param messages    for the asked node to publish
    record CallReply(Bytes reply, boolean hasCompiled, List<Publication> messages) {}

    record Publication(Bytes channel, Bytes message) {}

    default Bytes encode() {
        // A reply may be so long that the heap has no room for a buffer that grows.
        var out = new FieldWriter(Math.toIntExact(FieldWriter.measure(this::write)));
        write(out);
        return Bytes.wrap(out.toBytes());
    }

    private void write(FieldWriter out) {
        out.u8(FORMAT);
        switch (this) {
            case Finished(var replies, var readKeys, var readAt) -> {
                out.u8(1).i32(replies.size());
                for (var each : replies) {
                    out.bytes(each.reply).bool(each.hasCompiled).i32(each.messages.size());
                    for (var message : each.messages)
                        out.bytes(message.channel).bytes(message.message);
                }
                out.i32(readKeys.size());
                for (var key : readKeys)
                    out.bytes(key);
                out.i64(readAt.number());
            }
            case WatchFailed() -> out.u8(2);
            case Stopped(var error) -> out.u8(3).text(error);
        }
    }

    /// @throws IllegalArgumentException if the output is not valid
    static ProgramOutput decode(Bytes bytes) {
        var in = new FieldReader(bytes.array());
        int format = in.u8();
        if (format != FORMAT) throw new IllegalArgumentException("an output of version " + format);
        ProgramOutput output = switch (in.u8()) {
            case 1 -> new Finished(in.list(10, "replies", () -> readReply(in)),
                    in.list(4, "keys", in::bytes), in.revision());
            case 2 -> new WatchFailed();
            case 3 -> new Stopped(in.text());
            default -> throw new IllegalArgumentException("an unknown kind of output");
        };
        in.end("the output");
        return output;
    }

    private static CallReply readReply(FieldReader in) {
        var reply = in.bytes();
        if (reply.isEmpty()) throw new IllegalArgumentException("an empty reply");
        return new CallReply(reply, in.bool(),
                in.list(8, "messages", () -> new Publication(in.bytes(), in.bytes())));
    }
}
