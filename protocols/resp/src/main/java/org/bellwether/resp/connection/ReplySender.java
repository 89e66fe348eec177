package org.bellwether.resp.connection;

import io.netty.buffer.Unpooled;
import io.netty.channel.WriteBufferWaterMark;
import org.bellwether.api.Limits;
import org.bellwether.frontend.connections.GracefulClose;
import org.bellwether.frontend.connections.SlicedWrites;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.request.RequestOrder;
import org.bellwether.resp.protocol.MessageOrder;
import org.bellwether.resp.protocol.RespWriter;
import org.jspecify.annotations.Nullable;

/// Writes the replies of one connection into a buffer, in the order of the requests, and sends the buffer with one write.
final class ReplySender {
    /// After a larger write has left, the memory of the connection is counted again.
    private static final int RECOUNTED_BYTES = 64 * 1024;

    private final RespPortState server;
    private final Session session;
    private final RespConnection connection;
    private final RespWriter out;
    private final PendingRequests pending;
    private final MessageOrder order;
    private final GracefulClose gracefulClose;

    /// The error that is sent after the last reply, before the connection closes.
    private @Nullable String finalError;
    /// Whether a reply was left out. The client would take any later reply for that one.
    private boolean isSilent;
    private boolean hasSentLast;
    /// Whether a request has failed without a reply.
    private boolean hasDroppedRequest;
    /// Whether a write has failed, and requests are behind it.
    private boolean hasPipelineEnded;

    ReplySender(Session session, PendingRequests pending, MessageOrder order,
            GracefulClose gracefulClose) {
        this.server = session.server();
        this.session = session;
        this.connection = session.connection();
        this.out = connection.out();
        this.pending = pending;
        this.order = order;
        this.gracefulClose = gracefulClose;
    }

    void setLimits(boolean authenticated) {
        int unsentMax = unsentBytesMax(authenticated);
        connection.channel().config()
                .setWriteBufferWaterMark(new WriteBufferWaterMark(unsentMax / 2, unsentMax));
    }

    private int unsentBytesMax(boolean authenticated) {
        return authenticated
                ? server.bounds().unsentBytesMax()
                : Limits.RESP_STRANGER_UNSENT_BYTES_MAX;
    }

    /// Whether the client must read before more replies are written.
    boolean isClogged() {
        return !connection.channel().isWritable()
                || out.pendingBytes() >= unsentBytesMax(session.auth().isAuthenticated());
    }

    long unsentBytes() {
        var outbound = connection.channel().unsafe().outboundBuffer();
        return out.pendingBytes() + (outbound == null ? 0 : outbound.totalPendingWriteBytes());
    }

    void setFinalError(String error) {
        finalError = error;
    }

    boolean hasSentLast() {
        return hasSentLast;
    }

    /// Writes replies until the first request that is not answered, or until the client must read.
    void writeReplies() {
        session.tracking().sendInvalidations();
        while (pending.isFirstAnswered() && !isClogged()) {
            var first = pending.removeFirst();
            var early = first.earlyReply();
            if (early == null)
                writeReply(first);
            else if (!isSilent) out.append(early);
            session.tracking().sendInvalidations();
        }
    }

    private void writeReply(RespRequest first) {
        if (connection.hidesErrorOf(first)) {
            isSilent = true;
            hasDroppedRequest = true;
            if (!first.mayBlock()) connection.onRequestDropped();
            connection.endSilently();
        }
        isSilent |= connection.pops().withholds(first, isSilent);
        if (announcesDroppedWrite(first)) return;
        if (first.isFailedWrite() && !hasPipelineEnded) hasPipelineEnded = connection.endPipeline();
        long errors = out.errorCount();
        order.beginReply();
        // A message outside the log is published when its reply is written.
        if (hasPipelineEnded && first.publishes() && first.outcome() == null)
            out.error(OutcomeErrors.of(RequestOrder.DROPPED));
        else
            first.writeReply(out);
        server.answered().add(first, out.errorCount() - errors, server.turnNanos());
        order.endReply(isSilent || first.isMute());
        pending.onReplied(first);
        connection.store().afterReply(first);
        connection.blocking().afterReply(first);
    }

    /// A message is dropped with the requests before it, because it may tell of their changes.
    private boolean announcesDroppedWrite(RespRequest request) {
        return hasDroppedRequest && request.publishes();
    }

    /// Sends the written replies.
    ///
    /// @param isLast whether the connection closes after them
    void send(boolean isLast) {
        var ctx = connection.context();
        if (isLast && finalError != null) {
            out.error(finalError);
            finalError = null;
        }
        var replies = out.take();
        if (replies != null) {
            server.counters().sentBytes += replies.readableBytes();
            connection.totals().sentBytes.addAndGet(replies.readableBytes());
            SlicedWrites.prepare(ctx.channel(), replies.readableBytes());
        }
        if (hasSentLast) {
            if (replies != null) replies.release();
        } else if (isLast) {
            hasSentLast = true;
            var sent = connection.pops().send(replies == null ? Unpooled.EMPTY_BUFFER : replies);
            connection.socket().whenDone(sent, () -> gracefulClose.start(ctx.channel(), sent));
        } else if (replies != null && replies.readableBytes() > RECOUNTED_BYTES) {
            var sent = connection.pops().send(replies);
            connection.socket().whenDone(sent, connection::activate);
        } else if (replies != null && connection.pops().hasWritten()) {
            var _ = connection.pops().send(replies);
        } else if (replies != null) {
            var _ = ctx.writeAndFlush(replies, ctx.voidPromise());
        }
    }

    /// Writes a reply although the client has disconnected, if that publishes messages.
    void finishWithoutClient(RespRequest request) {
        hasDroppedRequest |= hasPipelineEnded || request.isInterrupted();
        if (!request.isAnswered() || announcesDroppedWrite(request)
                || !(request.hasEffectsInReply() || request.publishes()))
            return;
        try {
            request.writeReply(out);
        } catch (RuntimeException broken) {
            server.clientPort().logFailure(connection.channel(), broken);
        } finally {
            release();
        }
    }

    /// Removes the subscriptions and tracked keys, and frees unsent replies.
    void release() {
        session.stopListening();
        var unsent = out.take();
        if (unsent != null) unsent.release();
    }
}
