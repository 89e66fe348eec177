package org.bellwether.lua.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.bellwether.lua.value.ChunkName;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.jspecify.annotations.Nullable;

/// Splits source text into tokens, and makes the syntax errors.
final class LuaLexer {
    private static final int END = -1;
    /// The price of a token includes the parser's work and the nodes that it makes.
    private static final int TOKEN_STEPS = 12;
    private static final int TOKEN_BYTES = 80;

    /// @param text the token as error messages show it
    /// @param value the value of a number, a string or a name
    private record Lexeme(TokenKind kind, String text, @Nullable Object value) {}

    private final byte[] source;
    private final ChunkName chunk;
    private final LuaState state;
    /// Equal constants are one object, so that they compare fast.
    private final Map<String, LuaString> constants = new HashMap<>();
    private int at;
    private int line = 1;
    private int lastLine = 1;
    private Lexeme current = plain(TokenKind.END_OF_TEXT);
    private @Nullable Lexeme ahead;

    LuaLexer(byte[] source, ChunkName chunk, LuaState state) {
        this.source = source;
        this.chunk = chunk;
        this.state = state;
        state.chargeSteps(40 + source.length / 2);
        state.chargeMemory(200 + 4L * source.length);
    }

    TokenKind kind() {
        return current.kind();
    }

    @Nullable
    Object value() {
        return current.value();
    }

    /// Returns the line up to which the text has been read.
    int line() {
        return line;
    }

    /// Returns the line of the last consumed token. Lua gives this line to most operations.
    int lastLine() {
        return lastLine;
    }

    void advance() {
        lastLine = line;
        current = ahead != null ? ahead : scan();
        ahead = null;
    }

    TokenKind peek() {
        if (ahead == null) {
            ahead = scan();
        }
        return ahead.kind();
    }

    boolean accept(TokenKind kind) {
        if (kind() != kind) {
            return false;
        }
        advance();
        return true;
    }

    void expect(TokenKind kind) {
        if (!accept(kind)) {
            throw error("'" + kind.spelling + "' expected");
        }
    }

    void expectClosing(TokenKind closing, TokenKind opening, int openingLine) {
        if (kind() != closing && openingLine != line) {
            throw error("'" + closing.spelling + "' expected (to close '" + opening.spelling
                    + "' at line " + openingLine + ")");
        }
        expect(closing);
    }

    LuaString expectName() {
        Object name = current.value();
        expect(TokenKind.NAME);
        return (LuaString) requireNonNull(name);
    }

    /// Makes an error that names the current token.
    LuaError error(String message) {
        return current.kind() == TokenKind.UNKNOWN && current.text().isEmpty()
                ? errorWithoutToken(message)
                : errorNear(message, current.text());
    }

    LuaError errorWithoutToken(String message) {
        return new LuaError(
                state.newString(chunk.displayInSyntaxErrors() + ":" + line + ": " + message),
                chunk.source(), line);
    }

    private LuaError errorNear(String message, String text) {
        int zero = text.indexOf(0);
        return errorWithoutToken(
                message + " near '" + (zero < 0 ? text : text.substring(0, zero)) + "'");
    }

    private static Lexeme plain(TokenKind kind) {
        return new Lexeme(kind, kind.spelling, null);
    }

    private int character(int offset) {
        return at + offset < source.length ? source[at + offset] & 0xff : END;
    }

