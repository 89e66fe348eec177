package org.bellwether.contract.request;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Adopt;
import org.bellwether.api.Command;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Read;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Sequence;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Txn;
import org.bellwether.api.Upload;

/// A request, taken apart: the commands and reads in it, each with its database and its keys.
/// Permissions, queues, estimates of work and read-ahead all use this, so none of them knows how
/// transactions, batches and databases wrap each other.
///
/// @param parts in their order; watched keys come first, as [Read.Unchanged]
public record RequestDescription(StoreRequest request, List<RequestPart> parts) {
    public static RequestDescription of(StoreRequest request) {
        var parts = new ArrayList<RequestPart>(1);
        forEachPart(request, parts::add);
        return new RequestDescription(request, parts);
    }

    /// Visits the parts in their order, and keeps none of them in memory.
    public static void forEachPart(StoreRequest request, Consumer<RequestPart> visitor) {
        add(0, request, visitor);
    }

    private static void add(int database, StoreRequest request, Consumer<RequestPart> parts) {
        switch (request) {
            case Command.Single _, Command.DefinedCall _, Command.Edit _, Command.Expire _ ->
                parts.accept(new RequestPart(database, request));
            case Command.InDatabase(int other, var command) -> add(other, command, parts);
            case Read.InDatabase(int other, var read) -> add(other, read, parts);
            case Command.Batch(var commands) -> {
                for (var command : commands)
                    add(database, command, parts);
            }
            case Command.Transaction(var watches, var steps) -> {
                for (var watch : watches)
                    add(database, new Read.Unchanged(watch), parts);
                for (var step : steps)
                    add(database, step, parts);
            }
            case NoteEdit edit -> {
                parts.accept(new RequestPart(database, edit));
                for (var step : edit.steps())
                    add(database, step, parts);
            }
            case Sequence sequence -> {
                for (var step : sequence.steps())
                    add(database, step, parts);
            }
            case Once(var _, var command) -> add(database, command, parts);
            case NumberedWrite(var _, var _, var _, var command) -> {
                if (command != null) add(database, command, parts);
            }
            case Txn _, LeaseEdit _, KeepHistory _, Adopt _, FeedEdit _, ExpectWatch _ ->
                parts.accept(new RequestPart(database, request));
            case Upload.Finish finish -> parts.accept(new RequestPart(finish.database(), finish));
            case Read.ScanDatabase(int other, var scan) -> add(other, scan, parts);
            case Command.Rename _, Command.Copy _, Command.Clear _, Command.Change _, Command.Program _, Upload.Piece _, ScriptEdit _, SettingsEdit _, Read _ ->
                parts.accept(new RequestPart(database, request));
        }
    }

    /// Returns how many stored values the result of a write may contain. The value in a failed
    /// condition counts only in a transaction; otherwise clients do not get it. Most calls and
    /// scripts return a number, and the leader limits their outputs of one turn together.
    public static long returnedValuesMax(StoreRequest request) {
        if (request instanceof NumberedWrite numbered)
            return numbered.command() == null ? 0 : returnedValuesMax(numbered.command());
        if (request instanceof Once once) return returnedValuesMax(once.command());
        if (request instanceof Command.InDatabase it) return returnedValuesMax(it.command());
        long values = 0;
        if (request instanceof Command.Transaction transaction) {
            for (var step : transaction.steps())
                values += step.valuesMax();
        } else if (request instanceof Txn txn) {
            long[] returning = {0};
            txn.forEach(_ -> {
            }, op -> returning[0] += RequestPart.returnsItems(op) ? 1 : 0);
            values = returning[0];
        } else if (new RequestPart(0, request).returnsValue()) {
            values = 1;
        }
        return values;
    }

    /// Returns about how many keys, commands or arguments a write has, without a pass over very many.
    public static long partCount(Command command) {
        if (command instanceof Command.Single) return 1;
        return switch (command) {
            case Command.InDatabase it -> partCount(it.command());
            case NumberedWrite it -> it.command() == null ? 1 : partCount(it.command());
            case Command.Batch batch -> batch.commands().size();
            case Sequence sequence -> sequence.steps().size();
            case Command.DefinedCall call -> call.storeCall().arguments().size();
            case Command.Transaction it when it.steps().size() > Limits.RESP_ARGUMENTS_MAX ->
                it.steps().size();
            case Command.Transaction it -> it.steps().stream()
                    .mapToLong(step -> step instanceof Command part ? partCount(part) : 1).sum();
            default -> 1;
        };
    }
}
