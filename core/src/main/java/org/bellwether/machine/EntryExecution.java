package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.KeyChange.Kind;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.StoreCall;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Step;
import org.bellwether.api.Upload;
import org.bellwether.api.Versioned;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.keyspace.ChangeNotifier;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.machine.keyspace.ChangedKeyspace.RowValue;
import org.bellwether.machine.keyspace.CollectionRow;
import org.bellwether.machine.keyspace.LongStrings;
import org.bellwether.machine.keyspace.StagedBlocks;
import org.bellwether.machine.keyspace.UploadedPieces;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.request.RulesVersion;
import org.jspecify.annotations.Nullable;

/// Executes the commands of one entry. Each command sees the changes of the previous ones.
final class EntryExecution {
    private final ChangedKeyspace keyspace;
    private final Limits limits;
    private final int version;
    private final CallRunner calls;
    private final KeyReader reader;
    private final ChangeNotifier notifier;

    EntryExecution(ChangedKeyspace keyspace, CallTable table, Limits limits, TurnBudget budget) {
        this.keyspace = keyspace;
        this.limits = limits;
        this.version = keyspace.rulesVersion();
        this.calls = new CallRunner(table, limits, budget);
        this.reader = new KeyReader(keyspace, calls);
        this.notifier = keyspace.notifier();
    }

    /// See [CallRunner#setHeldBytesMax].
    void setHeldBytesMax(long bytes) {
        calls.setHeldBytesMax(bytes);
    }

    boolean hasCollections() {
        return keyspace.catalog().hasSpaces();
    }

    Revision revision() {
        return keyspace.revision();
    }

    /// Returns the size of all values that were read from the tables or written so far.
    long touchedBytes() {
        return keyspace.touchedBytes();
    }

    /// Returns the work of all commands of Redis so far.
    long callSteps() {
        return calls.steps();
    }

    /// Deletes the rows that the leader has named, and runs the timers among them.
    void removeDue(List<Bytes> rowKeys) {
        calls.runTimers(keyspace, keyspace.removeDue(rowKeys));
    }

    Outcome answer(Read.Plain read) {
        return reader.answer(0, read);
    }

    Outcome perform(Command command) {
        int needed = RulesVersion.neededBy(command);
        if (needed > version) return new Outcome.Refused(Machine.needsNewerRules(needed, version));
        return switch (command) {
            case Command.Plain plain -> perform(0, plain);
            case Command.Transaction transaction -> perform(transaction);
            case Upload.Piece piece -> UploadedPieces.add(keyspace, piece)
                    ? reader.applied(Result.Done.DONE)
                    : new Outcome.Refused(Upload.INCOMPLETE);
            case Upload.Finish finish -> finish(finish);
            case Command.Change _, Command.Program _ ->
                throw new IllegalArgumentException("not a command for the tables: " + command);
        };
    }

    private Outcome perform(int database, Command.Plain command) {
        return switch (command) {
            case Command.Single single -> performSingle(database, single);
            case Command.Batch(var commands) -> performBatch(database, commands);
            case Command.Edit edit -> edit(database, edit);
            case Command.Expire expire -> expire(database, expire);
            case Command.Rename rename -> rename(database, rename);
            case Command.Copy copy -> copy(database, copy);
            case Command.Clear _ -> {
                keyspace.clear();
                yield reader.applied(Result.Done.DONE);
            }
            case Command.AnyCall any -> calls.write(keyspace, database, any.storeCall());
            case Command.InDatabase(int other, var inner) -> perform(other, inner);
        };
    }

    /// A command that changes nothing takes no revision.
    private Outcome applied(Result result, boolean changed) {
        if (changed) keyspace.advance();
        return reader.applied(result);
    }

    /// @param current the stored row; null if the key is absent
    private long deadline(Expiry expiry, @Nullable Versioned current) {
        return ChangedKeyspace.deadline(expiry,
                current == null ? Versioned.NEVER : current.expires(), keyspace.now());
    }