    private String textFrom(int start) {
        return new String(source, start, at - start, ISO_8859_1);
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    private static boolean isWordCharacter(int character) {
        return character >= 'a' && character <= 'z' || character >= 'A' && character <= 'Z'
                || character == '_' || isDigit(character);
    }

    private boolean atLineBreak() {
        return character(0) == '\n' || character(0) == '\r';
    }

    private void skipLineBreak() {
        int first = source[at++];
        if (atLineBreak() && character(0) != first) {
            at++;
        }
        line++;
    }

    private Lexeme scan() {
        state.chargeSteps(TOKEN_STEPS);
        state.chargeMemory(TOKEN_BYTES);
        skipSpacesAndComments();
        int first = character(0);
        if (first == END) {
            return plain(TokenKind.END_OF_TEXT);
        }
        if (isDigit(first) || first == '.' && isDigit(character(1))) {
            return number();
        }
        if (isWordCharacter(first)) {
            return word();
        }
        if (first == '"' || first == '\'') {
            return quotedString();
        }
        if (first == '[' && (character(1) == '[' || character(1) == '=')) {
            return longString();
        }
        return symbol(first);
    }

    private void skipSpacesAndComments() {
        while (true) {
            if (atLineBreak()) {
                skipLineBreak();
            } else if (LuaNumbers.isSpace(character(0))) {
                at++;
            } else if (character(0) == '-' && character(1) == '-') {
                at += 2;
                skipComment();
            } else {
                return;
            }
        }
    }

    private void skipComment() {
        int level = bracketLevel('[');
        if (level >= 0) {
            longText(level, "comment");
            return;
        }
        while (character(0) != END && !atLineBreak()) {
            at++;
        }
    }

    private Lexeme symbol(int first) {
        for (int i = 0; i < TokenKind.SYMBOLS.size(); i++) {
            TokenKind kind = TokenKind.SYMBOLS.get(i);
            int matched = 0;
            while (matched < kind.spelling.length()
                    && character(matched) == kind.spelling.charAt(matched)) {
                matched++;
            }
            if (matched == kind.spelling.length()) {
                at += matched;
                return plain(kind);
            }
        }
        at++;
        String text = first < ' ' || first == 127 ? "char(" + first + ")" : textFrom(at - 1);
        return new Lexeme(TokenKind.UNKNOWN, first == 0 ? "" : text, null);
    }

    private Lexeme word() {
        int start = at;
        while (isWordCharacter(character(0))) {
            at++;
        }
        String word = textFrom(start);
        TokenKind kind = TokenKind.ofWord(word);
        return new Lexeme(kind, word, kind == TokenKind.NAME ? constant(word) : null);
    }

    private LuaString constant(String text) {
        return constants.computeIfAbsent(text, LuaString::of);
    }

    private Lexeme number() {
        int start = at;
        while (isDigit(character(0)) || character(0) == '.') {
            at++;
        }
        if ((character(0) | 0x20) == 'e') {
            at += character(1) == '+' || character(1) == '-' ? 2 : 1;
        }
        while (isWordCharacter(character(0))) {
            at++;
        }
        Double number = LuaNumbers.parse(Arrays.copyOfRange(source, start, at), state);
        if (number == null) {
            throw errorNear("malformed number", textFrom(start));
        }
        return new Lexeme(TokenKind.NUMBER, textFrom(start), number);
    }

    private Lexeme quotedString() {
        char quote = (char) source[at++];
        var text = new StringBuilder().append(quote);
        while (character(0) != quote) {
            if (character(0) == END) {
                throw errorNear("unfinished string", TokenKind.END_OF_TEXT.spelling);
            }
            if (atLineBreak()) {
                throw errorNear("unfinished string", text.toString());
            }
            char next = (char) (source[at++] & 0xff);
            if (next != '\\') {
                text.append(next);
            } else if (character(0) != END) {
                text.append(escape(text));
            }
        }
        at++;
        LuaString value = constant(text.substring(1));
        return new Lexeme(TokenKind.STRING, text.append(quote).toString(), value);
    }

    private char escape(StringBuilder before) {
        if (atLineBreak()) {
            skipLineBreak();
            return '\n';
        }
        if (!isDigit(character(0))) {
            char letter = (char) (source[at++] & 0xff);
            int known = "abtnvfr".indexOf(letter);
            return known < 0 ? letter : (char) (7 + known);
        }
        int code = 0;
        for (int i = 0; i < 3 && isDigit(character(0)); i++) {
            code = code * 10 + source[at++] - '0';
        }
        if (code > 255) {
            throw errorNear("escape sequence too large", before.toString());
        }
        return (char) code;
    }

    /// Returns the number of `=` in a long bracket such as `[==[` at the position, or -1.
    private int bracketLevel(char bracket) {
        if (character(0) != bracket) {
            return -1;
        }
        int level = 0;
        while (character(1 + level) == '=') {
            level++;
        }
        return character(1 + level) == bracket ? level : -1;
    }

    private Lexeme longString() {
        int level = bracketLevel('[');
        if (level < 0) {
            int start = at++;
            while (character(0) == '=') {
                at++;
            }
            throw errorNear("invalid long string delimiter", textFrom(start));
        }
        String text = longText(level, "string");
        String padding = "=".repeat(level);
        return new Lexeme(TokenKind.STRING, "[" + padding + "[" + text + "]" + padding + "]",
                constant(text));
    }

    private String longText(int level, String what) {
        at += level + 2;
        if (atLineBreak()) {
            skipLineBreak();
        }
        var text = new StringBuilder();
        while (bracketLevel(']') != level) {
            if (character(0) == END) {
                throw errorNear("unfinished long " + what, TokenKind.END_OF_TEXT.spelling);
            }
            if (level == 0 && character(0) == '[' && character(1) == '[') {
                throw errorNear("nesting of [[...]] is deprecated", "[");
            }
            if (atLineBreak()) {
                skipLineBreak();
                text.append('\n');
            } else {
                text.append((char) (source[at++] & 0xff));
            }
        }
        at += level + 2;
        return text.toString();
    }
}
