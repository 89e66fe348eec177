package org.bellwether.lua.library;

import java.util.Arrays;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;

/// Matches a Lua pattern by backtracking. That can take exponential time, so each attempt at an
/// item of the pattern is charged.
final class PatternMatcher {
    static final int NO_MATCH = -1;

    private static final int CAPTURES_MAX = 32;
    private static final int UNFINISHED = -1;
    private static final int POSITION = -2;
    private static final int LEVEL_STACK_BYTES = 700;

    private final LuaState state;
    private final byte[] text;
    private final byte[] pattern;
    /// A zero byte ends a pattern in Lua 5.1.
    private final int patternEnd;
    /// The start and the length of each capture.
    private int[] captures = new int[4];
    private int captureCount;

    PatternMatcher(LuaState state, LuaString text, LuaString pattern) {
        state.chargeSteps(2 + pattern.length() / 16);
        this.state = state;
        this.text = text.bytes();
        this.pattern = pattern.bytes();
        this.patternEnd = pattern.lengthBeforeZero();
    }

    boolean isAnchored() {
        return patternAt(0) == '^';
    }

    /// Returns the end of the match that begins at `start`, or [#NO_MATCH].
    int matchAt(int start, boolean skipsAnchor) {
        captureCount = 0;
        return match(start, skipsAnchor ? 1 : 0);
    }

    int captureCount() {
        return captureCount;
    }

    /// Returns a capture. Without any, the first one is the whole match.
    Object capture(int index, int start, int end) {
        if (index >= captureCount) {
            if (index > 0) {
                throw state.error("invalid capture index");
            }
            return state.newString(text, start, end);
        }
        int from = captures[2 * index];
        int length = captures[2 * index + 1];
        if (length == UNFINISHED) {
            throw state.error("unfinished capture");
        }
        return length == POSITION
                ? (Object) (from + 1.0)
                : state.newString(text, from, from + length);
    }

    Object[] allCaptures(int start, int end) {
        Object[] values = new Object[Math.max(1, captureCount)];
        for (int i = 0; i < values.length; i++) {
            values[i] = capture(i, start, end);
        }
        return values;
    }

    private int patternAt(int index) {
        return index < patternEnd ? pattern[index] & 0xff : 0;
    }

    private int match(int start, int item) {
        state.useStack(LEVEL_STACK_BYTES);
        int end = matchItems(start, item);
        state.releaseStack(LEVEL_STACK_BYTES);
        return end;
    }

    private int matchItems(int start, int firstItem) {
        int at = start;
        int item = firstItem;
        while (at != NO_MATCH && item < patternEnd) {
            state.chargeSteps(1);
            int symbol = patternAt(item);
            int next = patternAt(item + 1);
            if (symbol == '(') {
                return next == ')' ? open(at, item + 2, POSITION) : open(at, item + 1, UNFINISHED);
            } else if (symbol == ')') {
                return close(at, item + 1);
            } else if (symbol == '$' && next == 0) {
                return at == text.length ? at : NO_MATCH;
            } else if (symbol == '%' && next == 'b') {
                at = matchBalanced(at, item + 2);
                item += 4;
            } else if (symbol == '%' && next == 'f') {
                at = isFrontier(at, item + 2) ? at : NO_MATCH;
                item = endOfClass(item + 2);
            } else if (symbol == '%' && next >= '0' && next <= '9') {
                at = matchCapture(at, next - '1');
                item += 2;
            } else {
                int end = endOfClass(item);
                int repetition = patternAt(end);
                if (repetition == '*' || repetition == '+') {
                    return matchLongest(at, item, end);
                } else if (repetition == '-') {
                    return matchShortest(at, item, end);
                } else if (repetition == '?') {
                    int rest = matchesOne(at, item, end) ? match(at + 1, end + 1) : NO_MATCH;
                    if (rest != NO_MATCH) {
                        return rest;
                    }
                    item = end + 1;
                } else {
                    at = matchesOne(at, item, end) ? at + 1 : NO_MATCH;
                    item = end;
                }
            }
        }
        return at;
    }

    private int matchLongest(int start, int item, int itemEnd) {
        int at = start;
        while (matchesOne(at, item, itemEnd)) {
            at++;
            state.chargeSteps(at & 1);
        }
        int shortest = patternAt(itemEnd) == '+' ? start + 1 : start;
        for (; at >= shortest; at--) {
            int end = match(at, itemEnd + 1);
            if (end != NO_MATCH) {
                return end;
            }
        }
        return NO_MATCH;
    }

    private int matchShortest(int start, int item, int itemEnd) {
        for (int at = start;; at++) {
            int end = match(at, itemEnd + 1);
            if (end != NO_MATCH || !matchesOne(at, item, itemEnd)) {
                return end;
            }
        }
    }

    private int open(int at, int nextItem, int kind) {
        if (captureCount == CAPTURES_MAX) {
            throw state.error("too many captures");
        }
        if (2 * captureCount == captures.length) {
            captures = Arrays.copyOf(captures, 2 * captures.length);
        }
        captures[2 * captureCount] = at;
        captures[2 * captureCount++ + 1] = kind;
        int end = match(at, nextItem);
        if (end == NO_MATCH) {
            captureCount--;
        }
        return end;
    }