    /// Returns why a command on one key is refused, or null.
    ///
    /// @param needsValue whether the command needs a plain value, apart from its condition
    private @Nullable Outcome refusal(Condition condition, boolean needsValue,
            @Nullable Versioned current) {
        if (current != null && CollectionRow.isIn(current)) {
            if (needsValue) return reader.notReturned(current);
            if (condition instanceof Condition.ValueIs(var value))
                return refusalByValue(current, value, true);
            if (condition instanceof Condition.ValueIsNot(var value))
                return refusalByValue(current, value, false);
        }
        return Condition.holds(condition, current) ? null : reader.failed(current);
    }

    /// Reads a long string only if it has the length of the command's own value.
    private @Nullable Outcome refusalByValue(Versioned collection, Bytes value,
            boolean wantsEqual) {
        int length = LongStrings.length(collection);
        if (length == LongStrings.NONE) return KeyReader.WRONG_TYPE;
        boolean isEqual = length == value.length()
                && LongStrings.read(keyspace, collection).equals(value);
        return isEqual == wantsEqual ? null : reader.failed(collection);
    }

    private Outcome finish(Upload.Finish finish) {
        var put = finish.put();
        var at = new Location(finish.database(), put.key());
        var current = keyspace.stored(at.database(), at.key());
        var refusal = UploadedPieces.areComplete(keyspace, finish.id(), finish.length())
                ? refusal(put.condition(), put.givesBack(), current)
                : new Outcome.Refused(Upload.INCOMPLETE);
        if (refusal != null) {
            UploadedPieces.discard(keyspace, finish.id());
            return refusal;
        }
        var pieces = Objects.requireNonNull(UploadedPieces.take(keyspace, finish.id()));
        keyspace.release(current);
        boolean changed = keyspace.write(at.database(), at.key(), new RowValue(pieces, true),
                deadline(put.expiry(), current));
        if (changed) {
            notifier.set(at, revision().next(), keyspace.stored(at.database(), at.key()),
                    !(put.expiry() instanceof Expiry.Keep));
        }
        return applied(put.result(keyspace.shown(current)), changed);
    }

    private Outcome performSingle(int database, Command.Single command) {
        var current = keyspace.stored(database, command.key());
        var refusal = refusal(command.condition(), command.givesBack(), current);
        if (refusal != null) return refusal;
        boolean changed = change(database, command, current);
        return applied(command.result(keyspace.shown(current)), changed);
    }

    /// Checks all conditions against the state before the batch, and then makes all changes at one revision.
    private Outcome performBatch(int database, List<Command.Single> commands) {
        for (var command : commands) {
            var refusal = refusal(command.condition(), false,
                    keyspace.stored(database, command.key()));
            if (refusal != null) return refusal;
        }
        boolean changed = false;
        var results = new ArrayList<Result>(commands.size());
        for (var command : commands) {
            var current = keyspace.stored(database, command.key());
            changed |= change(database, command, current);
            results.add(command.result(keyspace.shown(current)));
        }
        return applied(new Result.Batch(results), changed);
    }

    private boolean change(int database, Command.Single command, @Nullable Versioned current) {
        var key = command.key();
        keyspace.release(current);
        boolean changed = switch (command) {
            case Command.Put put -> keyspace.write(database, key, new RowValue(put.value(), false),
                    deadline(put.expiry(), current));
            case Command.Delete _ -> keyspace.unlink(database, key);
        };
        if (changed && notifier.isCollecting()) {
            boolean keepsEnd = command instanceof Command.Put put
                    && put.expiry() instanceof Expiry.Keep;
            notifier.set(new Location(database, key), revision().next(),
                    keyspace.stored(database, key), !keepsEnd);
        }
        return changed;
    }

    private Outcome edit(int database, Command.Edit edit) {
        var key = edit.key();
        var current = keyspace.stored(database, key);
        int longBytes = LongStrings.length(current);
        boolean isLong = longBytes != LongStrings.NONE;
        var refusal = refusal(edit.condition(), !isLong, current);
        if (refusal != null) return refusal;
        return switch (isLong
                ? EditResult.ofLong(longBytes, edit.how())
                : EditResult.of(current == null ? null : current.value(), edit.how(), limits)) {
            case EditResult.InPieces change -> editInPieces(database, edit, change);
            case EditResult.Made(var value, var result) -> {
                keyspace.write(database, key, new RowValue(value, false),
                        deadline(Expiry.KEEP, current));
                notifier.edited(new Location(database, key), edit.how(), revision().next(),
                        keyspace.stored(database, key));
                yield applied(result, true);
            }
            case EditResult.Unchanged(var result) -> reader.applied(result);
            case EditResult.Refused(var why) -> new Outcome.Refused(why);
        };
    }

