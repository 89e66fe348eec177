package org.bellwether.lua.library;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.bellwether.lua.tree.Operators;
import org.bellwether.lua.value.JavaFunction;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaBuffer;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.jspecify.annotations.Nullable;

/// `string.find`, `match`, `gmatch` and `gsub`.
final class PatternFunctions {
    private static final String SPECIAL_CHARACTERS = "^$*+?.([%-";

    private PatternFunctions() {}

    /// `find` if it returns positions, else `match`.
    static @Nullable Object search(LuaArguments arguments, boolean returnsPositions) {
        LuaState state = arguments.state();
        LuaString text = arguments.string(1);
        LuaString pattern = arguments.string(2);
        int start = Math.clamp(text.absolutePosition(arguments.wholeNumberOr(3, 1)) - 1, 0,
                text.length());
        if (returnsPositions && (LuaValues.isTrue(arguments.get(4)) || isPlain(state, pattern))) {
            return findPlain(state, text.bytes(), pattern.bytes(), start);
        }
        var matcher = new PatternMatcher(state, text, pattern);
        boolean anchored = matcher.isAnchored();
        for (int at = start; at <= (anchored ? start : text.length()); at++) {
            int end = matcher.matchAt(at, anchored);
            if (end == PatternMatcher.NO_MATCH) {
                continue;
            }
            if (!returnsPositions) {
                return matcher.allCaptures(at, end);
            }
            Object[] results = new Object[2 + matcher.captureCount()];
            results[0] = at + 1.0;
            results[1] = (double) end;
            for (int i = 2; i < results.length; i++) {
                results[i] = matcher.capture(i - 2, at, end);
            }
            return results;
        }
        return null;
    }

    private static boolean isPlain(LuaState state, LuaString pattern) {
        state.chargeSteps(pattern.length() / 2);
        int end = pattern.lengthBeforeZero();
        for (int i = 0; i < end; i++) {
            if (SPECIAL_CHARACTERS.indexOf(pattern.bytes()[i] & 0xff) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable Object findPlain(LuaState state, byte[] text, byte[] word, int start) {
        int at = start;
        for (; at <= text.length - word.length; at++) {
            if (word.length == 0 || text[at] == word[0]) {
                int equal = Arrays.mismatch(text, at, at + word.length, word, 0, word.length);
                state.chargeSteps(1 + (equal < 0 ? word.length : equal) / 64);
                if (equal < 0) {
                    break;
                }
            }
        }
        state.chargeSteps((at - start) / 16);
        return at <= text.length - word.length
                ? LuaValues.results(at + 1.0, (double) (at + word.length))
                : null;
    }

    static Object iterate(LuaArguments arguments) {
        LuaState state = arguments.state();
        LuaString text = arguments.string(1);
        LuaString pattern = arguments.string(2);
        var matcher = new PatternMatcher(state, text, pattern);
        return state.newFunction(new MatchIterator(matcher, text.length()), text, pattern);
    }

    private static final class MatchIterator implements JavaFunction {
        private final PatternMatcher matcher;
        private final int textLength;
        private int position;

        MatchIterator(PatternMatcher matcher, int textLength) {
            this.matcher = matcher;
            this.textLength = textLength;
        }

        @Override
        public Object apply(LuaArguments arguments) {
            for (int at = position; at <= textLength; at++) {
                int end = matcher.matchAt(at, false);
                if (end != PatternMatcher.NO_MATCH) {
                    position = Math.max(end, at + 1);
                    return matcher.allCaptures(at, end);
                }
            }
            return LuaValues.NONE;
        }
    }

    static Object substitute(LuaArguments arguments) {
        LuaState state = arguments.state();
        LuaString text = arguments.string(1);
        var matcher = new PatternMatcher(state, text, arguments.string(2));
        int countMax = arguments.integerOr(4, text.length() + 1);
        Object given = arguments.get(3);
        Object replacement = given instanceof LuaTable || given instanceof LuaFunction
                ? given
                : state.toText(given);
        if (replacement == null) {
            throw arguments.bad(3, "string/function/table expected");
        }
        var output = new LuaBuffer(state);
        var replacer = new MatchReplacer(state, text.bytes(), matcher, output);
        boolean anchored = matcher.isAnchored();
        int count = 0;
        int at = 0;
        while (count < countMax) {
            state.chargeSteps(1);
            int end = matcher.matchAt(at, anchored);
            if (end != PatternMatcher.NO_MATCH) {
                count++;
                replacer.append(replacement, at, end);
            }
            if (end > at) {
                at = end;
            } else if (at < text.length()) {
                output.append(text.bytes()[at++]);
            } else {
                break;
            }
            if (anchored) {
                break;
            }
        }
        output.append(text.bytes(), at, text.length());
        return LuaValues.results(output.finish(), (double) count);
    }

    private record MatchReplacer(LuaState state, byte[] text, PatternMatcher matcher,
            LuaBuffer output) {
        void append(Object replacement, int start, int end) {
            if (replacement instanceof LuaString template) {
                expand(template.bytes(), start, end);
                return;
            }
            Object value = replacement instanceof LuaTable table
                    ? Operators.indexFromJava(state, table, matcher.capture(0, start, end))
                    : LuaValues.first(state.call(replacement, matcher.allCaptures(start, end)));
            LuaString result = state.toText(value);
            if (result != null) {
                output.append(result);
            } else if (!LuaValues.isTrue(value)) {
                output.append(text, start, end);
            } else {
                throw state.error(
                        "invalid replacement value (a " + LuaValues.typeName(value) + ")");
            }
        }

        private void expand(byte[] template, int start, int end) {
            state.chargeSteps(1 + template.length / 4);
            int at = 0;
            while (at < template.length) {
                int character = template[at++];
                if (character != '%') {
                    output.append(character);
                    continue;
                }
                int escaped = at < template.length ? template[at++] : 0;
                if (escaped == '0') {
                    output.append(text, start, end);
                } else if (escaped >= '1' && escaped <= '9') {
                    output.append(requireNonNull(
                            state.toText(matcher.capture(escaped - '1', start, end))));
                } else {
                    output.append(escaped);
                }
            }
        }
    }
}
