package org.bellwether.node.requests;

import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.call.CallTable;
import org.bellwether.request.RequestDescription;
import org.bellwether.transport.PeerMessage.Forward;
import org.jspecify.annotations.Nullable;

/// A write that waits for its outcome.
public final class PendingWrite extends PendingCall {
    /// Encoded as in the log and in messages.
    public final byte[] command;
    /// The command if it changes the membership or the leader; null if it changes the tables.
    public final Command.@Nullable Change change;
    /// The code if the command is a program; otherwise null.
    public final @Nullable Bytes program;
    public final Ack ack;
    /// The first version of the state machine that supports the command.
    public final int version;
    /// Whether the command can only make the tables smaller. Such writes may use the reserved disk space.
    public final boolean onlyRemoves;
    /// Number of its commands, and of the keys that it reads.
    public final int parts;
    /// The long values that it changes.
    public final List<ValueUse> uses;
    /// Its commands on collections.
    public final List<CallUse> calls;
    /// [Forward#hops] of the message with this write; 0 if a client of this node sent it.
    public final int hops;
    /// ID of the [Forward] in which the leader refused this write; 0 if none did.
    public final long refusedForwardId;
    /// In the unit of [Limits#ENTRY_WORK_BYTES]. Known when the leader appends this write.
    public long work;
    /// Number of the log entry among those that the leader appends in the same turn.
    public int entry;

    /// @throws IllegalArgumentException if the command has a call that is not in the table
    public PendingWrite(byte[] encoded, Command command, CallTable table, Ack ack, int hops,
            long deadlineNanos,
            Consumer<? super Outcome> reply) {
        super(deadlineNanos, reply);
        this.command = encoded;
        this.change = command instanceof Command.Change it ? it : null;
        this.program = command instanceof Command.Program(var code) ? code : null;
        this.ack = ack;
        var description = RequestDescription.of(command);
        this.version = description.rulesVersion();
        this.onlyRemoves = command.onlyRemoves();
        this.parts = description.weight();
        this.uses = ValueUse.of(description);
        this.calls = CallUse.of(description, table);
        this.hops = hops;
        this.refusedForwardId = 0;
    }

    private PendingWrite(PendingWrite refused, long forwardId, Consumer<? super Outcome> reply) {
        super(refused.deadlineNanos, reply);
        this.command = refused.command;
        this.change = refused.change;
        this.program = refused.program;
        this.ack = refused.ack;
        this.version = refused.version;
        this.onlyRemoves = refused.onlyRemoves;
        this.parts = refused.parts;
        this.uses = refused.uses;
        this.calls = refused.calls;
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
