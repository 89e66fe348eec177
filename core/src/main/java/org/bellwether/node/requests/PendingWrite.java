package org.bellwether.node.requests;

import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.call.CallTable;
import org.bellwether.request.RequestDescription;
import org.bellwether.transport.PeerMessage.Forward;
import org.jspecify.annotations.Nullable;

/// A write that waits for its outcome.
public final class PendingWrite extends PendingCall {
    /// A larger command is kept only in its encoded form, which has no object for each key, …
    private static final int KEPT_BYTES_MAX = 64 * 1024;
    /// … and one above this size only in its decoded form, whose arrays its client holds anyway.
    private static final int ENCODED_BYTES_MAX = 4 * 1024 * 1024;

    /// Size of the [encoded][#encoded] command.
    public final int bytes;
    private final byte @Nullable [] encoded;
    /// The command if it changes the membership or the leader; null if it changes the tables.
    public final Command.@Nullable Change change;
    public final boolean isProgram;
    public final Ack ack;
    /// The first version of the state machine that supports the command.
    public final int version;
    /// Whether the command can only make the tables smaller. Such writes may use the reserved disk space.
    public final boolean onlyRemoves;
    private final @Nullable Command decoded;
    /// [Forward#hops] of the message with this write; 0 if a client of this node sent it.
    public final int hops;
    /// ID of the [Forward] in which the leader refused this write; 0 if none did.
    public final long refusedForwardId;
    /// In the unit of [Limits#ENTRY_WORK_BYTES]. Known when the leader appends this write.
    public long work;
    /// Number of the log entry among those that the leader appends in the same turn.
    public int entry;
    /// The result of the leader's execution, which the caller gets after the commit.
    public @Nullable Outcome outcome;
    /// Whether it takes too long for the leader's loop.
    public boolean isLong;
    /// Whether the leader is reading its rows from a slow disk.
    public boolean isLoading;

    /// @param encoded null unless the command has arrived in this form
    /// @throws IllegalArgumentException if the command has a call that is not in the table
    public PendingWrite(byte @Nullable [] encoded, Command command, CallTable table, Ack ack,
            int hops,
            long deadlineNanos,
            Consumer<? super Outcome> reply) {
        super(deadlineNanos, reply);
        var known = encoded == null && command.bytes() <= ENCODED_BYTES_MAX
                ? CommandCodec.encode(command)
                : encoded;
        this.bytes = known == null ? CommandCodec.bytesOf(command) : known.length;
        this.encoded = bytes <= ENCODED_BYTES_MAX ? known : null;
        this.change = command instanceof Command.Change it ? it : null;
        this.isProgram = command instanceof Command.Program;
        this.ack = ack;
        var description = RequestDescription.of(command);
        this.version = description.rulesVersion();
        this.onlyRemoves = command.onlyRemoves();
        this.decoded = bytes <= KEPT_BYTES_MAX || this.encoded == null ? command : null;
        for (var part : description.parts()) {
            var call = part.call();
            if (call != null) table.definitionOf(call);
        }
        this.hops = hops;
        this.refusedForwardId = 0;
    }

    private PendingWrite(PendingWrite refused, long forwardId, Consumer<? super Outcome> reply) {
        super(refused.deadlineNanos, reply);
        this.bytes = refused.bytes;
        this.encoded = refused.encoded;
        this.change = refused.change;
        this.isProgram = refused.isProgram;
        this.ack = refused.ack;
        this.version = refused.version;
        this.onlyRemoves = refused.onlyRemoves;
        this.decoded = refused.decoded;
        this.hops = refused.hops;
        this.refusedForwardId = forwardId;
    }

    public Command decode(CallTable table) {
        return decoded == null ? CommandCodec.decode(encoded(), table) : decoded;
    }

    /// Returns the command as messages contain it.
    public byte[] encoded() {
        return encoded == null ? CommandCodec.encode(Objects.requireNonNull(decoded)) : encoded;
    }

    /// Returns the command unless it is large.
    public @Nullable Command ifSmall() {
        return bytes <= KEPT_BYTES_MAX ? decoded : null;
    }

    /// Moves the caller to a new object, to send the write again. Returns null if the caller has its outcome already.
    @Nullable
    public PendingWrite resendAfterRefusal(long forwardId) {
        var waiting = takeReply();
        return waiting == null ? null : new PendingWrite(this, forwardId, waiting);
    }
}
