package org.bellwether.lua.codec;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.jspecify.annotations.Nullable;

/// The table `cmsgpack`, with the interface of lua-cmsgpack 0.4.0.
public final class MessagePackLibrary {
    private static final int RESULTS_MAX = 8000;

    private MessagePackLibrary() {}

    public static LuaTable create(LuaState state) {
        LuaTable library = state.newTable();
        state.define(library, "pack", MessagePackLibrary::pack);
        state.define(library, "unpack", a -> unpack(state, a.string(1), 0, 0));
        state.define(library, "unpack_one", a -> {
            int offset = a.integerOr(2, 0);
            return unpack(state, a.string(1), 1, offset);
        });
        state.define(library, "unpack_limit", a -> {
            int limit = a.integer(2);
            int offset = a.integerOr(3, 0);
            return unpack(state, a.string(1), limit, offset);
        });
        library.setField("_NAME", LuaString.of("cmsgpack"));
        library.setField("_VERSION", LuaString.of("lua-cmsgpack 0.4.0"));
        return library;
    }

    private static Object pack(LuaArguments arguments) {
        if (arguments.count() == 0) {
            throw arguments.bad(0, "MessagePack pack needs input.");
        }
        var output = new LuaBuffer(arguments.state());
        var encoder = new MessagePackEncoder(arguments.state(), output);
        for (int i = 1; i <= arguments.count(); i++) {
            encoder.append(arguments.get(i), 0);
        }
        return output.finish();
    }

    /// Without a limit and an offset returns all values. Else the next offset, or -1, comes first.
    private static Object unpack(LuaState state, LuaString input, int limit, int offset) {
        if (offset < 0 || limit < 0) {
            // Redis shows the length in place of the limit.
            throw state.error("Invalid request to unpack with offset of " + offset
                    + " and limit of " + input.length() + ".");
        }
        if (offset > input.length()) {
            throw state.error("Start offset " + offset + " greater than input length "
                    + input.length() + ".");
        }
        boolean takesAll = limit == 0 && offset == 0;
        var decoder = new MessagePackDecoder(state, input.bytes(), offset);
        List<@Nullable Object> values = new ArrayList<>();
        while (decoder.position() < input.length() && (takesAll || values.size() < limit)) {
            if (values.size() >= RESULTS_MAX - 1) {
                throw state.error("stack overflow (too many return values at once; "
                        + "use unpack_one or unpack_limit instead.)");
            }
            values.add(decoder.next());
        }
        if (!takesAll) {
            values.addFirst(decoder.position() == input.length() ? -1.0 : decoder.position());
        }
        state.chargeValues(6 * values.size());
        return values.toArray();
    }
}
