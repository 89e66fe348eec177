package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Draft;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.ProgramRunner;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.machine.tree.WorkLimitException;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// Performs commands as the next entries will, without changing the tables. It runs programs on that state, and records what
/// they have changed.
public final class DryRun {
    /// Steps for finding a key and for the objects of a command.
    private static final int KEY_STEPS = 100;
    /// Bytes of a value that one step copies and hashes.
    private static final int STEP_BYTES = 64;
    /// A transaction needs a step.
    private static final Step NOTHING = new Read.Count(List.of(Bytes.utf8("-")));

    private final ChangedKeyspace keyspace;
    private final CommandExecutor execution;
    private final CallTable calls;
    private final Limits limits;
    /// For the reads of programs. They allow the empty key if the rules do.
    private final Limits readLimits;
    private final long heldBytesMax;
    private final UsedKeys usedKeys;
    private final TurnBudget budget = TurnBudget.unlimited();
    private boolean isSpoiled;

    /// The result and the effects of a program.
    ///
    /// @param outcome for its caller, once `effects` is applied
    /// @param effects has the same effect on the state before the program; null if the outcome is a refusal
    /// @param steps   see [Draft#steps]
    public record Run(Outcome outcome, Command.@Nullable Transaction effects, long steps) {}

    /// @param heldBytesMax for each command of a program
    DryRun(ChangedKeyspace keyspace, CallTable calls, Limits limits, Limits readLimits,
            long heldBytesMax,
            UsedKeys usedKeys) {
        this.usedKeys = usedKeys;
        this.keyspace = keyspace;
        this.execution = new CommandExecutor(keyspace, calls, limits, budget);
        this.calls = calls;
        this.limits = limits;
        this.readLimits = readLimits;
        this.heldBytesMax = heldBytesMax;
    }

    /// Whether this holds changes that a program has taken back, or a part of a command. Nothing more can be performed then.
    public boolean isSpoiled() {
        return isSpoiled;
    }

    /// Called if the entries will not contain the effects of the last program.
    public void spoil() {
        isSpoiled = true;
    }

    /// Performs a command that the entries will contain.
    ///
    /// @return null if the commands are too much for one turn of the loop; then this [#isSpoiled]
    public @Nullable Outcome perform(byte[] encoded) {
        if (isSpoiled) return null;
        budget.setStepsMax(Limits.TURN_CALL_STEPS);
        execution.setHeldBytesMax(Long.MAX_VALUE);
        try {
            return execution.perform(CommandCodec.decode(encoded, calls));
        } catch (TurnOverException tooLong) {
            isSpoiled = true;
            return null;
        }
    }

    /// Performs a transaction to find out whether a limit would refuse only some of its steps, or
    /// whether it changes more than a node can hold.
    ///
    /// @return that limit, and then this [#isSpoiled]; otherwise null
    public @Nullable Refusal tryOut(Command.Transaction transaction) {
        budget.setStepsMax(Long.MAX_VALUE);
        execution.setHeldBytesMax(heldBytesMax);
        keyspace.limitChanges(Integer.MAX_VALUE,
                keyspace.changedBytes() + Limits.CHANGED_BYTES_MAX);
        Refusal refusal;
        try {
            refusal = limitIn(execution.perform(transaction));
        } catch (WorkLimitException tooMuch) {
            refusal = tooMuch.refusal();
        }
        keyspace.limitChanges(Integer.MAX_VALUE, Long.MAX_VALUE);
        isSpoiled |= refusal != null;
        return refusal;
    }

    /// Returns the work of all calls so far.
    public long steps() {
        return budget.steps();
    }

