package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.bellwether.api.Adopt;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Sequence;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.Step;
import org.bellwether.api.Txn;
import org.bellwether.api.Upload;
import org.bellwether.contract.Draft;
import org.bellwether.contract.ProgramRunner;
import org.bellwether.contract.request.RequestPart;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.fields.PopId;
import org.bellwether.machine.call.PopRelease;
import org.bellwether.machine.call.ReturnedJobs;
import org.bellwether.machine.call.TypedPut;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.OutcomeRows;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.redelivery.PopReturn;
import org.bellwether.machine.redelivery.WriteTakes;
import org.bellwether.machine.scope.Take;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.machine.tree.Work;
import org.bellwether.machine.tree.WorkLimitException;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// One write while the leader executes it: a command, a transaction or a script. If any part
/// exceeds a limit, the whole write ends with a [WorkLimitException], and its [OpenEntry] takes it
/// back.
final class AtomicWrite implements Draft {
    /// The objects of a step.
    private static final int STEP_STEPS = 20;
    /// Sending a message to the subscribers, and the memory that it takes until then.
    private static final int MESSAGE_STEPS = 100;
    private static final List<String> MOVING_CALLS = List.of("move", "smove", "swapdb");
    private static final Outcome IMPORTING = new Outcome.Refused(Refusal.IMPORTING);

    private final OpenEntry entry;
    private final CommandExecutor execution;
    private final ChangedKeyspace keyspace;
    private final WriteLimits limits;
    private final WriteHost host;
    private final Work work;
    private final long bytesBefore;
    private final long stepsBefore;
    private final long rowBytesBefore;
    private final int rowsBefore;
    /// Null until a command may take from a queue, so that a plain `SET` allocates nothing for it.
    private @Nullable WriteTakes takes;
    private List<Take> returns = List.of();
    private boolean hasOnlyRemoved = true;
    private boolean hasGrown;
    private boolean hasMoved;
    private boolean isDiscarded;
    private boolean isNoted;
    /// The failure that has ended a script. Its runner may have caught or wrapped it.
    private @Nullable RuntimeException interruption;

    AtomicWrite(OpenEntry entry, CommandExecutor execution, ChangedKeyspace keyspace,
            WriteLimits limits,
            WriteHost host, Work work) {
        this.entry = entry;
        this.execution = execution;
        this.keyspace = keyspace;
        this.limits = limits;
        this.host = host;
        this.work = work;
        this.bytesBefore = entry.bytes();
        this.stepsBefore = work.steps() + execution.callSteps();
        this.rowBytesBefore = keyspace.changedBytes();
        this.rowsBefore = keyspace.changedRows();
    }

    /// Whether the changes must be taken back, although the write has an outcome.
    boolean isDiscarded() {
        return isDiscarded;
    }

    /// Whether only commands that [remove data][Command#onlyRemoves] have changed something.
    boolean hasOnlyRemoved() {
        return hasOnlyRemoved;
    }

    /// See [OpenEntry#hasGrown].
    boolean hasGrown() {
        return hasGrown;
    }

    /// Whether data has gone from one key or database to another.
    boolean hasMoved() {
        return hasMoved;
    }

    /// See [OpenEntry#takes].
    List<Take> takes() {
        return takes == null ? returns : takes.takes();
    }

    private WriteTakes followTakes() {
        if (takes == null) {
            takes = new WriteTakes(execution, work, entry.workerSigns());
            execution.reportTakesTo(takes);
        }
        return takes;
    }

    private boolean mayGrow(Command command) {
        if (command instanceof Command.InDatabase it) return mayGrow(it.command());
        if (command instanceof Command.DefinedCall call)
            return execution.isLimitedByMaxmemory(call);
        return !(command instanceof Command.Expire || command instanceof Command.Rename
                || command.onlyRemoves());
    }

    private static boolean moves(Command command) {
        if (command instanceof Command.InDatabase it) return moves(it.command());
        return command instanceof Command.Rename || command instanceof Command.DefinedCall(var call)
                && MOVING_CALLS.contains(call.signature().redisName());
    }

    /// @throws WorkLimitException if the write exceeds a limit
    /// @throws TurnOverException  if it has used up its budget
    Outcome perform(Command command, ProgramRunner runner) {
        var tooNew = RulesVersion.refusalOf(command, keyspace.rulesVersion());
        if (tooNew != null) return new Outcome.Refused(tooNew);
        execution.setReturnsLargeStrings(command instanceof Command.Transaction
                || command instanceof Command.Program || command instanceof NoteEdit
                || command instanceof Once || command instanceof NumberedWrite);
        return command instanceof NumberedWrite numbered
                ? performNumbered(numbered, runner)
                : performWithinLimits(command, runner);
    }

