package org.bellwether.redis.glob;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Refusal;
import org.jspecify.annotations.Nullable;

/// A compiled pattern of `KEYS`, `SCAN MATCH` or `PSUBSCRIBE`, with the rules of `stringmatchlen` in Redis: `*` matches any
/// bytes, `?` one byte, `[a-z]` and `[^a-z]` one byte of a set, `\x` the byte x itself.
///
/// Redis tries all ways to divide the text among the stars by recursion. A malicious pattern can make this last for minutes
/// (CVE-2022-36021) or overflow the stack (CVE-2024-31228). This class follows all ways at once with the Shift-And algorithm
/// (Baeza-Yates and Gonnet, "A new approach to text searching", 1992): bit i of the state is set if the first i tokens match
/// the text so far. So it reads the text once, with a few instructions per byte and 64 tokens.
///
/// Literal bytes at both ends of the pattern are compared directly. Only the middle needs a table, with a row for each set
/// of bytes that the tokens treat alike.
///
/// Bytes are unsigned. In Redis, a range across 0x7f depends on the compiler.
public final class Glob {
    /// Limit for literal bytes, `?` and sets; stars do not count.
    public static final int TOKENS_MAX = 1024;
    /// The error reply for a pattern above that limit.
    public static final Refusal.Rejected TOO_LONG = new Refusal.Rejected(
            "ERR the pattern is too long");

    /// Memory of the headers of both arrays of a table.
    private static final int TABLE_BYTES = 40;

    private static final String WILDCARDS = "*?[";

    private final byte[] pattern;
    private final boolean ignoresCase;
    /// Number of literal bytes at the start and at the end.
    private final int head;
    private final int tail;
    /// Number of tokens in the middle, and of words in a row, which has one bit more than there are tokens.
    private final int last;
    private final int words;
    private final boolean starred;
    /// Rows of words. In the first row, bit i is set if a star follows the first i tokens: that state remains for any byte. In
    /// the other rows, bit i is set if token i accepts the byte. Null if the middle has no tokens.
    private final long @Nullable [] rows;
    /// The position of the row for each byte from `firstByte` on. All other bytes use the second row.
    private final char[] rowAt;
    private final int firstByte;

    /// The array is not copied.
    private Glob(byte[] pattern, GlobTokens tokens) {
        this.pattern = pattern;
        ignoresCase = tokens.ignoresCase();
        head = tokens.head();
        tail = tokens.tail();
        last = tokens.count();
        words = last / Long.SIZE + 1;
        starred = tokens.hasStar();
        var table = last == 0 ? null : tokens.table(words);
        rows = table == null ? null : table.rows();
        rowAt = table == null ? GlobTokens.NONE : table.rowAt();
        firstByte = table == null ? 0 : table.firstByte();
    }

    /// @return null if the pattern has more than [#TOKENS_MAX] tokens
    public static @Nullable Glob compile(byte[] pattern) {
        return compile(pattern, false);
    }

    /// For the names of parameters and commands.
    public static @Nullable Glob compileIgnoringCase(byte[] pattern) {
        return compile(pattern, true);
    }

    private static @Nullable Glob compile(byte[] pattern, boolean ignoreCase) {
        var tokens = GlobTokens.of(pattern, ignoreCase, TOKENS_MAX);
        return tokens == null ? null : new Glob(pattern, tokens);
    }

    /// Returns bytes with which every match begins, also if they are escaped in the pattern.
    public Bytes prefix() {
        if (ignoresCase) return Bytes.EMPTY;
        var prefix = new byte[pattern.length];
        int length = 0;
        for (int at = 0; at < pattern.length && WILDCARDS.indexOf(pattern[at]) < 0; at++) {
            if (pattern[at] == '\\' && ++at == pattern.length) break;
            prefix[length++] = pattern[at];
        }
        return Bytes.wrap(Arrays.copyOf(prefix, length));
    }

    /// Memory of the table, in bytes; most patterns have none.
    public int tableBytes() {
        return rows == null
                ? 0
                : TABLE_BYTES + Long.BYTES * rows.length + Character.BYTES * rowAt.length;
    }

    /// The maximum cost per byte of a text, in words of the state.
    public int steps() {
        return words;
    }

    public boolean matches(byte[] text) {
        // As in Redis, only the empty pattern matches the empty text, not even a star.
        if (text.length == 0) return pattern.length == 0;
        int end = text.length - tail;
        if (end < head || !Arrays.equals(text, 0, head, pattern, 0, head)
                || !Arrays.equals(text, end, text.length, pattern, pattern.length - tail,
                        pattern.length))
            return false;
        if (rows == null) return starred || head == end;
        return words == 1 ? matchesInOneWord(rows, text, end) : matchesInWords(rows, text, end);
    }

    /// Like [#matches], but a single star also takes the empty key, as `KEYS` and `SCAN` do.
    public boolean matchesKey(byte[] key) {
        return matches(key) || pattern.length == 1 && pattern[0] == '*';
    }

    private boolean matchesInOneWord(long[] table, byte[] text, int end) {
        long state = 1;
        long stays = table[0];
        for (int at = head; at < end; at++) {
            state = (state & table[row(text[at])]) << 1 | (state & stays);
            if (state == 0) return false;
        }
        return (state >>> last & 1) != 0;
    }

    private boolean matchesInWords(long[] table, byte[] text, int end) {
        var state = new long[words];
        state[0] = 1;
        for (int at = head; at < end; at++) {
            int row = row(text[at]);
            long carry = 0;
            long any = 0;
            for (int i = 0; i < words; i++) {
                long moves = state[i] & table[row + i];
                state[i] = moves << 1 | carry | (state[i] & table[i]);
                carry = moves >>> Long.SIZE - 1;
                any |= state[i];
            }
            if (any == 0) return false;
        }
        return (state[last / Long.SIZE] >>> last % Long.SIZE & 1) != 0;
    }

    private int row(byte b) {
        int at = (b & 0xff) - firstByte;
        return at >= 0 && at < rowAt.length ? rowAt[at] : words;
    }

    @Override
    public String toString() {
        return "Glob[head=" + head + ", tokens=" + last + ", tail=" + tail + "]";
    }
}
