package org.bellwether.fields;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.StoreCall;
import org.jspecify.annotations.Nullable;

/// A [StoreCall] as entries and messages contain it: with the name of its command. Only a table of
/// commands can tell whether it is valid.
///
/// @param pop null unless the call keeps what it pops
public record NamedCall(String name, boolean isResp3, List<Bytes> arguments, @Nullable PopId pop) {
    private static final int RESP3 = 1;
    private static final int HAS_POP_ID = 2;

    public NamedCall(String name, boolean isResp3, List<Bytes> arguments) {
        this(name, isResp3, arguments, null);
    }

    public static NamedCall of(StoreCall call) {
        return new NamedCall(call.signature().name(), call.isResp3(), call.arguments(),
                call.signature() instanceof PopId.Carrier carrier ? carrier.popId() : null);
    }

    public static NamedCall read(FieldReader in) {
        var name = in.text();
        int flags = in.u8();
        if (flags > (RESP3 | HAS_POP_ID))
            throw new IllegalArgumentException("a call has the flags " + flags);
        return new NamedCall(name, (flags & RESP3) != 0,
                in.lazyList(4, "arguments", FieldReader::bytes),
                (flags & HAS_POP_ID) == 0 ? null : PopId.read(in));
    }

    public FieldWriter write(FieldWriter out) {
        out.text(name).u8((isResp3 ? RESP3 : 0) | (pop == null ? 0 : HAS_POP_ID))
                .i32(arguments.size());
        for (var argument : arguments)
            out.bytes(argument);
        return pop == null ? out : pop.write(out);
    }
}