    /// A write that changes nothing leaves no trace, because it can run again.
    private Outcome performNumbered(NumberedWrite write, ProgramRunner runner) {
        var slot = new SlotRow(keyspace, write);
        var known = slot.knownOutcome();
        if (known != null) return known;
        var command = write.command();
        if (command == null) {
            execution.keys().apply(slot.remembering(NumberedWrite.NOT_RUN));
            return NumberedWrite.NOT_RUN;
        }
        var outcome = performWithinLimits(command, runner);
        if (outcome instanceof Outcome.Applied && !isDiscarded && entry.hasChanged())
            remember(slot.remembering(outcome), command, outcome);
        return outcome;
    }

    private Outcome performWithinLimits(Command command, ProgramRunner runner) {
        execution.reportTakesTo(null);
        keyspace.limitChanges(rowsBefore + limits.rowsMax(),
                rowBytesBefore + limits.rowBytesMax());
        keyspace.feeds().limitCopies(limits.rowBytesMax());
        keyspace.fence().beginWrite();
        try {
            var outcome = dispatch(command, runner);
            var refusal = isDiscarded ? null : refusalByFence(command);
            if (refusal == null) return outcome;
            isDiscarded = true;
            return new Outcome.Refused(refusal);
        } finally {
            keyspace.limitChanges(Integer.MAX_VALUE, Long.MAX_VALUE);
            keyspace.feeds().limitCopies(Long.MAX_VALUE);
        }
    }

    /// Keys of a range that is imported still lose their leases, and get their jobs back.
    private @Nullable Refusal refusalByFence(Command command) {
        if (isNoted) {
            return keyspace.fence().hasChangedForeign()
                    ? new Refusal.Malformed("the import would change keys outside of its range")
                    : null;
        }
        if (!keyspace.fence().hasChangedReserved() || command instanceof LeaseEdit) return null;
        return command instanceof Command.DefinedCall(var call)
                && call.signature() instanceof PopRelease ? null : Refusal.IMPORTING_RANGE;
    }

    private Outcome dispatch(Command command, ProgramRunner runner) {
        return switch (command) {
            case Command.DefinedCall(var call) when call.signature() instanceof PopRelease how
                    && how != PopRelease.CANCEL_PUSHED ->
                release(how, PopRelease.idsIn(call));
            case Command.Plain plain when WriteTakes.mayTake(plain, execution.calls()) ->
                change(plain, (_, it) -> followTakes().perform(it, true));
            case Command.Plain plain -> change(plain, CommandExecutor::perform);
            case Command.Transaction transaction ->
                entry.atOneRevision(() -> performAll(transaction));
            case Command.Program(var code) -> entry.atOneRevision(() -> run(runner, code));
            case NoteEdit edit -> entry.atOneRevision(() -> performNoted(edit));
            case Txn txn -> performTxn(txn);
            case LeaseEdit edit -> performLeaseEdit(edit);
            case Once once -> performOnce(once, runner);
            case Adopt adopt -> performAdoption(adopt);
            case Upload upload -> change(upload, CommandExecutor::upload);
            case ScriptEdit edit -> change(edit, CommandExecutor::editScripts);
            case SettingsEdit edit -> change(edit, CommandExecutor::editSettings);
            case KeepHistory keep -> change(keep, CommandExecutor::keepHistory);
            case ExpectWatch expect -> change(expect, CommandExecutor::expectWatch);
            case FeedEdit edit -> change(edit, CommandExecutor::editFeed);
            // Only one whose encoding is too large for the loop gets here.
            case Sequence _ -> applied(Result.Performed.NOTHING);
            case Command.Change _, NumberedWrite _ ->
                throw new IllegalArgumentException("not a command on stored data: " + command);
        };
    }

    private Outcome release(PopRelease how, List<PopId> ids) {
        long touched = keyspace.touchedBytes();
        long returned = 0;
        if (how == PopRelease.CONFIRM_POPS) {
            execution.keys().apply(new Mutation.ReleasePops(ids, false));
        } else if (keyspace.catalog().settings().isImporting()) {
            return IMPORTING;
        } else {
            var running = new PopReturn(execution);
            returned = running.perform(ids, work);
            returns = running.takes();
        }
        work.addBytes(keyspace.touchedBytes() - touched);
        return applied(how == PopRelease.REDELIVER_POPS
                ? ReturnedJobs.of(returned, returns).asResult()
                : new Result.Amount(returned));
    }

