package org.bellwether.legacy;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.ProgramRunner;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.CommandExecutor;
import org.bellwether.machine.DryRun;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.tree.WorkLimitException;
import org.jspecify.annotations.Nullable;

/// Performs commands as the next entries will, in a [DryRun]. It runs scripts on that state, and
/// records their writes as a transaction for the log.
public final class EntryRehearsal {
    /// A transaction needs a step.
    private static final Step NOTHING = new Read.Count(List.of(Bytes.utf8("-")));

    private final DryRun dryRun;
    private final CallTable calls;
    private final LoggedCommands logged;
    private boolean isSpoiled;

    /// The result and the effects of a script.
    ///
    /// @param outcome for its caller, once `effects` is applied
    /// @param effects has the same effect on the state before the script; null if the outcome is a
    ///                refusal
    /// @param steps   see [org.bellwether.api.Draft#steps]
    public record Recorded(Outcome outcome, Command.@Nullable Transaction effects, long steps) {}

    public EntryRehearsal(DryRun dryRun, CallTable calls) {
        this.dryRun = dryRun;
        this.calls = calls;
        this.logged = new LoggedCommands(dryRun.executor());
    }

    /// Whether this holds changes that a script has taken back, or a part of a command. Nothing
    /// more can be performed then.
    public boolean isSpoiled() {
        return isSpoiled;
    }

    /// Called if the entries will not contain the effects of the last script.
    void spoil() {
        isSpoiled = true;
    }

    /// Performs a command that the entries will contain.
    ///
    /// @return null if the commands are too much for one turn of the loop; then this [#isSpoiled]
    public @Nullable Outcome perform(byte[] encoded) {
        if (isSpoiled) return null;
        var outcome = dryRun.withinTurn(() -> logged.perform(CommandCodec.decode(encoded, calls)));
        isSpoiled = outcome == null;
        return outcome;
    }

    /// Performs a transaction to find out whether a limit would refuse only some of its steps, or
    /// whether it changes more than a node can hold.
    ///
    /// @return that limit, and then this [#isSpoiled]; otherwise null
    @Nullable
    Refusal tryOut(Command.Transaction transaction) {
        var keyspace = dryRun.executor().keyspace();
        keyspace.limitChanges(Integer.MAX_VALUE,
                keyspace.changedBytes() + Limits.CHANGED_BYTES_MAX);
        Refusal refusal;
        try {
            refusal = limitIn(dryRun.withinMemory(() -> logged.perform(transaction)));
        } catch (WorkLimitException tooMuch) {
            refusal = tooMuch.refusal();
        }
        keyspace.limitChanges(Integer.MAX_VALUE, Long.MAX_VALUE);
        isSpoiled |= refusal != null;
        return refusal;
    }

    private static @Nullable Refusal limitIn(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(Result.Steps(var steps), var _))) return null;
        for (var step : steps) {
            if (step instanceof Outcome.Refused(Refusal.OverLimit over)) return over;
        }
        return null;
    }

    /// Returns the work of all calls so far.
    long steps() {
        return dryRun.steps();
    }

    /// Runs a script that may write.
    public Recorded run(ProgramRunner runner, Bytes code) {
        if (isSpoiled) throw new IllegalStateException("a script has discarded its changes");
        var recorder = new EffectsRecorder();
        logged.beginTransaction();
        var run = dryRun.run(runner, code, recorder);
        isSpoiled |= run.isInterrupted();
        var effects = run.outcome() instanceof Outcome.Applied ? recorder.effects() : null;
        return new Recorded(run.outcome(), effects, run.steps());
    }

    private final class EffectsRecorder implements DryRun.WriteObserver {
        private final List<Step> changes = new ArrayList<>(2);
        /// Number of commands and keys in the changes so far.
        private long parts;
        private long bytes;
        private long answerBytes;

        /// The changes must become a valid transaction, of which every step is performed.
        @Override
        public @Nullable Refusal refusal(Command.Plain step) {
            var limits = dryRun.limits();
            var refusal = limits.check(step);
            if (refusal == null) refusal = logged.refusalByBlocks(step);
            if (refusal != null) return refusal;
            if (parts + step.parts() > limits.batchCommandsMax()) {
                return new Refusal.OverLimit(Subject.TRANSACTION, parts + step.parts(),
                        limits.batchCommandsMax(), "commands and keys");
            }
            if (bytes + step.bytes() > limits.batchBytesMax()) {
                return new Refusal.OverLimit(Subject.TRANSACTION, bytes + step.bytes(),
                        limits.batchBytesMax(), "bytes");
            }
            return answerBytes > Limits.ANSWER_BYTES_MAX
                    ? CommandExecutor.tooLong(answerBytes)
                    : null;
        }

        @Override
        public void changed(Step step, Outcome outcome) {
            changes.add(step);
            parts += step.parts();
            bytes += step.bytes();
            answerBytes += outcome.valueBytes();
        }

        Command.Transaction effects() {
            return new Command.Transaction(List.of(),
                    changes.isEmpty() ? List.of(NOTHING) : changes);
        }

        @Override
        public void discarded() {
            isSpoiled |= !changes.isEmpty();
            changes.clear();
        }
    }
}
