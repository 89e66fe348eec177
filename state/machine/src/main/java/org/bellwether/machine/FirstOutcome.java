package org.bellwether.machine;

import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;
import org.bellwether.api.Txn;
import org.bellwether.api.Versioned;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.OutcomeFields;
import org.bellwether.storage.View;

/// The outcome of the first attempt of a [Once], as the tables keep it.
///
/// @param mark the digest of the command, to tell a repetition from another command with the same
///             ID. A [SlotRow] has the number of its write here
record FirstOutcome(long mark, Outcome outcome) {
    /// An outcome of this size is a count or a status.
    private static final int SHORT_BYTES = 64;
    private static final Outcome OTHER_COMMAND = new Outcome.Refused(
            new Refusal.Conflict("this idempotency key was used for another request"));

    static long digestOf(Command command) {
        var digest = new View.Digest();
        digest.visit(Bytes.EMPTY, new Versioned(Bytes.wrap(CommandCodec.encode(command)),
                Revision.NONE, Revision.NONE, 0));
        return digest.value();
    }

    /// A transaction that only reads can be repeated as it is.
    static boolean isKept(Command command, Outcome outcome) {
        if (command instanceof Txn txn && txn.onlyReads()) return false;
        return outcome instanceof Outcome.Applied
                || outcome instanceof Outcome.Refused(Refusal.ConditionFailed _);
    }

    /// Whether the outcome of a command that only removes has values that stay stored. A value that
    /// the command has removed merely moves into the outcome.
    static boolean copiesValues(Command command, Outcome outcome, boolean hasRemoved) {
        return outcome.valueBytes() > SHORT_BYTES && (!hasRemoved || hasReads(command));
    }

    private static boolean hasReads(Command command) {
        if (command instanceof Command.Transaction transaction)
            return transaction.steps().stream().anyMatch(Read.class::isInstance);
        boolean[] found = {false};
        if (command instanceof Txn txn) txn.forEach(_ -> {
        }, op -> found[0] |= op instanceof Txn.Get);
        return found[0];
    }

    static FirstOutcome decode(Bytes row) {
        var in = new FieldReader(row.array());
        return new FirstOutcome(in.i64(), OutcomeFields.read(in));
    }

    static long markOf(Bytes row) {
        return new FieldReader(row.array()).i64();
    }

    Bytes encode() {
        var out = new FieldWriter(64).i64(mark);
        OutcomeFields.write(out, outcome);
        return Bytes.wrap(out.toBytes());
    }

    Outcome answerTo(long otherDigest) {
        return mark == otherDigest ? outcome : OTHER_COMMAND;
    }
}