    private Outcome performTxn(Txn txn) {
        entry.beforeCommand(txn);
        long length = entry.bytes();
        var running = new TxnExecution(keyspace, execution, host, work,
                limits.requests().batchCommandsMax());
        var outcome = running.perform(txn);
        if (entry.bytes() > length && keyspace.catalog().settings().isImporting())
            outcome = IMPORTING;
        isDiscarded = !(outcome instanceof Outcome.Applied);
        hasOnlyRemoved = isDiscarded || !running.hasPut();
        hasGrown = !hasOnlyRemoved;
        entry.onStep(txn);
        return outcome;
    }

    private Outcome performLeaseEdit(LeaseEdit edit) {
        boolean deletes = edit instanceof LeaseEdit.Revoke || edit instanceof LeaseEdit.End;
        if (deletes && keyspace.catalog().settings().isImporting()) return IMPORTING;
        hasOnlyRemoved = edit.onlyRemoves();
        return new LeaseExecution(keyspace, execution.keys(), work).perform(edit);
    }

    private Outcome performAdoption(Adopt adopt) {
        var outcome = new Adoption(keyspace, execution, work).perform(adopt);
        isDiscarded = outcome instanceof Outcome.Refused;
        hasOnlyRemoved = isDiscarded;
        hasGrown = !isDiscarded && adopt.parts() > 0;
        return outcome;
    }

    private Outcome performOnce(Once once, ProgramRunner runner) {
        var digest = FirstOutcome.digestOf(once.command());
        work.addBytes(once.bytes());
        var stored = OutcomeRows.find(keyspace, once.id());
        if (stored != null) return FirstOutcome.decode(stored).answerTo(digest);
        var outcome = dispatch(once.command(), runner);
        if (isDiscarded || !FirstOutcome.isKept(once.command(), outcome)) return outcome;
        remember(new Mutation.Remember(once.id(), new FirstOutcome(digest, outcome).encode(),
                keyspace.now().deadlineIn(Limits.ONCE_KEPT.toMillis())), once.command(), outcome);
        return outcome;
    }

    /// Stores the outcome of a command, and counts its values as growth.
    private void remember(Mutation.Remember row, Command command, Outcome outcome) {
        boolean copiesValues = FirstOutcome.copiesValues(command, outcome, entry.hasChanged());
        execution.keys().apply(row);
        hasOnlyRemoved &= command.onlyRemoves() && !copiesValues;
        hasGrown |= !hasOnlyRemoved && outcome.valueBytes() > 0;
    }

    private Outcome performNoted(NoteEdit edit) {
        var noted = execution.editNote(edit);
        if (!(noted instanceof Outcome.Applied)) return noted;
        isNoted = true;
        entry.workerSigns().onImport();
        for (var step : edit.steps()) {
            var outcome = performStep(step);
            isDiscarded = outcome instanceof Outcome.Refused(var why)
                    && !(why instanceof Refusal.ConditionFailed);
            if (isDiscarded) return outcome;
        }
        return applied(Result.Done.DONE);
    }

    /// Executes a single command, and counts its work and its growth.
    private <C extends Command> Outcome change(C command,
            BiFunction<CommandExecutor, C, Outcome> how) {
        if (keyspace.catalog().settings().isImporting() && !isNoted
                && (command instanceof Command.Plain || command instanceof Upload))
            return IMPORTING;
        entry.beforeCommand(command);
        long writes = keyspace.rowWrites();
        long touched = keyspace.touchedBytes();
        var outcome = how.apply(execution, command);
        if (keyspace.rowWrites() != writes && (hasOnlyRemoved || !hasGrown)) {
            hasOnlyRemoved &= command.onlyRemoves();
            hasGrown |= mayGrow(command);
            hasMoved |= !hasGrown && moves(command);
        }
        entry.onStep(command);
        // A call counts the bytes of its rows itself.
        var call = RequestPart.of(command).call();
        if (call == null || call.signature() == TypedPut.PUT_TYPED)
            work.addBytes(keyspace.touchedBytes() - touched);
        return outcome;
    }

    private Outcome performStep(Step step) {
        work.add(STEP_STEPS);
        var outcome = switch (step) {
            case Command.DefinedCall(var call) when call.signature()
                    .equals(PopRelease.CANCEL_PUSHED) -> {
                followTakes().cancelPushed(PopRelease.idsIn(call));
                yield applied(Result.Done.DONE);
            }
            case Command.Plain command ->
                change(command, (_, it) -> followTakes().perform(it, false));
            case Read.Plain read -> {
                entry.onStep(read);
                followTakes().onRead(read);
                yield execution.answer(read);
            }
        };
        return outcome;
    }

