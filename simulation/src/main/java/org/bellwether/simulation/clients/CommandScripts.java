package org.bellwether.simulation.clients;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.contract.Draft;
import org.bellwether.contract.ProgramRunner;
import org.bellwether.fields.CommandCodec;
import org.bellwether.redis.RedisCommands;

/// Scripts that do what one command does: they read its key, check the condition themselves, and
/// write without a condition. So a script that sees an old state makes the history of its key not
/// linearizable.
public final class CommandScripts {
    /// No script of a Redis client begins like this.
    private static final byte MARK = -1;

    private CommandScripts() {}

    static Command.Program of(Command.Single command) {
        var encoded = CommandCodec.encode(command);
        return new Command.Program(
                Bytes.wrap(ByteBuffer.allocate(1 + encoded.length).put(MARK).put(encoded).array()));
    }

    /// Returns a runner that passes all other scripts on.
    public static ProgramRunner before(ProgramRunner other) {
        return (code, draft) -> code.array()[0] == MARK ? run(code, draft) : other.run(code, draft);
    }

    /// Returns whether it has written, and the row that it has found.
    private static Bytes run(Bytes code, Draft draft) {
        var command = (Command.Single) CommandCodec
                .decode(Arrays.copyOfRange(code.array(), 1, code.length()), RedisCommands.ALL);
        var found = draft.perform(new Read.Get(command.key())).orThrow()
                .result() instanceof Result.Found(var row) ? row : null;
        boolean writes = switch (command.condition()) {
            case Condition.Always _ -> true;
            case Condition.Absent _, Condition.Vacant _ -> found == null;
            case Condition.Exists _ -> found != null;
            case Condition.At(var modified) -> found != null && found.modified().equals(modified);
            case Condition.ValueIs _, Condition.ValueIsNot _ ->
                throw new IllegalArgumentException("no client has the condition of " + command);
        };
        if (writes) {
            draft.perform(switch (command) {
                case Command.Put put -> new Command.Put(put.key(), put.value());
                case Command.Delete delete -> new Command.Delete(delete.key(), Condition.ALWAYS);
            }).orThrow();
        }
        var out = ByteBuffer.allocate(2 + (found == null ? 0 : Long.BYTES + found.value().length()))
                .put((byte) (writes ? 1 : 0)).put((byte) (found == null ? 0 : 1));
        if (found != null) out.putLong(found.modified().number()).put(found.value().array());
        return Bytes.wrap(out.array());
    }

    /// Returns the outcome that the command itself would have had.
    static Outcome outcomeOf(Command.Single command, Outcome ofProgram) {
        if (ofProgram instanceof Outcome.Refused(Refusal.Conflict(var rulesAreTooOld)))
            return new Outcome.Overloaded(Outcome.Busy.NOT_READY, rulesAreTooOld);
        if (!(ofProgram instanceof Outcome.Applied(var result, var at))) return ofProgram;
        var in = ByteBuffer.wrap(((Result.Output) result.unwrap()).bytes().array());
        boolean hasWritten = in.get() == 1;
        Versioned found = null;
        if (in.get() == 1) {
            var modified = new Revision(in.getLong());
            byte[] value = new byte[in.remaining()];
            in.get(value);
            found = new Versioned(Bytes.wrap(value), modified, modified, 1, Versioned.NEVER);
        }
        return hasWritten
                ? new Outcome.Applied(command.result(found), at)
                : new Outcome.Refused(new Refusal.ConditionFailed(found, at));
    }
}