    private Outcome editInPieces(int database, Command.Edit edit, EditResult.InPieces change) {
        var refusal = hasCollections()
                ? Limits.checkString(change.length())
                : limits.checkValue(change.length());
        if (refusal != null) return new Outcome.Refused(refusal);
        var event = edit.how() instanceof Amendment.Append ? "append" : "setrange";
        return calls.write(keyspace, database, event, 1, scope -> {
            StringValue.findOrCreate(scope, edit.key()).write(change.offset(),
                    change.bytes().array());
            scope.keys().announce(edit.key(), event);
            return new Result.Amount(change.length());
        });
    }

    private Outcome expire(int database, Command.Expire expire) {
        var key = expire.key();
        var current = keyspace.stored(database, key);
        if (current == null) {
            return reader.applied(
                    expire.givesBack() ? new Result.Before(null) : new Result.Timed(false));
        }
        if (expire.givesBack() && CollectionRow.isIn(current)) return reader.notReturned(current);
        long end = deadline(expire.expiry(), current);
        boolean stays = current.expires() == Versioned.NEVER;
        var now = keyspace.now();
        boolean done = isConditionMet(expire.when(), now.expiryOf(current.expires()),
                now.expiryOf(end))
                && !(stays && end == Versioned.NEVER);
        boolean changed = done && end != current.expires()
                && keyspace.write(database, key, RowValue.of(current), end);
        if (changed) {
            notifier.expiryChanged(new Location(database, key), revision().next(),
                    keyspace.stored(database, key));
        }
        return applied(expire.givesBack()
                ? new Result.Before(keyspace.shown(current))
                : new Result.Timed(done), changed);
    }

    private static boolean isConditionMet(When when, long now, long next) {
        boolean stays = now == Versioned.NEVER;
        // A key that does not expire counts as one that expires last.
        long present = stays ? Long.MAX_VALUE : now;
        long wanted = next == Versioned.NEVER ? Long.MAX_VALUE : next;
        return switch (when) {
            case ALWAYS -> true;
            case STAYS -> stays;
            case EXPIRES -> !stays;
            case LATER -> wanted > present;
            case EARLIER -> wanted < present;
            case EXPIRES_EARLIER -> !stays && wanted < present;
        };
    }

    private Outcome rename(int database, Command.Rename rename) {
        var outcome = transfer(database, rename.from(), rename.to(), rename.replaces());
        if (outcome instanceof Outcome.Applied && !rename.from().equals(rename.to())) {
            keyspace.unlink(database, rename.from());
            notifier.add(Kind.RENAMED_FROM, new Location(database, rename.from()), revision(),
                    null);
            notifyTarget(Kind.RENAMED_TO, database, rename.to());
        }
        return outcome;
    }

    private Outcome copy(int database, Command.Copy copy) {
        boolean isSameKey = copy.from().equals(copy.to());
        var target = keyspace.stored(database, copy.to());
        if (!isSameKey && (target == null || copy.replaces())
                && CollectionRow.isIn(keyspace.stored(database, copy.from())))
            return copyCollection(database, copy, new Result.Written(target == null));
        var outcome = transfer(database, copy.from(), copy.to(), copy.replaces());
        if (outcome instanceof Outcome.Applied && !isSameKey)
            notifyTarget(Kind.COPIED_TO, database, copy.to());
        return outcome;
    }

    /// The copy needs blocks of its own. Version 4 of the rules counts the same work as for the call
    /// `COPY from to REPLACE`: three arguments, a look at the source, and a step for the reply.
    private Outcome copyCollection(int database, Command.Copy copy, Result result) {
        return calls.write(keyspace, database, "copy", 3, scope -> {
            if (scope.keys().type(copy.from()) != null)
                scope.keys().copy(copy.from(), scope.keys(), copy.to());
            scope.work().add(1);
            return result;
        });
    }