    private Outcome performAll(Command.Transaction transaction) {
        var changed = execution.changedWatch(transaction);
        if (changed != null) return changed;
        var outcomes = new ArrayList<Outcome>(transaction.steps().size());
        var replies = new ArrayList<Bytes>();
        long bytes = 0;
        for (var step : transaction.steps()) {
            var outcome = CommandExecutor.isWatch(step)
                    ? applied(Result.Done.DONE)
                    : performStep(step);
            isDiscarded = outcome.equals(IMPORTING);
            if (isDiscarded) return outcome;
            if (outcome instanceof Outcome.Refused(Refusal.OverLimit over))
                throw new WorkLimitException(over);
            bytes += outcome.valueBytes();
            requireFits(bytes);
            entry.setScriptBytes(bytes);
            outcomes.add(outcome);
            if (outcome instanceof Outcome.Applied(Result.Output(var reply), var _))
                replies.add(reply);
        }
        followTakes().finish(null, replies, 0);
        return applied(new Result.Steps(outcomes));
    }

    private void requireFits(long replyBytes) {
        if (replyBytes <= limits.bytesMax()) return;
        throw new WorkLimitException(
                new Refusal.OverLimit(Subject.ANSWER, replyBytes, limits.bytesMax(), "bytes"));
    }

    private Outcome applied(Result result) {
        return new Outcome.Applied(result, keyspace.revision());
    }

    // A script.

    private Outcome run(ProgramRunner runner, Bytes code) {
        var revision = keyspace.revision();
        Bytes output;
        try {
            output = runner.run(code, this);
        } catch (RuntimeException failed) {
            if (interruption != null) throw interruption;
            isDiscarded = true;
            return new Outcome.Refused(
                    new Refusal.Malformed("the script has failed: " + failed.getMessage()));
        }
        if (interruption != null) throw interruption;
        requireFits(output.length());
        return new Outcome.Applied(new Result.Output(output),
                isDiscarded ? revision : keyspace.revision());
    }

    /// Runs a method of the draft, and notes an exception that ends the script.
    private <T extends @Nullable Object> T guarded(Supplier<T> task) {
        if (interruption != null) throw interruption;
        try {
            return task.get();
        } catch (TurnOverException | WorkLimitException | StorageException ends) {
            interruption = ends;
            throw ends;
        }
    }

    @Override
    public Outcome perform(Step step) {
        if (isDiscarded) throw new IllegalStateException("the changes were discarded");
        var refusal = step instanceof Command command
                ? limits.requests().check(command)
                : step.check(limits.requests());
        return refusal != null ? new Outcome.Refused(refusal) : guarded(() -> performStep(step));
    }

    @Override
    public void discard() {
        isDiscarded = true;
    }

    @Override
    public void addSteps(long steps) {
        guarded(() -> {
            work.add(steps);
            return null;
        });
    }

    @Override
    public long steps() {
        return work.steps() + execution.callSteps() - stepsBefore;
    }

    @Override
    public long stepsMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public int bytesMax() {
        return limits.bytesMax();
    }

    @Override
    public long entryMillis() {
        return entry.clockMillis();
    }

    @Override
    public Revision revision() {
        return keyspace.revision();
    }

    @Override
    public void holdMemory(long bytes, long moreBytes) {
        entry.setScriptBytes(bytes);
        guarded(() -> {
            host.budget().requireMemory(moreBytes);
            return null;
        });
    }

    @Override
    public <T extends @Nullable Object> T withLoop(Supplier<T> task) {
        return guarded(() -> host.withLoop(task));
    }

    @Override
    public boolean publish(Bytes channel, Bytes message) {
        return guarded(() -> {
            work.add(MESSAGE_STEPS);
            followTakes().onOtherChange();
            return execution.publish(channel, message);
        });
    }

    @Override
    public int keepRemoved(@Nullable Bytes popId, List<Bytes> replies) {
        var ids = popId == null ? List.<PopId>of() : PopId.decodeAll(popId);
        // The kept elements name their keys again, which at most doubles the mutations so far.
        long roomBytes = limits.bytesMax() - 2 * (entry.bytes() - bytesBefore);
        return guarded(() -> {
            if (ids.size() > 1) followTakes().cancelPushed(ids.subList(1, ids.size()));
            return followTakes().finish(ids.isEmpty() ? null : ids.getFirst(), replies, roomBytes);
        });
    }

    @Override
    public Result.TypedPage scan(Read.ScanDatabase scan, LongPredicate goesOn) {
        var refusal = scan.check(limits.requests());
        if (refusal != null) throw new IllegalArgumentException(refusal.toString());
        return guarded(() -> {
            var page = keyspace.over(host.view()).page(scan, goesOn);
            work.add((long) STEP_STEPS * (1 + page.keys().size()));
            return page;
        });
    }
}
