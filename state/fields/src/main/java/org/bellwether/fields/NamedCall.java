package org.bellwether.fields;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.StoreCall;

/// A [StoreCall] as entries and messages contain it: with the name of its command. Only a table of
/// commands can tell whether it is valid.
public record NamedCall(String name, boolean isResp3, List<Bytes> arguments) {
    public static NamedCall of(StoreCall call) {
        return new NamedCall(call.signature().name(), call.isResp3(), call.arguments());
    }

    public static NamedCall read(FieldReader in) {
        return new NamedCall(in.text(), in.bool(), in.list(4, "arguments", in::bytes));
    }

    public FieldWriter write(FieldWriter out) {
        out.text(name).bool(isResp3).i32(arguments.size());
        for (var argument : arguments)
            out.bytes(argument);
        return out;
    }
}
