package org.bellwether.resp.scripts;

import java.time.Duration;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;

/// The result of a [ScriptInput], for the node that the client has asked. `docs/formats.md` has the
/// encoding.
sealed interface ScriptOutput {
    int FORMAT = 1;
    int FINISHED = 1;
    int WATCH_FAILED = 2;
    int STOPPED = 3;
    int TIMED = 4;
    int KEPT = 5;

    /// All commands have run.
    ///
    /// @param replies  one for each command
    /// @param readKeys that scripts have read, if the client tracks them
    /// @param readAt   the revision at which the first of them was read
    record Finished(List<CallReply> replies, List<Bytes> readKeys,
            Revision readAt) implements ScriptOutput {}

    /// A watched key has changed, and no command has run.
    record WatchFailed() implements ScriptOutput {}

    /// The script has changed nothing.
    record Stopped(String error) implements ScriptOutput {}

    /// Another output, with the time that its script has run, and the store's revisions before and
    /// after it.
    record Timed(Duration time, Revision before, Revision after,
            ScriptOutput output) implements ScriptOutput {}

    /// Another output, with the size of the elements in it that are kept for redelivery.
    record Kept(int bytes, ScriptOutput output) implements ScriptOutput {}

    /// @param reply       in the client's protocol
    /// @param hasCompiled whether the command has a script without syntax errors
    /// @param messages    for the asked node to publish
    record CallReply(Bytes reply, boolean hasCompiled, List<Publication> messages) {}

    record Publication(Bytes channel, Bytes message) {}

    default Bytes encode() {
        // A reply may be so long that the heap has no room for a buffer that grows.
        var out = new FieldWriter(1 + Math.toIntExact(FieldWriter.measure(this::write)));
        write(out.u8(FORMAT));
        return Bytes.wrap(out.toBytes());
    }

    private void write(FieldWriter out) {
        switch (this) {
            case Finished(var replies, var readKeys, var readAt) -> {
                out.u8(FINISHED).i32(replies.size());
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
            case Kept(int bytes, var output) -> output.write(out.u8(KEPT).i32(bytes));
            case WatchFailed() -> out.u8(WATCH_FAILED);
            case Stopped(var error) -> out.u8(STOPPED).text(error);
            case Timed(var time, var before, var after, var output) -> output.write(
                    out.u8(TIMED).i64(time.toNanos()).i64(before.number()).i64(after.number()));
        }
    }

    /// @throws IllegalArgumentException if the output is not valid
    static ScriptOutput decode(Bytes bytes) {
        var in = new FieldReader(bytes.array());
        int format = in.u8();
        if (format != FORMAT) throw new IllegalArgumentException("an output of version " + format);
        int kind = in.u8();
        var output = kind == KEPT
                ? new Kept(in.i32(), readTimed(in.u8(), in))
                : readTimed(kind, in);
        in.end("the output");
        return output;
    }

    private static ScriptOutput readTimed(int kind, FieldReader in) {
        return kind == TIMED
                ? new Timed(Duration.ofNanos(in.natural()), in.revision(), in.revision(),
                        read(in.u8(), in))
                : read(kind, in);
    }

    /// Returns the [Kept#bytes] of a valid output, or 0. It copies no replies.
    static int keptBytesIn(Bytes bytes) {
        var in = new FieldReader(bytes.array());
        return in.u8() == FORMAT && in.u8() == KEPT ? in.i32() : 0;
    }

    private static ScriptOutput read(int kind, FieldReader in) {
        return switch (kind) {
            case FINISHED -> new Finished(in.list(10, "replies", () -> readReply(in)),
                    in.list(4, "keys", in::bytes), in.revision());
            case WATCH_FAILED -> new WatchFailed();
            case STOPPED -> new Stopped(in.text());
            default -> throw new IllegalArgumentException("an unknown kind of output");
        };
    }

    private static CallReply readReply(FieldReader in) {
        var reply = in.bytes();
        if (reply.isEmpty()) throw new IllegalArgumentException("an empty reply");
        return new CallReply(reply, in.bool(),
                in.list(8, "messages", () -> new Publication(in.bytes(), in.bytes())));
    }
}
