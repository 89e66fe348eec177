package org.bellwether.contract.request;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Adopt;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.FeedRead;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyRange;
import org.bellwether.api.KeyUse;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Sequence;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreCall;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Txn;
import org.bellwether.api.TxnRead;
import org.bellwether.api.Upload;
import org.jspecify.annotations.Nullable;

/// One command or read in a [RequestDescription].
///
/// @param request contains no other request
public record RequestPart(int database, StoreRequest request) {
    /// Returns a single request with its database, without a wrapper that selects it.
    public static RequestPart of(StoreRequest request) {
        if (request instanceof Read.InDatabase(int other, var read))
            return new RequestPart(other, read);
        return request instanceof Command.InDatabase(int other, var inner)
                ? new RequestPart(other, inner)
                : new RequestPart(0, request);
    }

    /// Returns the call if the part is a command of Redis; otherwise null.
    public @Nullable StoreCall call() {
        if (request instanceof Command.DefinedCall any) return any.storeCall();
        return request instanceof Read.DefinedQuery query ? query.storeCall() : null;
    }

    /// Whether the part is a write whose result contains a stored value.
    public boolean returnsValue() {
        return request instanceof Command.Single single && single.givesBack()
                || request instanceof Command.Expire expire && expire.givesBack();
    }

    /// Returns the keys that the part reads and writes. Those of a script show only when it runs.
    /// Requests with ranges have [#rangeUses] instead.
    public KeyUse keyUse() {
        return switch (request) {
            case Command.Single single -> writing(returnsValue() || showsValue(single.condition()));
            case Command.Edit edit ->
                writing(showsValue(edit.how()) || showsValue(edit.condition()));
            case Command.Expire _ -> writing(returnsValue());
            // The value of the old key can be read under the new name.
            case Command.Rename rename -> new KeyUse(List.of(rename.from()), rename.keys());
            case Command.Copy copy -> new KeyUse(List.of(copy.from()), List.of(copy.to()));
            case Command.Clear _ -> KeyUse.NONE.with(KeyUse.Reach.DELETES_ALL);
            case Command.DefinedCall any -> any.storeCall().keyUse();
            case Upload.Finish finish -> new RequestPart(database, finish.put()).keyUse();
            case Read.DefinedQuery query -> query.storeCall().keyUse();
            case Read.Get _, Read.GetMany _, Read.Count _, Read.Describe _, Read.Inspect _, Read.Measure _, Read.Fetch _, Read.Unchanged _ ->
                KeyUse.reading(request.keys());
            // The number of all keys tells something about each.
            case Read.Size _, Read.Scan _, Read.ScanDatabase _ ->
                KeyUse.NONE.with(KeyUse.Reach.READS_ANY);
            case Command.Change _, Command.Program _, Read.Program _, Upload.Piece _, ScriptEdit _, SettingsEdit _, NoteEdit _ ->
                KeyUse.NONE;
            case Txn _, LeaseEdit _, KeepHistory _, Adopt _, RangeRead _, ChangesRead _, TxnRead _, FeedEdit _, FeedRead _, ExpectWatch _ ->
                KeyUse.NONE;
            case Command.Batch _, Command.Transaction _, Command.InDatabase _, Read.InDatabase _, Once _, NumberedWrite _, Sequence _ ->
                throw new IllegalStateException("a part contains other requests");
        };
    }

    /// A range that a request reads, or writes.
    public record RangeUse(KeyRange range, boolean writes) {}

    /// Returns the ranges that the part uses; for a transaction, those of both branches.
    public List<RangeUse> rangeUses() {
        if (request instanceof RangeRead read) return List.of(new RangeUse(read.range(), false));
        if (request instanceof ChangesRead read) return List.of(new RangeUse(read.range(), false));
        if (request instanceof KeepHistory keep) return List.of(new RangeUse(keep.range(), false));
        if (request instanceof ExpectWatch(var range)) return List.of(new RangeUse(range, false));
        if (request instanceof FeedRead read) return reading(read.readable());
        if (request instanceof FeedEdit.Acknowledge edit) return reading(edit.readable());
        if (request instanceof TxnRead read) return rangeUses(read.txn());
        return request instanceof Txn txn ? rangeUses(txn) : List.of();
    }

    private static List<RangeUse> rangeUses(Txn txn) {
        var uses = new ArrayList<RangeUse>();
        txn.forEach(compare -> {
            if (compare.target() == Txn.Target.VALUE || !isWritten(compare.range(), txn))
                uses.add(new RangeUse(compare.range(), false));
        }, op -> {
            if (returnsItems(op) || op instanceof Txn.Increment)
                uses.add(new RangeUse(Txn.keysOf(op), false));
            if (!(op instanceof Txn.Get)) uses.add(new RangeUse(Txn.keysOf(op), true));
        });
        return uses;
    }

    private static List<RangeUse> reading(List<Bytes> prefixes) {
        return prefixes.stream().map(each -> new RangeUse(KeyRange.withPrefix(each), false))
                .toList();
    }

    /// As for a [Condition], permission to write a key suffices to make that depend on its
    /// revision.
    private static boolean isWritten(KeyRange range, Txn txn) {
        return txn.then().size() == 1 && txn.then().getFirst() instanceof Txn.Put put
                && range.equals(KeyRange.of(put.key()));
    }

    static boolean returnsItems(Txn.Op op) {
        return op instanceof Txn.Get || op instanceof Txn.Put put && put.givesBack()
                || op instanceof Txn.Update update && update.put().givesBack()
                || op instanceof Txn.Delete delete && delete.givesBack();
    }

    private KeyUse writing(boolean showsValue) {
        var keys = request.keys();
        return new KeyUse(showsValue ? keys : List.of(), keys);
    }

    /// Whether the response to the change tells the value.
    private static boolean showsValue(Amendment how) {
        return switch (how) {
            case Amendment.Add _, Amendment.AddDecimal _ -> true;
            case Amendment.Append _, Amendment.Overwrite _ -> false;
        };
    }

    /// Whether a client could find out the value by trying conditions.
    private static boolean showsValue(Condition condition) {
        return switch (condition) {
            case Condition.Always _, Condition.Absent _, Condition.Vacant _, Condition.Exists _, Condition.At _ ->
                false;
            case Condition.ValueIs _, Condition.ValueIsNot _ -> true;
        };
    }
}
