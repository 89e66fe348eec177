package org.bellwether.lua.codec;

import java.nio.charset.StandardCharsets;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaUserdata;

/// `cjson.decode`.
final class JsonDecoder {
    static final String ESCAPE_LETTERS = "\"\\/bfnrt";
    static final String ESCAPED_CHARACTERS = "\"\\/\b\f\n\r\t";

    private static final int LEVEL_STACK_BYTES = 560;

    /// Error messages show these names.
    private enum JsonToken {
        T_OBJ_BEGIN, T_OBJ_END, T_ARR_BEGIN, T_ARR_END, T_COLON, T_COMMA,

        T_STRING, T_NUMBER, T_BOOLEAN, T_NULL, T_END, T_ERROR
    }

    private final LuaState state;
    private final JsonLibrary settings;
    private final byte[] text;
    private int at;
    private JsonToken token = JsonToken.T_END;
    private int tokenStart;
    private Object tokenValue = LuaUserdata.NULL;
    private String problem = "";

    JsonDecoder(LuaState state, JsonLibrary settings, byte[] text) {
        this.state = state;
        this.settings = settings;
        this.text = text;
    }

    Object decode() {
        if (text.length >= 2 && (text[0] == 0 || text[1] == 0)) {
            throw state.error("JSON parser does not support UTF-16 or UTF-32");
        }
        state.chargeSteps(text.length / 4);
        advance();
        Object value = value(1);
        advance();
        require(JsonToken.T_END, "the end");
        return value;
    }

    private Object value(int depth) {
        return switch (token) {
            case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> tokenValue;
            case T_OBJ_BEGIN -> table(depth, JsonToken.T_OBJ_END);
            case T_ARR_BEGIN -> table(depth, JsonToken.T_ARR_END);
            default -> throw unexpected("value");
        };
    }

    private LuaTable table(int depth, JsonToken closing) {
        descend(depth);
        LuaTable table = state.newTable();
        boolean isArray = closing == JsonToken.T_ARR_END;
        advance();
        for (int index = 1; token != closing; index++) {
            if (index > 1) {
                require(JsonToken.T_COMMA, isArray ? "comma or array end" : "comma or object end");
                advance();
            }
            if (isArray) {
                table.set(index, value(depth + 1));
            } else {
                table.set(key(), value(depth + 1));
            }
            advance();
        }
        state.releaseStack(LEVEL_STACK_BYTES);
        return table;
    }

    private void descend(int depth) {
        if (depth > settings.get(JsonLibrary.JsonSetting.DECODE_DEPTH)) {
            throw state.error(
                    "Found too many nested data structures (" + depth + ") at character " + at);
        }
        state.useStack(LEVEL_STACK_BYTES);
    }

    private Object key() {
        require(JsonToken.T_STRING, "object key string");
        Object key = tokenValue;
        advance();
        require(JsonToken.T_COLON, "colon");
        advance();
        return key;
    }

    private void require(JsonToken expected, String description) {
        if (token != expected) {
            throw unexpected(description);
        }
    }

    private LuaError unexpected(String expected) {
        return state.error("Expected " + expected + " but found "
                + (token == JsonToken.T_ERROR ? problem : token.name()) + " at character "
                + (tokenStart + 1));
    }

    private int character(int offset) {
        return at + offset < text.length ? text[at + offset] & 0xff : 0;
    }

    private void advance() {
        state.chargeSteps(1);
        int first = character(0);
        while (first == ' ' || first == '\t' || first == '\n' || first == '\r') {
            at++;
            first = character(0);
        }
        tokenStart = at;
        token = switch (first) {
            case 0 -> JsonToken.T_END;
            case '{' -> symbol(JsonToken.T_OBJ_BEGIN);
            case '}' -> symbol(JsonToken.T_OBJ_END);
            case '[' -> symbol(JsonToken.T_ARR_BEGIN);
            case ']' -> symbol(JsonToken.T_ARR_END);
            case ':' -> symbol(JsonToken.T_COLON);
            case ',' -> symbol(JsonToken.T_COMMA);
            case '"' -> string();
            default -> first == '-' || first >= '0' && first <= '9' ? number() : word();
        };
    }

