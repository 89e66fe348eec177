package org.bellwether.resp.protocol;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits an inline command, for example one typed into telnet. Arguments are separated by spaces and can be quoted. The
/// rules are those of `sdssplitargs` in Redis, except that a zero byte does not end the line.
public final class InlineCommand {
    private static final int END = -1;
    private static final int UNBALANCED = -1;

    private final byte[] line;
    private final int end;
    private int at;

    private InlineCommand(byte[] line, int end) {
        this.line = line;
        this.end = end;
    }

    /// @return null if a quote is not closed, or if no space follows the closing quote
    public static @Nullable List<byte[]> split(byte[] line, int end) {
        var command = new InlineCommand(line, end);
        var arguments = new ArrayList<byte[]>();
        while (command.skipSpace()) {
            var argument = command.argument();
            if (argument == null) return null;
            arguments.add(argument);
        }
        return arguments;
    }

    private boolean skipSpace() {
        while (isSpace(peek(0)))
            at++;
        return at < end;
    }

    /// Decodes twice, first to get the length, so that the argument is copied only once.
    private byte @Nullable [] argument() {
        int start = at;
        int length = decode(null);
        if (length == UNBALANCED) return null;
        var argument = new byte[length];
        at = start;
        decode(argument);
        return argument;
    }

    /// @param into receives the decoded bytes; null to get only the length
    /// @return the length of the argument, or UNBALANCED
    private int decode(byte @Nullable [] into) {
        int length = 0;
        int quote = 0;
        while (true) {
            int b = peek(0);
            if (quote == 0) {
                if (b == END || isSeparator(b)) return length;
                at++;
                if (b == '"' || b == '\'') {
                    quote = b;
                    continue;
                }
            } else if (b == END) {
                return UNBALANCED;
            } else if (b == quote) {
                at++;
                return peek(0) == END || isSpace(peek(0)) ? length : UNBALANCED;
            } else {
                b = quote == '"' ? inDoubleQuotes(b) : inSingleQuotes(b);
            }
            if (into != null) into[length] = (byte) b;
            length++;
        }
    }

    private int inSingleQuotes(int b) {
        boolean escaped = b == '\\' && peek(1) == '\'';
        at += escaped ? 2 : 1;
        return escaped ? '\'' : b;
    }

    private int inDoubleQuotes(int b) {
        int next = peek(1);
        if (b != '\\' || next == END) {
            at++;
            return b;
        }
        int high = Character.digit(peek(2), 16);
        int low = Character.digit(peek(3), 16);
        if (next == 'x' && high >= 0 && low >= 0) {
            at += 4;
            return high << 4 | low;
        }
        at += 2;
        return switch (next) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> next;
        };
    }

    private int peek(int ahead) {
        return at + ahead < end ? line[at + ahead] & 0xff : END;
    }

    /// The characters for which `isspace` is true in C.
    private static boolean isSpace(int b) {
        return b == ' ' || b >= '\t' && b <= '\r';
    }

    /// The characters that end an unquoted argument. As in Redis, two kinds of space do not.
    private static boolean isSeparator(int b) {
        return b == ' ' || b == '\t' || b == '\n' || b == '\r';
    }
}
