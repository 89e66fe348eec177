package org.bellwether.resp.scripts;

import org.bellwether.api.Limits;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.jspecify.annotations.Nullable;

/// Converts the reply of a command into a Lua value, as Redis does. The reply comes from a [ScriptReplyBuffer], so it is well-formed.
final class RespToLua {
    static final LuaString OK = LuaString.of("ok");
    static final LuaString ERR = LuaString.of("err");
    static final LuaString MAP = LuaString.of("map");
    static final LuaString SET = LuaString.of("set");
    static final LuaString DOUBLE = LuaString.of("double");
    static final LuaString BIG_NUMBER = LuaString.of("big_number");
    static final LuaString VERBATIM = LuaString.of("verbatim_string");
    static final LuaString FORMAT = LuaString.of("format");
    static final LuaString STRING = LuaString.of("string");
    private static final LuaString IGNORE_STATS = LuaString.of("ignore_error_stats_update");

    private final LuaState state;
    private final byte[] reply;
    private int at;

    RespToLua(LuaState state, byte[] reply) {
        this.state = state;
        this.reply = reply;
    }

    static @Nullable String errorIn(@Nullable Object value) {
        return value instanceof LuaTable table && table.get(ERR) instanceof LuaString text
                ? lineOf(text)
                : null;
    }

    /// Returns the text of an error or a status, which is copied several times on its way.
    ///
    /// @throws ScriptStoppedException if it is too long for that
    static String lineOf(LuaString text) {
        requireShortLine(text);
        return text.textBeforeZero();
    }

    static void requireShortLine(LuaString text) {
        if (text.length() > Limits.ANSWER_BYTES_MAX)
            throw ScriptStoppedException
                    .limit(Limits.ANSWER_BYTES_MAX + " bytes in an error or status");
    }

    static LuaTable tableWith(LuaState state, LuaString key, @Nullable Object value) {
        var table = state.newTable(0, 1);
        table.set(key, value);
        return table;
    }

    /// Makes the table for an error. The first word is the error's code; a single word gets the code `ERR`.
    static LuaTable errorTable(LuaState state, String error) {
        int space = error.indexOf(' ');
        var code = space < 0 ? "ERR" : error.substring(0, space);
        int start = space + 1;
        while (start < error.length() && LuaToResp.isLineEnd(error.charAt(start)))
            start++;
        return tableWith(state, ERR,
                state.newString(code + " " + LuaToResp.withoutLineEnds(error.substring(start))));
    }

    @Nullable
    Object read() {
        int type = reply[at++];
        return switch (type) {
            case '$' -> readString();
            case ':' -> (double) readNumber();
            case '+' -> tableWith(state, OK, readLine());
            case '*' -> readArray();
            case '-' -> {
                var error = errorTable(state, readLine().textBeforeZero());
                error.set(IGNORE_STATS, true);
                yield error;
            }
            default -> readResp3(type);
        };
    }

    private @Nullable Object readResp3(int type) {
        return switch (type) {
            case '_' -> {
                at += 2;
                yield null;
            }
            case '#' -> readLine().bytes()[0] == 't';
            case ',' -> tableWith(state, DOUBLE, state.toNumber(readLine()));
            case '(' -> tableWith(state, BIG_NUMBER, readLine());
            case '%', '~' -> {
                var entries = state.newTable();
                for (long left = readNumber(); left > 0; left--)
                    entries.set(read(), type == '%' ? read() : true);
                yield tableWith(state, type == '%' ? MAP : SET, entries);
            }
            case '=' -> {
                var text = ((LuaString) readString()).bytes();
                var fields = tableWith(state, STRING, state.newString(text, 4, text.length));
                fields.set(FORMAT, state.newString(text, 0, 3));
                yield tableWith(state, VERBATIM, fields);
            }
            default -> throw new IllegalStateException("a reply of type " + (char) type);
        };
    }

    private Object readString() {
        int length = (int) readNumber();
        if (length < 0) return false;
        var text = state.newString(reply, at, at + length);
        at += length + 2;
        return text;
    }

    private Object readArray() {
        int count = (int) readNumber();
        if (count < 0) return false;
        var table = state.newTable();
        for (int i = 1; i <= count; i++)
            table.set(i, read());
        return table;
    }

    private LuaString readLine() {
        int start = at;
        while (reply[at] != '\r')
            at++;
        at += 2;
        return state.newString(reply, start, at - 2);
    }

    private long readNumber() {
        boolean isNegative = reply[at] == '-';
        if (isNegative) at++;
        long number = 0;
        while (reply[at] != '\r')
            number = 10 * number + (reply[at++] - '0');
        at += 2;
        return isNegative ? -number : number;
    }
}