    private static @Nullable Refusal limitIn(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(Result.Steps(var steps), var _))) return null;
        for (var step : steps) {
            if (step instanceof Outcome.Refused(Refusal.OverLimit over)) return over;
        }
        return null;
    }

    /// @throws StorageException if the tables cannot be read
    public Run run(ProgramRunner runner, Bytes code, boolean mayWrite) {
        if (isSpoiled) throw new IllegalStateException("a program has discarded its changes");
        var draft = new RecordingDraft(mayWrite);
        execution.beginTransaction();
        execution.setHeldBytesMax(heldBytesMax);
        budget.setStepsMax(budget.steps() + Limits.PROGRAM_STEPS_MAX);
        Refusal refusal;
        try {
            var output = runner.run(code, draft);
            draft.addSteps(KEY_STEPS + output.length() / STEP_BYTES);
            if (draft.broken != null) throw draft.broken;
            refusal = draft.refusalOf(output);
            if (refusal == null) {
                return new Run(new Outcome.Applied(new Result.Output(output), execution.revision()),
                        draft.effects(), draft.steps);
            }
        } catch (RuntimeException failed) {
            // The runner may have caught or wrapped it.
            if (draft.broken != null) throw draft.broken;
            refusal = new Refusal.Malformed("the program has failed: " + failed.getMessage());
        }
        draft.discard();
        return new Run(new Outcome.Refused(refusal), null, draft.steps);
    }

    private final class RecordingDraft implements Draft {
        private final boolean mayWrite;
        private final List<Step> changes = new ArrayList<>(2);
        /// Number of commands and keys in the changes so far.
        private long parts;
        private long bytes;
        private long answerBytes;
        private long steps;
        private boolean isDiscarded;
        /// Whether a command was stopped halfway, because it exceeded the steps of the whole program.
        private boolean isInterrupted;
        private @Nullable StorageException broken;

        RecordingDraft(boolean mayWrite) {
            this.mayWrite = mayWrite;
        }

        @Override
        public Outcome perform(Step asked) {
            var step = execution.hasCollections() ? asked : Machine.inOlderRules(asked, calls);
            if (isDiscarded) throw new IllegalStateException("the changes were discarded");
            steps += (long) KEY_STEPS * step.parts() + step.bytes() / STEP_BYTES;
            var refusal = refusal(step);
            if (refusal != null) return new Outcome.Refused(refusal);
            usedKeys.note(step);
            try {
                var before = execution.revision();
                long touched = execution.touchedBytes();
                long callSteps = execution.callSteps();
                var outcome = switch (step) {
                    case Command.Plain command -> execution.perform(command);
                    case Read.Plain read -> execution.answer(read);
                };
                // A command of Redis counts its own bytes.
                steps += Math.max(execution.callSteps() - callSteps,
                        (execution.touchedBytes() - touched) / STEP_BYTES);
                if (!execution.revision().equals(before)) record(step, outcome);
                return outcome;
            } catch (StorageException unreadable) {
                broken = unreadable;
                throw unreadable;
            } catch (TurnOverException tooLong) {
                isInterrupted = true;
                isSpoiled = true;
                steps += Limits.PROGRAM_STEPS_MAX;
                return new Outcome.Refused(tooManySteps());
            }
        }

        private Refusal tooManySteps() {
            return new Refusal.OverLimit("program", steps, Limits.PROGRAM_STEPS_MAX, "steps");
        }

        /// Returns why a program that has ended with this output must be refused, or null.
        @Nullable
        Refusal refusalOf(Bytes output) {
            if (isInterrupted && !isDiscarded) return tooManySteps();
            return output.length() > Limits.ANSWER_BYTES_MAX
                    ? KeyReader.tooLong(output.length())
                    : null;
        }

        /// The changes must become a valid transaction, of which every step is performed.
        private @Nullable Refusal refusal(Step step) {
            if (!(step instanceof Command command)) return step.check(readLimits);
            if (!mayWrite) return new Refusal.Malformed("this program may only read");
            var refusal = limits.check(command);
            if (refusal == null) refusal = execution.refusalByBlocks(step);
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
                    ? KeyReader.tooLong(answerBytes)
                    : null;
        }

        private void record(Step step, Outcome outcome) {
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
        public void discard() {
            isDiscarded = true;
            isSpoiled |= !changes.isEmpty();
            changes.clear();
        }

        @Override
        public void addSteps(long more) {
            steps += more;
        }

        @Override
        public long steps() {
            return steps;
        }
    }
}
