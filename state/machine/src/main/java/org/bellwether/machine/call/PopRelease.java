package org.bellwether.machine.call;

import java.util.List;
import java.util.Locale;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.KeyUse;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.api.WaitForm;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.PopId;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.machine.scope.RefusalException;
import org.jspecify.annotations.Nullable;

/// The calls with which nodes end kept pops. No front end offers them. They skip a pop that is not
/// kept, so they are idempotent.
public enum PopRelease implements CallDefinition {
    /// Drops the elements, which have reached their clients.
    CONFIRM_POPS,
    /// Puts the elements back, one pop after the other. Many members need several calls.
    RETURN_POPS,
    /// Like [#RETURN_POPS], but the result is [ReturnedJobs], and not the number of pops.
    REDELIVER_POPS,
    /// The last step of a transaction, which cancels the elements that its other steps have pushed
    /// back.
    CANCEL_PUSHED;

    static @Nullable PopRelease named(String name) {
        for (var each : values())
            if (each.name().equals(name)) return each;
        return null;
    }

    public Command.Plain of(List<PopId> ids) {
        var out = new FieldWriter(Integer.BYTES + PopId.BYTES * ids.size()).i32(ids.size());
        for (var id : ids)
            id.write(out);
        return new Command.DefinedCall(
                new StoreCall(this, List.of(Bytes.wrap(out.toBytes())), false));
    }

    public static List<PopId> idsIn(StoreCall call) {
        var in = new FieldReader(call.arguments().getFirst().array());
        return in.list(PopId.BYTES, "pops", () -> PopId.read(in));
    }

    /// A release can need several scopes, so the leader's write performs it by itself.
    @Override
    public Result perform(StoreCall call, CommandScope scope) {
        throw new RefusalException(new Refusal.Malformed(redisName() + " must be a whole write"));
    }

    @Override
    public String redisName() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public int arity() {
        return 2;
    }

    @Override
    public boolean writes() {
        return true;
    }

    /// A return only moves elements, and must work on a full disk.
    @Override
    public boolean onlyRemoves() {
        return true;
    }

    @Override
    public boolean takesPayload() {
        return true;
    }

    @Override
    public WaitForm waitForm() {
        return WaitForm.NONE;
    }

    @Override
    public List<Bytes> keys(List<Bytes> arguments) {
        return List.of();
    }

    @Override
    public KeyUse keyUse(List<Bytes> arguments) {
        return KeyUse.NONE.with(KeyUse.Reach.WRITES_ANY);
    }

    @Override
    public ValueType awaitedType() {
        return ValueType.LIST;
    }
}
