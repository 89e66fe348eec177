package org.bellwether.legacy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.ProgramRunner;
import org.bellwether.api.Result;
import org.bellwether.machine.Machine;
import org.bellwether.machine.call.Growth;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.Write;
import org.bellwether.node.writes.ReservedSpace;
import org.bellwether.request.RequestDescription;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Runs the scripts among the writes that the leader appends in one turn, and replaces each by its
/// effects.
///
/// A script must see everything that stands before it in the log. So it waits until the tables
/// have all entries, and then runs in an [EntryRehearsal] behind the earlier writes of the same
/// turn. Its entry has the time of that dry run, so every node that applies the effects gets the
/// state that the script has seen.
///
/// A transaction that might exceed a limit is tried in the same way. Version 4 would refuse only
/// some of its steps, so the leader refuses it whole.
final class ScriptTurn {
    /// So many of the longest values fit into any reply.
    private static final int VALUES_IN_ANSWER = 4;

    private final Machine machine;
    private final ProgramRunner runner;
    private final AppendTurn turn;
    private final Stamp stamp;
    private final @Nullable ReservedSpace reserve;
    /// The writes to append, in order.
    private final List<PendingWrite> accepted = new ArrayList<>();
    /// Scripts that are not appended, and their outcomes.
    private final Map<PendingWrite, Outcome> refused = new LinkedHashMap<>(0);
    private @Nullable EntryRehearsal dryRun;
    /// How many of the accepted writes the dry run contains.
    private int performed;
    private long steps;
    private boolean isFull;

    /// @param stamp   of all entries of this turn
    /// @param reserve null if there is space for any write
    ScriptTurn(Machine machine, ProgramRunner runner, AppendTurn turn, Stamp stamp,
            @Nullable ReservedSpace reserve) {
        this.machine = machine;
        this.runner = runner;
        this.turn = turn;
        this.stamp = stamp;
        this.reserve = reserve;
    }

    /// Whether this turn takes the write. After the first one that it does not take, it takes none.
    boolean accepts(PendingWrite write) {
        if (isFull) return false;
        var code = write.command.isScript
                ? ((Command.Program) write.command.decode(machine.calls())).code()
                : null;
        // A script that is too new for the rules is refused like any other such write.
        var transaction = code == null ? unboundedTransaction(write) : null;
        if (code == null && transaction == null || write.command.version > machine.version()) {
            isFull = !turn.accepts(write);
            if (!isFull) accepted.add(write);
        } else {
            isFull = !turn.isAllApplied() || turn.refusal() != null
                    || steps >= Limits.TURN_PROGRAM_STEPS || !(code == null
                            ? tryOut(write, Objects.requireNonNull(transaction))
                            : run(write, code));
        }
        return !isFull;
    }

    /// Returns the command if it is a transaction whose work or reply depends on the stored data.
    private Command.@Nullable Transaction unboundedTransaction(PendingWrite write) {
        if (!(write.command.decode(machine.calls()) instanceof Command.Transaction transaction)
                || transaction.steps().size() < 2)
            return null;
        var description = RequestDescription.of(transaction);
        boolean isUnbounded = RequestDescription
                .returnedValuesMax(description.request()) > VALUES_IN_ANSWER
                || CallUse.of(description, machine.calls()).stream().map(CallUse::cost)
                        .anyMatch(cost -> !cost.isBounded() || cost.multiplies()
                                || cost.growth() instanceof Growth.Extends);
        return isUnbounded ? transaction : null;
    }

    private boolean tryOut(PendingWrite write, Command.Transaction transaction) {
        var state = stateAfterAccepted();
        if (state.isSpoiled()) return false;
        long before = state.steps();
        var refusal = state.tryOut(transaction);
        steps += state.steps() - before;
        if (refusal != null) {
            refused.put(write, new Outcome.Refused(refusal));
            return true;
        }
        if (!turn.accepts(write)) return false;
        accepted.add(write);
        performed++;
        return true;
    }

    private EntryRehearsal stateAfterAccepted() {
        var state = dryRun == null
                ? new EntryRehearsal(machine.dryRun(stamp), machine.calls())
                : dryRun;
        dryRun = state;
        for (; performed < accepted.size(); performed++) {
            var earlier = accepted.get(performed);
            if (!earlier.command.isScript) state.perform(earlier.command.encoded());
        }
        return state;
    }

    private boolean run(PendingWrite write, Bytes code) {
        var state = stateAfterAccepted();
        if (state.isSpoiled()) return false;
        var run = state.run(runner, code);
        steps += run.steps();
        var effects = run.effects();
        if (effects == null) {
            refused.put(write, run.outcome());
            return true;
        }
        var replacement = new PendingWrite(write.id, new Write(effects, machine.calls()),
                write.ack,
                write.addressee, write.deadlineNanos,
                applied -> write.answer(withOutput(applied, run.outcome())));
        var noSpace = reserve == null ? null : reserve.admit(replacement);
        if (noSpace != null) {
            refused.put(write, noSpace);
            state.spoil();
            return true;
        }
        // Otherwise the script runs again in the next turn.
        if (!turn.accepts(replacement)) return false;
        accepted.add(replacement);
        performed++;
        return true;
    }

    /// Returns the outcome of the effects, with the result of their script.
    private static Outcome withOutput(Outcome ofEffects, Outcome ofScript) {
        if (!(ofEffects instanceof Outcome.Applied(var result, var at))) return ofEffects;
        var output = ((Outcome.Applied) ofScript).result();
        return new Outcome.Applied(result instanceof Result.Replicated(var _, boolean everywhere)
                ? new Result.Replicated(output, everywhere)
                : output, at);
    }

    /// Answers the scripts that have failed, and returns the writes to append.
    List<PendingWrite> finish() {
        refused.forEach(PendingWrite::answer);
        return accepted;
    }
}
