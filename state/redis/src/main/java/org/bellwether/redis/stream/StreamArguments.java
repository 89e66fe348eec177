package org.bellwether.redis.stream;

import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.stream.StreamKeys.Span;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// Parses the IDs among the arguments of stream commands, and makes the errors that quote arguments.
final class StreamArguments {
    private static final int ID_CHARS_MAX = 127;
    private static final int ID_STEPS = 5;
    /// The greatest unsigned number that can be multiplied by 10.
    private static final long TENTH_OF_MAX = Long.divideUnsigned(-1, 10);

    private StreamArguments() {}

    /// Parses `millis-sequence`, or `millis` with the sequence number 0.
    static StreamId id(Invocation call, int index) {
        return valid(idOrNull(call, index));
    }

    static @Nullable StreamId idOrNull(Invocation call, int index) {
        return parse(idText(call, index), 0);
    }

    /// Parses an ID that may also be `-` or `+`.
    static StreamId idOrEnd(Invocation call, int index, long missingSequence) {
        if (call.is(index, "-")) return StreamId.MIN;
        if (call.is(index, "+")) return StreamId.MAX;
        return valid(parse(idText(call, index), missingSequence));
    }

    /// Returns the milliseconds of `millis-*`; null if the argument has another form.
    static @Nullable Long millisBeforeStar(Invocation call, int index) {
        var text = idText(call, index);
        int dash = text.indexOf('-');
        return text.endsWith("-*") && dash == text.length() - 2
                ? unsigned(text.substring(0, dash))
                : null;
    }

    /// Returns the positions of the IDs that follow their number.
    static Span countedIds(Invocation call, int countAt, String notPositive, String tooMany) {
        long count = call.integer(countAt, 1, Long.MAX_VALUE, notPositive);
        if (count >= call.count() - countAt) throw new CommandError(tooMany);
        return new Span(countAt + 1L, countAt + 1 + count);
    }

    /// Returns the first ID of a range. The argument excludes its ID if it begins with `(`.
    static StreamId start(Invocation call, int index) {
        var excluded = excluded(call, index, 0);
        var start = excluded == null ? idOrEnd(call, index, 0) : excluded.next();
        if (start == null) throw new CommandError("ERR invalid start ID for the interval");
        return start;
    }

    /// Returns the last ID of a range.
    static StreamId end(Invocation call, int index) {
        var excluded = excluded(call, index, -1);
        var end = excluded == null ? idOrEnd(call, index, -1) : excluded.previous();
        if (end == null) throw new CommandError("ERR invalid end ID for the interval");
        return end;
    }

    private static @Nullable StreamId excluded(Invocation call, int index, long missingSequence) {
        var text = idText(call, index);
        return text.startsWith("(") ? valid(parse(text.substring(1), missingSequence)) : null;
    }

    private static String idText(Invocation call, int index) {
        call.work().add(ID_STEPS);
        return call.raw(index).length > ID_CHARS_MAX ? "" : quoted(call, index);
    }

    private static StreamId valid(@Nullable StreamId id) {
        if (id != null) return id;
        throw new CommandError("ERR Invalid stream ID specified as stream command argument");
    }

    private static @Nullable StreamId parse(String text, long missingSequence) {
        int dash = text.indexOf('-');
        var millis = unsigned(dash < 0 ? text : text.substring(0, dash));
        var sequence = dash < 0
                ? Long.valueOf(missingSequence)
                : unsigned(text.substring(dash + 1));
        return millis == null || sequence == null ? null : new StreamId(millis, sequence);
    }

    /// As in Redis, a number may begin with white space, a plus sign and zeros.
    private static @Nullable Long unsigned(String text) {
        int at = 0;
        while (at < text.length() && " \t\n\u000b\f\r".indexOf(text.charAt(at)) >= 0)
            at++;
        if (text.startsWith("+", at)) at++;
        if (at == text.length()) return null;
        long value = 0;
        for (; at < text.length(); at++) {
            int digit = text.charAt(at) - '0';
            if (digit < 0 || digit > 9 || Long.compareUnsigned(value, TENTH_OF_MAX) > 0)
                return null;
            value = 10 * value + digit;
            if (Long.compareUnsigned(value, digit) < 0) return null;
        }
        return value;
    }

    /// Returns an argument as Redis's errors show it: up to the first zero byte.
    static String quoted(Invocation call, int index) {
        var text = call.text(index);
        int zero = text.indexOf(0);
        return zero < 0 ? text : text.substring(0, zero);
    }

    /// @param container `XGROUP` or `XINFO`
    static CommandError subcommandSyntax(Invocation call, String container) {
        return new CommandError("ERR unknown subcommand or wrong number of arguments for '"
                + call.text(1) + "'. Try " + container + " HELP.");
    }

    static CommandError noSuchKey() {
        return new CommandError("ERR no such key");
    }

    /// For a subcommand whose key exists.
    static CommandError noSuchGroup(Invocation call) {
        return new CommandError("NOGROUP No such consumer group '" + quoted(call, 3)
                + "' for key name '" + quoted(call, 2) + "'");
    }

    static String noSuchKeyOrGroup(Invocation call, int keyAt, int groupAt) {
        return "NOGROUP No such key '" + quoted(call, keyAt) + "' or consumer group '"
                + quoted(call, groupAt) + "'";
    }
}
