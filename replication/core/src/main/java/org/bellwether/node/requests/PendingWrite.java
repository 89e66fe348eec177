package org.bellwether.node.requests;

import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Outcome;
import org.bellwether.transport.PeerMessage.Forward;
import org.jspecify.annotations.Nullable;

/// A request to write: its identity, its command, and the caller that waits for the outcome.
public final class PendingWrite extends PendingCall {
    public final RequestId id;
    public final Write command;
    public final Ack ack;
    /// [Forward#hops] of the message with this write; 0 if a client of this node sent it.
    public final int hops;
    /// ID of the [Forward] in which the leader refused this write; 0 if none did.
    public final long refusedForwardId;
    /// Whether it takes too long for the leader's loop.
    public boolean isLong;
    /// Whether the leader is reading its rows from a slow disk.
    public boolean isLoading;

    public PendingWrite(RequestId id, Write command, Ack ack, int hops, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        super(deadlineNanos, reply);
        this.id = id;
        this.command = command;
        this.ack = ack;
        this.hops = hops;
        this.refusedForwardId = 0;
    }

    private PendingWrite(PendingWrite refused, long forwardId, Consumer<? super Outcome> reply) {
        super(refused.deadlineNanos, reply);
        this.id = refused.id;
        this.command = refused.command;
        this.ack = refused.ack;
        this.hops = refused.hops;
        this.refusedForwardId = forwardId;
    }

    /// Moves the caller to a new object, to send the write again. Returns null if the caller has its outcome already.
    @Nullable
    public PendingWrite resendAfterRefusal(long forwardId) {
        var waiting = takeReply();
        return waiting == null ? null : new PendingWrite(this, forwardId, waiting);
    }
}