    /// Gives a key the row of another one.
    private Outcome transfer(int database, Bytes from, Bytes to, boolean replaces) {
        var source = keyspace.stored(database, from);
        if (source == null) return reader.failed(null);
        var target = keyspace.stored(database, to);
        if (target != null && !replaces) return reader.failed(target);
        boolean changes = !from.equals(to);
        if (changes) {
            keyspace.release(target);
            keyspace.write(database, to, RowValue.of(source), source.expires());
        }
        return applied(new Result.Written(target == null), changes);
    }

    private void notifyTarget(Kind kind, int database, Bytes key) {
        notifier.add(kind, new Location(database, key), revision(), keyspace.stored(database, key));
    }

    private Outcome perform(Command.Transaction transaction) {
        for (var watch : transaction.watches())
            if (reader.check(0, watch) instanceof Outcome.Refused changed) return changed;
        for (var step : transaction.steps()) {
            if (step instanceof Read.Plain read && isWatch(read)
                    && answer(read) instanceof Outcome.Refused changed)
                return changed;
        }
        var outcomes = new ArrayList<Outcome>(transaction.steps().size());
        long bytes = 0;
        beginTransaction();
        long stepsBefore = calls.steps();
        long stepsMax = Limits.TRANSACTION_STEPS_MAX;
        for (var step : transaction.steps()) {
            long steps = calls.steps() - stepsBefore;
            long addedSteps = addedSteps(step);
            var refusal = bytes > Limits.ANSWER_BYTES_MAX
                    ? KeyReader.tooLong(bytes)
                    : addedSteps > 0 && steps > stepsMax
                            ? new Refusal.OverLimit(Subject.TRANSACTION, steps, stepsMax, "steps")
                            : refusalByBlocks(step);
            Outcome outcome;
            if (refusal != null) {
                outcome = new Outcome.Refused(refusal);
            } else {
                stepsMax += addedSteps;
                outcome = switch (step) {
                    case Command.Plain command -> perform(0, command);
                    case Read.Plain read ->
                        isWatch(read) ? reader.applied(Result.Done.DONE) : answer(read);
                };
            }
            bytes += outcome.valueBytes();
            outcomes.add(outcome);
        }
        return reader.applied(new Result.Steps(outcomes));
    }

    /// Starts the count for [#refusalByBlocks].
    void beginTransaction() {
        keyspace.resetChangedBlockBytes();
    }

    /// Refuses a write to a collection after the transaction has changed too many blocks, which all stay in memory until the
    /// entry ends.
    @Nullable
    Refusal refusalByBlocks(Step step) {
        long bytes = keyspace.changedBlockBytes();
        return bytes > Limits.CHANGED_BLOCK_BYTES_MAX && step instanceof Command
                && addedSteps(step) > 0
                        ? new Refusal.OverLimit(Subject.TRANSACTION, bytes,
                                Limits.CHANGED_BLOCK_BYTES_MAX, StagedBlocks.CHANGED_UNIT)
                        : null;
    }

    /// Returns the work that a step adds to the limit of its transaction; 0 if the step cannot work on a collection.
    private static long addedSteps(Step step) {
        return switch (step) {
            case Command.AnyCall any -> addedSteps(any.storeCall());
            case Read.AnyQuery query -> addedSteps(query.storeCall());
            case Command.Copy _, Command.Edit _ -> Limits.TRANSACTION_CALL_STEPS;
            case Command.InDatabase(var _, var command) -> addedSteps(command);
            case Read.InDatabase(var _, var read) -> addedSteps(read);
            case Command.Single _, Command.Batch _, Command.Expire _, Command.Rename _ -> 0;
            case Command.Clear _, Read.Get _, Read.GetMany _, Read.Count _, Read.Size _ -> 0;
            case Read.Describe _, Read.Unchanged _ -> 0;
        };
    }

    private static long addedSteps(StoreCall call) {
        return Limits.TRANSACTION_CALL_STEPS
                + (long) Limits.ARGUMENT_STEPS * call.arguments().size();
    }

    private static boolean isWatch(Read.Plain read) {
        return read instanceof Read.Unchanged
                || read instanceof Read.InDatabase(var _, Read.Unchanged _);
    }
}
