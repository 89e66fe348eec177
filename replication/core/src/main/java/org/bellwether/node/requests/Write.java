package org.bellwether.node.requests;

import java.util.Objects;
import java.util.function.IntConsumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Adopt;
import org.bellwether.api.Command;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Refusal;
import org.bellwether.api.Sequence;
import org.bellwether.api.Upload;
import org.bellwether.contract.request.RequestDescription;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.call.PopRelease;
import org.jspecify.annotations.Nullable;

/// A command in the one form in which a node queues, forwards and executes it. It is checked,
/// measured and encoded once, when it arrives, and is immutable.
public final class Write {
    /// A larger command is kept only in its encoded form, which has no object for each key, …
    private static final int KEPT_BYTES_MAX = 64 * 1024;
    /// … and one above this size only in its decoded form, whose arrays its client holds anyway.
    private static final int ENCODED_BYTES_MAX = 4 * 1024 * 1024;

    /// Size of the [encoded][#encoded] command.
    public final int bytes;
    /// The command if it changes the membership or the leader; null if it changes the tables.
    public final Command.@Nullable Change change;
    public final boolean isScript;
    public final boolean isSequence;
    public final boolean isPiece;
    public final boolean isRenewal;
    /// Whether the command confirms that jobs have reached their workers. No client waits for it.
    public final boolean isConfirmation;
    /// Whether it belongs to an import or a restore.
    public final boolean isImport;
    /// Whether the command can only make the tables smaller. Such writes may use the reserved disk
    /// space.
    public final boolean onlyRemoves;
    /// Whether the command is decoded and checked only when it is executed, off the loop.
    public final boolean isUndecoded;
    private final byte @Nullable [] encoded;
    private final @Nullable Command decoded;

    /// @throws IllegalArgumentException if the command has a call that is not in the table
    public Write(Command command, CallTable table) {
        this(command, command.bytes() <= ENCODED_BYTES_MAX ? CommandCodec.encode(command) : null,
                table);
    }

    /// Like [#Write(Command, CallTable)], for a command whose encoding may be at hand.
    public Write(Command command, byte @Nullable [] encoded, CallTable table) {
        this.bytes = encoded == null ? CommandCodec.bytesOf(command) : encoded.length;
        this.change = command instanceof Command.Change it ? it : null;
        this.isScript = command instanceof Command.Program;
        this.isSequence = command instanceof Sequence;
        this.onlyRemoves = command.onlyRemoves();
        this.encoded = bytes <= ENCODED_BYTES_MAX ? encoded : null;
        this.decoded = bytes <= KEPT_BYTES_MAX || this.encoded == null ? command : null;
        this.isUndecoded = false;
        this.isPiece = command instanceof Upload.Piece;
        this.isRenewal = command instanceof LeaseEdit.Renew;
        this.isConfirmation = command instanceof Command.DefinedCall(var call)
                && call.signature() == PopRelease.CONFIRM_POPS;
        this.isImport = command instanceof NoteEdit || command instanceof Adopt;
        requireKnownCalls(command, table);
    }

    private Write(byte[] encoded) {
        this.bytes = encoded.length;
        this.change = null;
        this.isScript = false;
        this.isSequence = false;
        this.isPiece = false;
        this.isRenewal = false;
        this.isConfirmation = false;
        this.isImport = false;
        // Its execution shows whether it needs space.
        this.onlyRemoves = true;
        this.isUndecoded = true;
        this.encoded = encoded;
        this.decoded = null;
    }

    /// @param encoded a large command that is neither a script nor a [Command.Change]
    public static Write undecoded(byte[] encoded) {
        return new Write(encoded);
    }

    /// Returns null if the command is valid. On any thread.
    public static @Nullable Refusal refusalOf(Command command, Ack ack, Limits limits,
            CallTable table) {
        try {
            requireKnownCalls(command, table);
        } catch (IllegalArgumentException unknown) {
            return notACommand(unknown);
        }
        var refusal = limits.check(command);
        return refusal == null ? ack.check(command) : refusal;
    }

    public static Refusal notACommand(RuntimeException why) {
        return new Refusal.Malformed("not a command: " + why.getMessage());
    }

    private static void requireKnownCalls(Command command, CallTable table) {
        // The most frequent writes have no call, and save the pass over their parts.
        if (command instanceof Command.Single || command instanceof Command.Batch) return;
        RequestDescription.forEachPart(command, part -> {
            var call = part.call();
            if (call != null) table.definitionOf(call);
        });
    }

    public Command decode(CallTable table) {
        return decoded == null ? CommandCodec.decode(encoded(), table) : decoded;
    }

    /// @param beforeList see [FieldReader#beforeEachList]
    public Command decode(CallTable table, IntConsumer beforeList) {
        return decoded == null
                ? CommandCodec.decode(new FieldReader(encoded()).beforeEachList(beforeList), table)
                : decoded;
    }

    /// Returns the command as messages contain it.
    public byte[] encoded() {
        return encoded == null ? CommandCodec.encode(Objects.requireNonNull(decoded)) : encoded;
    }

    /// Returns the command unless it is large.
    public @Nullable Command ifSmall() {
        return bytes <= KEPT_BYTES_MAX ? decoded : null;
    }
}
