package org.bellwether.node;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Answer;
import org.bellwether.transport.WaitReply;

/// Divides the outcomes for another node among messages, so that a large one is alone in its message.
///
/// Under version 4 of the rules, each message must fit into a frame. These rules limit only the
/// strings of a reply, so one with millions of nulls or numbers can exceed a frame. Its write has
/// been applied by then. So such a reply is replaced with an error that says so, and the other
/// replies of its transaction stay. Later rules limit the whole reply, and send it in pieces.
final class ReplySplitter {
    /// The fields around an outcome in its message, or a reply without an outcome.
    private static final int REPLY_BYTES = 32;
    /// The fields of a frame before its replies.
    private static final int HEAD_BYTES = 64;
    /// An outcome up to this size is hardly larger than the error that would replace it.
    private static final int SHORT_OUTCOME_BYTES = 256;

    private final int outcomeBytesMax;
    private final int messageBytesMax;

    /// @param bytes at least the size of the message's frame
    record Part(PeerMessage message, long bytes) {}

    /// @param frameBytesMax   limit for a message with one outcome
    /// @param messageBytesMax limit for a message with several
    ReplySplitter(int frameBytesMax, int messageBytesMax) {
        this.outcomeBytesMax = frameBytesMax - HEAD_BYTES - REPLY_BYTES;
        this.messageBytesMax = messageBytesMax;
    }

    /// @param roomBytes once the outcomes have used this up, the long ones become [Outcome.Unknown]
    List<Part> split(PeerMessage.ForwardReply reply, long roomBytes) {
        var fitting = new Fitting(roomBytes);
        return fitting.split(reply.answers(),
                answer -> new Answer(answer.index(), fitting.fit(answer.outcome())),
                answers -> new PeerMessage.ForwardReply(reply.id(), answers));
    }

    /// Like [#split(PeerMessage.ForwardReply, long)].
    List<Part> split(PeerMessage.WaitReplies message, long roomBytes) {
        var fitting = new Fitting(roomBytes);
        return fitting.split(message.replies(),
                reply -> reply instanceof WaitReply.Removed(long id, var outcome)
                        ? new WaitReply.Removed(id, fitting.fit(outcome))
                        : reply,
                replies -> new PeerMessage.WaitReplies(message.session(), replies));
    }

    /// The work on one message.
    private final class Fitting {
        private final long roomBytes;
        /// Of all replies so far.
        private long bytes;

        Fitting(long roomBytes) {
            this.roomBytes = roomBytes;
        }

        /// @param fit calls [#fit] for the outcome of a reply
        <T> List<Part> split(List<T> replies, UnaryOperator<T> fit,
                Function<List<T>, PeerMessage> message) {
            var parts = new ArrayList<Part>(1);
            var part = new ArrayList<T>();
            long start = 0;
            for (var reply : replies) {
                long before = bytes;
                var fitted = fit.apply(reply);
                bytes += REPLY_BYTES;
                if (!part.isEmpty() && HEAD_BYTES + bytes - start > messageBytesMax) {
                    parts.add(new Part(message.apply(part), HEAD_BYTES + before - start));
                    part = new ArrayList<>();
                    start = before;
                }
                part.add(fitted);
            }
            parts.add(new Part(message.apply(part), HEAD_BYTES + bytes - start));
            return parts;
        }

        /// Returns the outcome to send, and counts its size.
        Outcome fit(Outcome outcome) {
            var sent = outcome;
            long size = PeerCodec.bytesOf(sent);
            if (size > outcomeBytesMax && sent instanceof Outcome.Applied(var result, var at)) {
                sent = new Outcome.Applied(shortened(result, size - outcomeBytesMax), at);
                size = PeerCodec.bytesOf(sent);
            }
            if (size > outcomeBytesMax) {
                sent = dropped(outcome, size, "it is over the limit of " + outcomeBytesMax);
            } else if (size > SHORT_OUTCOME_BYTES && bytes + size > roomBytes) {
                sent = dropped(outcome, size, "too many replies wait for other nodes");
            }
            bytes += sent instanceof Outcome.Unknown ? PeerCodec.bytesOf(sent) : size;
            return sent;
        }
    }

    private static Outcome dropped(Outcome outcome, long bytes, String reason) {
        return new Outcome.Unknown(
                "the leader has %s the write, but dropped its reply of %d bytes: %s"
                        .formatted(outcome instanceof Outcome.Applied ? "applied" : "answered",
                                bytes,
                                reason));
    }

    /// Replaces the longest replies of Redis with errors, until these bytes are saved or no long reply is left.
    private Result shortened(Result result, long excessBytes) {
        return switch (result) {
            case Result.Output(var reply) -> errorFor(reply);
            case Result.Replicated(var inner, boolean everywhere) ->
                new Result.Replicated(shortened(inner, excessBytes), everywhere);
            case Result.Steps(var outcomes) -> new Result.Steps(shortened(outcomes, excessBytes));
            default -> result;
        };
    }

    private List<Outcome> shortened(List<Outcome> steps, long excessBytes) {
        var shortened = new ArrayList<>(steps);
        var longestFirst = IntStream.range(0, steps.size()).boxed()
                .sorted(Comparator.comparingLong(i -> -steps.get(i).valueBytes())).toList();
        long left = excessBytes;
        for (int i : longestFirst) {
            if (left > 0
                    && steps.get(i) instanceof Outcome.Applied(Result.Output(var reply), var at)
                    && reply.length() > SHORT_OUTCOME_BYTES) {
                var error = errorFor(reply);
                shortened.set(i, new Outcome.Applied(error, at));
                left -= reply.length() - error.valueBytes();
            }
        }
        return shortened;
    }

    private Result errorFor(Bytes reply) {
        return new Result.Output(Bytes.utf8(("-ERR the command was executed, but its reply of %d"
                + " bytes does not fit into the limit of %d for the replies that a replica gets"
                + " from the leader\r\n").formatted(reply.length(), outcomeBytesMax)));
    }
}
