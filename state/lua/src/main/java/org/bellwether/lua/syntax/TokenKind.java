package org.bellwether.lua.syntax;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The kinds of tokens, with their spelling in error messages.
enum TokenKind {
    AND, BREAK, DO, ELSE, ELSEIF, END, FALSE, FOR, FUNCTION, IF, IN,

    LOCAL, NIL, NOT, OR, REPEAT, RETURN, THEN, TRUE, UNTIL, WHILE,

    ELLIPSIS("..."), CONCAT(".."), DOT("."), SEMICOLON(";"), COLON(":"), COMMA(","),

    EQUAL("=="), NOT_EQUAL("~="), GREATER_OR_EQUAL(">="), LESS_OR_EQUAL("<="),

    ASSIGN("="), GREATER(">"), LESS("<"),

    PLUS("+"), MINUS("-"), STAR("*"), SLASH("/"), PERCENT("%"), CARET("^"), HASH("#"),

    OPEN_PARENTHESIS("("), OPEN_BRACE("{"), OPEN_BRACKET("["),

    CLOSE_PARENTHESIS(")"), CLOSE_BRACE("}"), CLOSE_BRACKET("]"),

    NUMBER("<number>"), NAME("<name>"), STRING("<string>"), END_OF_TEXT("<eof>"), UNKNOWN("?");

    /// Each symbol comes before its prefixes, so the first match is the longest.
    static final List<TokenKind> SYMBOLS = List.copyOf(EnumSet.range(ELLIPSIS, CLOSE_BRACKET));
    private static final Map<String, TokenKind> KEYWORDS = keywords();

    final String spelling;

    TokenKind() {
        this.spelling = name().toLowerCase(Locale.ROOT);
    }

    TokenKind(String spelling) {
        this.spelling = spelling;
    }

    private static Map<String, TokenKind> keywords() {
        Map<String, TokenKind> keywords = new HashMap<>();
        for (TokenKind kind : values()) {
            if (kind.compareTo(WHILE) <= 0) {
                keywords.put(kind.spelling, kind);
            }
        }
        return Map.copyOf(keywords);
    }

    static TokenKind ofWord(String word) {
        return KEYWORDS.getOrDefault(word, NAME);
    }

    boolean endsBlock() {
        return this == ELSE || this == ELSEIF || this == END || this == UNTIL
                || this == END_OF_TEXT;
    }
}
