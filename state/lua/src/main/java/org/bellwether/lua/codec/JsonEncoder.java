package org.bellwether.lua.codec;

import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// `cjson.encode`.
final class JsonEncoder {
    private static final int LEVEL_STACK_BYTES = 560;

    private final LuaState state;
    private final JsonLibrary settings;
    private final LuaBuffer output;

    JsonEncoder(LuaState state, JsonLibrary settings) {
        this.state = state;
        this.settings = settings;
        this.output = new LuaBuffer(state);
    }

    LuaString encode(@Nullable Object value) {
        append(value, 1);
        return output.finish();
    }

    private void append(@Nullable Object value, int depth) {
        state.chargeSteps(2);
        switch (value) {
            case LuaString text -> appendString(text);
            case Double number -> appendNumber(number);
            case LuaTable table -> appendTable(table, depth);
            case null, default -> appendWord(value);
        }
    }

    private void appendWord(@Nullable Object value) {
        if (value instanceof LuaFunction) {
            throw refusal(value, "type not supported");
        }
        output.append(value instanceof Boolean flag ? flag.toString() : "null");
    }

    private LuaError refusal(Object value, String reason) {
        return state.error("Cannot serialise " + LuaValues.typeName(value) + ": " + reason);
    }

    private void appendNumber(double number) {
        if (Double.isFinite(number)) {
            output.append(
                    state.formatNumber(number, settings.get(JsonLibrary.JsonSetting.PRECISION)));
            return;
        }
        output.append(switch (settings.get(JsonLibrary.JsonSetting.ENCODE_INVALID_NUMBERS)) {
            case 0 -> throw refusal(number, "must not be NaN or Inf");
            case 1 -> Double.isNaN(number) ? "nan" : LuaNumbers.format(number, 1);
            default -> "null";
        });
    }

    private void appendString(LuaString text) {
        state.chargeSteps(text.length() / 4);
        output.append('"');
        for (byte character : text.bytes()) {
            if (character >= 0 && character < ' ' || character == '"' || character == '\\'
                    || character == '/' || character == 127) {
                appendEscape(character);
            } else {
                output.append(character);
            }
        }
        output.append('"');
    }

    private void appendEscape(byte character) {
        state.chargeSteps(1);
        int known = JsonDecoder.ESCAPED_CHARACTERS.indexOf(character);
        output.append('\\');
        if (known >= 0) {
            output.append(JsonDecoder.ESCAPE_LETTERS.charAt(known));
        } else {
            output.append("u00");
            output.append(Character.forDigit(character >> 4, 16));
            output.append(Character.forDigit(character & 15, 16));
        }
    }

    private void appendTable(LuaTable table, int depth) {
        descend(depth);
        int length = arrayLength(table);
        output.append(length > 0 ? '[' : '{');
        if (length > 0) {
            for (int i = 0; i < length; i++) {
                if (i > 0) {
                    output.append(',');
                }
                append(table.get(i + 1), depth + 1);
            }
        } else {
            int first = table.nextPosition(0);
            for (int at = first; at > 0; at = table.nextPosition(at)) {
                appendKey(table.keyAt(at), at == first);
                append(table.valueAt(at), depth + 1);
            }
        }
        output.append(length > 0 ? ']' : '}');
        state.releaseStack(LEVEL_STACK_BYTES);
    }

    private void descend(int depth) {
        if (depth > settings.get(JsonLibrary.JsonSetting.ENCODE_DEPTH)) {
            throw state.error("Cannot serialise, excessive nesting (" + depth + ")");
        }
        state.useStack(LEVEL_STACK_BYTES);
    }

    private void appendKey(Object key, boolean isFirst) {
        if (!isFirst) {
            output.append(',');
        }
        if (key instanceof LuaString text) {
            appendString(text);
        } else if (key instanceof Double number) {
            output.append('"');
            appendNumber(number);
            output.append('"');
        } else {
            throw refusal(key, "table key must be a number or string");
        }
        output.append(':');
    }

    /// Returns the largest index, or no positive number if the table is encoded as an object.
    private int arrayLength(LuaTable table) {
        int largest = 0;
        long count = 0;
        for (int at = table.nextPosition(0); at > 0; at = table.nextPosition(at)) {
            if (!(table.keyAt(at) instanceof Double key) || key < 1 || Math.floor(key) != key) {
                return 0;
            }
            largest = key > largest ? LuaNumbers.toInt(key) : largest;
            count++;
        }
        int ratio = settings.get(JsonLibrary.JsonSetting.SPARSE_RATIO);
        if (ratio == 0 || largest <= count * ratio
                || largest <= settings.get(JsonLibrary.JsonSetting.SPARSE_SAFE)) {
            return largest;
        }
        if (settings.get(JsonLibrary.JsonSetting.SPARSE_CONVERT) == 0) {
            throw refusal(table, "excessively sparse array");
        }
        return 0;
    }
}
