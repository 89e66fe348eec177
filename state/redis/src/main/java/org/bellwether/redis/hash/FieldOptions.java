package org.bellwether.redis.hash;

import java.util.Locale;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.hash.FieldExpiryCommands.DateCondition;
import org.bellwether.redis.hash.FieldExpiryCommands.TimeForm;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The options and the list of `FIELDS` of `HEXPIRE`, `HGETEX` and `HSETEX`. As in Redis 8.8, they can come in any order.
final class FieldOptions {
    private static final String COUNT_INVALID = "ERR invalid number of fields";
    private static final int SHOWN_CHARS_MAX = 128;

    /// The index of the first argument in the list, and that after its last one.
    int first;
    int end;
    @Nullable
    DateCondition condition;
    long dateMillis = HashField.NEVER;
    boolean persists;
    boolean keepsDates;
    /// Whether all fields must exist, or none; null for no condition.
    @Nullable
    Boolean mustExist;
    /// Whether the key must exist, or must not; null for no condition. Only Valkey has these options.
    @Nullable
    Boolean keyMustExist;

    private final Invocation call;
    /// The index of the next argument.
    private int at = 2;

    FieldOptions(Invocation call) {
        this.call = call;
    }

    /// Parses the arguments after the time.
    FieldOptions ofExpire() {
        boolean hasConflict = false;
        for (at = 3; at < call.count();) {
            if (first == 0 && call.is(at, "fields") && at + 2 >= call.count()) {
                throw new CommandError(
                        "ERR FIELDS requires at least numfields and one field argument");
            }
            if (acceptFields(1, "ERR Parameter `numFields` should be greater than 0")) continue;
            var next = accept(DateCondition.values());
            if (next == null) throw unknownArgument();
            hasConflict |= condition != null && condition != next;
            condition = next;
        }
        requireFields();
        if (hasConflict) throw new CommandError("ERR Multiple condition flags specified");
        return this;
    }

    FieldOptions ofGet() {
        while (at < call.count()) {
            if (!acceptFields(1, COUNT_INVALID) && !acceptTime("persist")) throw unknownArgument();
        }
        requireFields();
        return this;
    }

    FieldOptions ofSet() {
        while (at < call.count()) {
            if (acceptFields(2, COUNT_INVALID) || acceptTime("keepttl") || acceptKeyCondition())
                continue;
            if (!call.is(at, "fnx") && !call.is(at, "fxx")) throw unknownArgument();
            if (mustExist != null) throw onlyOneOf("FXX or FNX");
            mustExist = call.is(at++, "fxx");
        }
        requireFields();
        return this;
    }

    private boolean acceptKeyCondition() {
        boolean isXx = call.isOptionSinceV5(at, "xx");
        if (!isXx && !call.isOptionSinceV5(at, "nx")) return false;
        if (keyMustExist != null && keyMustExist != isXx) throw CommandError.syntax();
        keyMustExist = isXx;
        at++;
        return true;
    }

    /// @param width the number of arguments for each field
    private boolean acceptFields(int width, String countError) {
        if (!call.is(at, "fields")) return false;
        if (first > 0) throw new CommandError("ERR FIELDS keyword specified multiple times");
        if (at + 1 == call.count()) throw CommandError.wrongNumber(call.name());
        long arguments = width * call.integer(at + 1, 1, Integer.MAX_VALUE, countError);
        first = at + 2;
        if (arguments > call.count() - first)
            throw new CommandError("ERR wrong number of arguments");
        end = first + (int) arguments;
        at = end;
        return true;
    }

    /// @param word the option that stands in place of a time
    private boolean acceptTime(String word) {
        var form = accept(TimeForm.values());
        if (form == null && !call.is(at, word)) return false;
        if (persists || keepsDates || dateMillis != HashField.NEVER)
            throw onlyOneOf("EX, PX, EXAT, PXAT or " + word.toUpperCase(Locale.ROOT));
        if (form == null) {
            persists = call.is(at, "persist");
            keepsDates = !persists;
        } else {
            if (at == call.count()) throw new CommandError("ERR missing expire time");
            dateMillis = form.parse(call, at);
        }
        at++;
        return true;
    }

    private <E extends Enum<E>> @Nullable E accept(E[] options) {
        for (var option : options) {
            if (!call.is(at, option.name().toLowerCase(Locale.ROOT))) continue;
            at++;
            return option;
        }
        return null;
    }

    private void requireFields() {
        if (first == 0) throw new CommandError("ERR missing FIELDS argument");
    }

    private static CommandError onlyOneOf(String options) {
        return new CommandError("ERR Only one of " + options + " arguments can be specified");
    }

    private CommandError unknownArgument() {
        var text = call.text(at);
        var shown = text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX));
        return new CommandError(
                "ERR unknown argument: " + shown.replace('\r', ' ').replace('\n', ' '));
    }
}