    private int close(int at, int nextItem) {
        int index = captureCount - 1;
        while (index >= 0 && captures[2 * index + 1] != UNFINISHED) {
            index--;
        }
        if (index < 0) {
            throw state.error("invalid pattern capture");
        }
        captures[2 * index + 1] = at - captures[2 * index];
        int end = match(at, nextItem);
        if (end == NO_MATCH) {
            captures[2 * index + 1] = UNFINISHED;
        }
        return end;
    }

    private int matchCapture(int at, int index) {
        if (index < 0 || index >= captureCount || captures[2 * index + 1] == UNFINISHED) {
            throw state.error("invalid capture index");
        }
        int from = captures[2 * index];
        int length = captures[2 * index + 1];
        if (length == POSITION || length > text.length - at) {
            return NO_MATCH;
        }
        state.chargeSteps(length / 64);
        return Arrays.equals(text, from, from + length, text, at, at + length)
                ? at + length
                : NO_MATCH;
    }

    private int matchBalanced(int start, int delimiters) {
        if (delimiters + 1 >= patternEnd) {
            throw state.error("unbalanced pattern");
        }
        if (start == text.length || text[start] != pattern[delimiters]) {
            return NO_MATCH;
        }
        int depth = 1;
        int at = start + 1;
        for (; at < text.length && depth > 0; at++) {
            if (text[at] == pattern[delimiters + 1]) {
                depth--;
            } else if (text[at] == pattern[delimiters]) {
                depth++;
            }
        }
        state.chargeSteps((at - start) / 8);
        return depth == 0 ? at : NO_MATCH;
    }

    private boolean isFrontier(int at, int set) {
        if (patternAt(set) != '[') {
            throw state.error("missing '[' after '%f' in pattern");
        }
        int end = endOfClass(set);
        return !isInSet(at == 0 ? 0 : text[at - 1] & 0xff, set, end - 1)
                && isInSet(at == text.length ? 0 : text[at] & 0xff, set, end - 1);
    }

    /// Returns the index after the item, which stands for one character.
    private int endOfClass(int item) {
        int at = item + 1;
        if (pattern[item] == '%') {
            if (at == patternEnd) {
                throw state.error("malformed pattern (ends with '%')");
            }
            return at + 1;
        }
        if (pattern[item] != '[') {
            return at;
        }
        at += patternAt(at) == '^' ? 1 : 0;
        do {
            if (at >= patternEnd) {
                throw state.error("malformed pattern (missing ']')");
            }
            at += pattern[at] == '%' ? 2 : 1;
        } while (patternAt(at) != ']');
        state.chargeSteps((at - item) / 4);
        return at + 1;
    }

    private boolean matchesOne(int at, int item, int itemEnd) {
        if (at >= text.length) {
            return false;
        }
        return switch (pattern[item]) {
            case '.' -> true;
            case '%' -> isInClass(text[at] & 0xff, patternAt(item + 1));
            case '[' -> isInSet(text[at] & 0xff, item, itemEnd - 1);
            default -> pattern[item] == text[at];
        };
    }

    private boolean isInSet(int character, int opening, int closing) {
        state.chargeSteps((closing - opening) / 3);
        boolean inverted = pattern[opening + 1] == '^';
        int at = opening + (inverted ? 2 : 1);
        while (at < closing) {
            boolean found;
            if (pattern[at] == '%') {
                found = isInClass(character, patternAt(at + 1));
                at += 2;
            } else if (pattern[at + 1] == '-' && at + 2 < closing) {
                found = patternAt(at) <= character && character <= patternAt(at + 2);
                at += 3;
            } else {
                found = patternAt(at++) == character;
            }
            if (found) {
                return !inverted;
            }
        }
        return inverted;
    }

    private static boolean isInClass(int character, int name) {
        if (!isLetter(name)) {
            return character == name;
        }
        boolean wanted = name >= 'a';
        return switch (name | 0x20) {
            case 'a' -> isLetter(character) == wanted;
            case 'c' -> (character < ' ' || character == 127) == wanted;
            case 'd' -> isDigit(character) == wanted;
            case 'l' -> (character >= 'a' && character <= 'z') == wanted;
            case 'p' -> (character > ' ' && character < 127 && !isLetter(character)
                    && !isDigit(character)) == wanted;
            case 's' -> LuaNumbers.isSpace(character) == wanted;
            case 'u' -> (character >= 'A' && character <= 'Z') == wanted;
            case 'w' -> (isLetter(character) || isDigit(character)) == wanted;
            case 'x' -> (Character.digit(character, 16) >= 0) == wanted;
            case 'z' -> (character == 0) == wanted;
            default -> character == name;
        };
    }

    private static boolean isLetter(int character) {
        return (character | 0x20) >= 'a' && (character | 0x20) <= 'z';
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }
}
