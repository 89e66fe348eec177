package org.bellwether.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Answer;
import org.bellwether.transport.WaitReply;

/// Divides the outcomes for another node among messages, so that a large one is alone in its message.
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

    /// @param roomBytes once the outcomes have used this up, the large ones become
    ///                  [Outcome.Unknown]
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
            if (size > outcomeBytesMax) {
                sent = dropped(outcome, size, "it is over the limit of " + outcomeBytesMax);
                size = PeerCodec.bytesOf(sent);
            } else if (size > SHORT_OUTCOME_BYTES && bytes + size > roomBytes) {
                sent = dropped(outcome, size, "too many replies wait for other nodes");
                size = PeerCodec.bytesOf(sent);
            }
            bytes += size;
            return sent;
        }
    }

    private static Outcome dropped(Outcome outcome, long bytes, String reason) {
        if (outcome instanceof Outcome.Applied(Result.Performed steps, var at)
                && !steps.hasChanged())
            return new Outcome.Applied(Result.Performed.NOTHING, at);
        return new Outcome.Unknown(
                "the leader has %s the write, but dropped its reply of %d bytes: %s"
                        .formatted(outcome instanceof Outcome.Applied ? "applied" : "answered",
                                bytes,
                                reason));
    }
}
