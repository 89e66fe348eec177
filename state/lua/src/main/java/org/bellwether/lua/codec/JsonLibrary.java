package org.bellwether.lua.codec;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.bellwether.lua.value.JavaFunction;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaUserdata;

/// The table `cjson` and its settings, with the interface of Lua CJSON 2.1.0.
public final class JsonLibrary {
    private static final int LIBRARY_STEPS = 100;
    /// The values of a switch. Only `encode_invalid_numbers` has the third.
    private static final List<String> SWITCH_NAMES = List.of("off", "on", "null");

    /// A setting with its default and its range. A switch has the values 0 for off and 1 for on.
    enum JsonSetting {
        /// Encodes a sparse array as an object instead of refusing it.
        SPARSE_CONVERT(0, 0, 1),
        /// An array is sparse if its largest index exceeds its number of values by this factor.
        SPARSE_RATIO(2, 0, Integer.MAX_VALUE),
        /// An array up to this length is never sparse.
        SPARSE_SAFE(10, 0, Integer.MAX_VALUE),

        ENCODE_DEPTH(1000, 1, Integer.MAX_VALUE), DECODE_DEPTH(1000, 1, Integer.MAX_VALUE),
        /// The significant digits of an encoded number.
        PRECISION(14, 1, 14),
        /// Has no effect.
        KEEP_BUFFER(1, 0, 1),

        ENCODE_INVALID_NUMBERS(0, 0, 2), DECODE_INVALID_NUMBERS(1, 0, 1);

        private final int initial;
        private final int min;
        private final int max;

        JsonSetting(int initial, int min, int max) {
            this.initial = initial;
            this.min = min;
            this.max = max;
        }

        boolean isSwitch() {
            return max < SWITCH_NAMES.size();
        }
    }

    private final Map<JsonSetting, Integer> changed = new EnumMap<>(JsonSetting.class);

    public LuaTable create(LuaState state) {
        state.chargeSteps(LIBRARY_STEPS);
        LuaTable library = state.newTable();
        state.define(library, "encode", a -> new JsonEncoder(state, this).encode(only(a).get(1)));
        state.define(library, "decode",
                a -> new JsonDecoder(state, this, only(a).string(1).bytes()).decode());
        state.define(library, "encode_sparse_array", accessor(JsonSetting.SPARSE_CONVERT,
                JsonSetting.SPARSE_RATIO, JsonSetting.SPARSE_SAFE));
        state.define(library, "encode_max_depth", accessor(JsonSetting.ENCODE_DEPTH));
        state.define(library, "decode_max_depth", accessor(JsonSetting.DECODE_DEPTH));
        state.define(library, "encode_number_precision", accessor(JsonSetting.PRECISION));
        state.define(library, "encode_keep_buffer", accessor(JsonSetting.KEEP_BUFFER));
        state.define(library, "encode_invalid_numbers",
                accessor(JsonSetting.ENCODE_INVALID_NUMBERS));
        state.define(library, "decode_invalid_numbers",
                accessor(JsonSetting.DECODE_INVALID_NUMBERS));
        state.define(library, "new", _ -> new JsonLibrary().create(state));
        library.setField("null", LuaUserdata.NULL);
        library.setField("_NAME", LuaString.of("cjson"));
        library.setField("_VERSION", LuaString.of("2.1.0"));
        return library;
    }

    /// Restores the default settings.
    public void reset() {
        if (!changed.isEmpty()) {
            changed.clear();
        }
    }

    int get(JsonSetting setting) {
        Integer value = changed.get(setting);
        return value == null ? setting.initial : value;
    }

    private static LuaArguments only(LuaArguments arguments) {
        if (arguments.count() != 1) {
            throw arguments.bad(1, "expected 1 argument");
        }
        return arguments;
    }

    /// Returns a function that changes the settings for which it gets a value, and returns all.
    private JavaFunction accessor(JsonSetting... settings) {
        return arguments -> {
            if (arguments.count() > settings.length) {
                throw arguments.bad(settings.length + 1, "found too many arguments");
            }
            arguments.state().chargeSteps(2L * settings.length);
            Object[] values = new Object[settings.length];
            for (int i = 0; i < settings.length; i++) {
                JsonSetting setting = settings[i];
                if (arguments.get(i + 1) != null) {
                    changed.put(setting, setting.isSwitch()
                            ? readSwitch(arguments, i + 1, setting)
                            : readInteger(arguments, i + 1, setting));
                }
                values[i] = asValue(setting);
            }
            return values;
        };
    }

    private Object asValue(JsonSetting setting) {
        int value = get(setting);
        if (!setting.isSwitch()) {
            return (double) value;
        }
        return value > 1 ? LuaString.of(SWITCH_NAMES.get(value)) : (Object) (value == 1);
    }

    private static int readSwitch(LuaArguments arguments, int number, JsonSetting setting) {
        if (arguments.get(number) instanceof Boolean on) {
            return on ? 1 : 0;
        }
        String name = arguments.text(number);
        int value = SWITCH_NAMES.indexOf(name);
        if (value < 0 || value > setting.max) {
            throw arguments.bad(number, "invalid option '" + name + "'");
        }
        return value;
    }

    private static int readInteger(LuaArguments arguments, int number, JsonSetting setting) {
        int value = arguments.integer(number);
        if (value < setting.min || value > setting.max) {
            // Redis names the first argument, whichever is wrong.
            throw arguments.bad(1,
                    "expected integer between " + setting.min + " and " + setting.max);
        }
        return value;
    }
}