    private JsonToken symbol(JsonToken symbol) {
        at++;
        return symbol;
    }

    private JsonToken invalid(String description) {
        problem = description;
        tokenStart = at;
        return JsonToken.T_ERROR;
    }

    private JsonToken word() {
        if (accept("true", true) || accept("false", false)) {
            return JsonToken.T_BOOLEAN;
        }
        if (accept("null", LuaUserdata.NULL)) {
            return JsonToken.T_NULL;
        }
        return allowsInvalidNumbers() && isInvalidNumber() ? number() : invalid("invalid token");
    }

    private boolean accept(String word, Object value) {
        for (int i = 0; i < word.length(); i++) {
            if (character(i) != word.charAt(i)) {
                return false;
            }
        }
        at += word.length();
        tokenValue = value;
        return true;
    }

    private boolean allowsInvalidNumbers() {
        return settings.get(JsonLibrary.JsonSetting.DECODE_INVALID_NUMBERS) != 0;
    }

    /// Returns true for the start of a number that C accepts and JSON does not.
    private boolean isInvalidNumber() {
        int sign = character(0) == '-' ? 1 : 0;
        if (character(sign) == '0') {
            int next = character(sign + 1);
            return (next | 0x20) == 'x' || next >= '0' && next <= '9';
        }
        return character(0) == '+' || LuaNumbers.startsWith(text, at + sign, "inf")
                || LuaNumbers.startsWith(text, at + sign, "nan");
    }

    private JsonToken number() {
        int end = LuaNumbers.endOfNumber(text, at);
        if (end == at || !allowsInvalidNumbers() && isInvalidNumber()) {
            return invalid("invalid number");
        }
        state.chargeSteps(2);
        tokenValue = LuaNumbers.valueOf(text, at, end, state);
        at = end;
        return JsonToken.T_NUMBER;
    }

    private JsonToken string() {
        at++;
        var output = new LuaBuffer(state);
        while (character(0) != '"') {
            if (character(0) == 0) {
                return invalid("unexpected end of string");
            }
            if (character(0) != '\\') {
                output.append(text[at++]);
            } else if (character(1) == 'u') {
                if (!appendUnicode(output)) {
                    return invalid("invalid unicode escape code");
                }
            } else {
                int known = ESCAPE_LETTERS.indexOf(character(1));
                if (known < 0) {
                    return invalid("invalid escape code");
                }
                output.append(ESCAPED_CHARACTERS.charAt(known));
                at += 2;
            }
        }
        at++;
        tokenValue = output.finish();
        return JsonToken.T_STRING;
    }

    private boolean appendUnicode(LuaBuffer output) {
        state.chargeSteps(3);
        int code = codeUnit(0);
        if (code < 0 || Character.isLowSurrogate((char) code)) {
            return false;
        }
        if (Character.isHighSurrogate((char) code)) {
            int low = codeUnit(6);
            if (low < 0 || !Character.isLowSurrogate((char) low)) {
                return false;
            }
            code = Character.toCodePoint((char) code, (char) low);
            at += 6;
        }
        at += 6;
        byte[] encoded = Character.toString(code).getBytes(StandardCharsets.UTF_8);
        output.append(encoded, 0, encoded.length);
        return true;
    }

    /// Returns the value of an escape with four hexadecimal digits, or -1.
    private int codeUnit(int offset) {
        if (character(offset) != '\\' || character(offset + 1) != 'u') {
            return -1;
        }
        int code = 0;
        for (int i = 2; i < 6; i++) {
            int digit = Character.digit(character(offset + i), 16);
            if (digit < 0) {
                return -1;
            }
            code = code * 16 + digit;
        }
        return code;
    }
}
