package org.bellwether.request;

import java.util.List;
import org.bellwether.api.Amendment;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.KeyUse;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Read;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreCall;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Upload;
import org.jspecify.annotations.Nullable;

/// One command or read in a [RequestDescription].
///
/// @param request contains no other request
public record RequestPart(int database, StoreRequest request) {
    /// Returns the call if the part is a command of Redis; otherwise null.
    public @Nullable StoreCall call() {
        if (request instanceof Command.AnyCall any) return any.storeCall();
        return request instanceof Read.AnyQuery query ? query.storeCall() : null;
    }

    /// Whether the part is a write whose result contains a stored value.
    public boolean returnsValue() {
        return request instanceof Command.Single single && single.givesBack()
                || request instanceof Command.Expire expire && expire.givesBack();
    }

    /// Returns the keys that the part reads and writes. Those of a program show only when it runs.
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
            case Command.AnyCall any -> any.storeCall().keyUse();
            case Upload.Finish finish -> new RequestPart(database, finish.put()).keyUse();
            case Read.AnyQuery query -> query.storeCall().keyUse();
            case Read.Get _, Read.GetMany _, Read.Count _, Read.Describe _, Read.Unchanged _ ->
                KeyUse.reading(request.keys());
            // The number of all keys tells something about each.
            case Read.Size _, Read.Scan _, Read.ScanDatabase _ ->
                KeyUse.NONE.with(KeyUse.Reach.READS_ANY);
            case Command.Change _, Command.Program _, Read.Program _, Upload.Piece _, ScriptEdit _, SettingsEdit _, NoteEdit _ ->
                KeyUse.NONE;
            case Command.Batch _, Command.Transaction _, Command.InDatabase _, Read.InDatabase _ ->
                throw new IllegalStateException("a part contains other requests");
        };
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
            case Condition.Always _, Condition.Absent _, Condition.Exists _, Condition.At _ -> false;
            case Condition.ValueIs _, Condition.ValueIsNot _ -> true;
        };
    }
}
