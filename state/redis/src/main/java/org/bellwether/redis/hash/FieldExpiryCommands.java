package org.bellwether.redis.hash;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.HASH;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The commands of Redis 7.4 and 8.0 that take a list of `FIELDS`. Most of them set or read when fields expire.
public final class FieldExpiryCommands {
    /// The last date that Redis accepts for a field.
    private static final long DATE_MILLIS_MAX = (1L << 46) - 1;
    private static final int SECOND_MILLIS = 1000;

    // The replies for one field.
    private static final int NO_FIELD = -2;
    private static final int NO_DATE = -1;
    private static final int CONDITION_FAILED = 0;
    private static final int CHANGED = 1;
    private static final int DELETED = 2;

    /// The ways to give a time. The names are the options of `HGETEX` and `HSETEX`.
    enum TimeForm {
        EX(SECOND_MILLIS, true), PX(1, true), EXAT(SECOND_MILLIS, false), PXAT(1, false);

        final int unitMillis;
        final boolean isDuration;

        TimeForm(int unitMillis, boolean isDuration) {
            this.unitMillis = unitMillis;
            this.isDuration = isDuration;
        }

        /// Returns the date that an argument means.
        long parse(Invocation call, int index) {
            long time = call.integer(index);
            if (time < 0) throw new CommandError("ERR invalid expire time, must be >= 0");
            long base = isDuration ? call.nowMillis() : 0;
            if (time > (DATE_MILLIS_MAX - base) / unitMillis) {
                throw new CommandError(
                        "ERR invalid expire time in '" + call.name() + "' command");
            }
            return base + time * unitMillis;
        }

        /// Rounds up. A read's estimate of the time can be later than the date of a field that is still there.
        long format(Invocation call, long dateMillis) {
            long millis = isDuration ? Math.max(1, dateMillis - call.nowMillis()) : dateMillis;
            return Math.ceilDiv(millis, unitMillis);
        }
    }

    enum DateCondition {
        NX, XX, GT, LT;

        boolean allows(HashField field, long dateMillis) {
            return switch (this) {
                case NX -> !field.expires();
                case XX -> field.expires();
                case GT -> dateMillis > field.expiresMillis();
                case LT -> dateMillis < field.expiresMillis();
            };
        }
    }

    private FieldExpiryCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                HASH.command("hexpire", -6, WRITE, FAST).key(RW, UPDATE).addsData()
                        .linearIn("fields given")
                        .handledBy(call -> expire(call, TimeForm.EX))
                        .since("7.4.0", "Lets fields expire after some seconds."),
                HASH.command("hpexpire", -6, WRITE, FAST).key(RW, UPDATE).addsData()
                        .linearIn("fields given")
                        .handledBy(call -> expire(call, TimeForm.PX))
                        .since("7.4.0", "Lets fields expire after some milliseconds."),
                HASH.command("hexpireat", -6, WRITE, FAST).key(RW, UPDATE).addsData()
                        .linearIn("fields given")
                        .handledBy(call -> expire(call, TimeForm.EXAT))
                        .since("7.4.0", "Lets fields expire at a Unix time in seconds."),
                HASH.command("hpexpireat", -6, WRITE, FAST).key(RW, UPDATE).addsData()
                        .linearIn("fields given")
                        .handledBy(call -> expire(call, TimeForm.PXAT))
                        .since("7.4.0", "Lets fields expire at a Unix time in milliseconds."),
                HASH.command("httl", -5, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("fields given")
                        .handledBy(call -> readTimes(call, TimeForm.EX))
                        .since("7.4.0", "Returns the seconds until fields expire."),
                HASH.command("hpttl", -5, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("fields given")
                        .handledBy(call -> readTimes(call, TimeForm.PX))
                        .since("7.4.0", "Returns the milliseconds until fields expire."),
                HASH.command("hexpiretime", -5, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("fields given")
                        .handledBy(call -> readTimes(call, TimeForm.EXAT))
                        .since("7.4.0",
                                "Returns the Unix times in seconds at which fields expire."),
                HASH.command("hpexpiretime", -5, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("fields given")
                        .handledBy(call -> readTimes(call, TimeForm.PXAT))
                        .since("7.4.0",
                                "Returns the Unix times in milliseconds at which fields expire."),
                HASH.command("hpersist", -5, WRITE, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .handledBy(FieldExpiryCommands::persist)
                        .since("7.4.0", "Removes the expiry of fields."),
                HASH.command("hgetdel", -5, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .linearIn("fields given")
                        .handledBy(FieldExpiryCommands::getAndDelete)
                        .since("8.0.0", "Returns the values of fields, and deletes the fields."),
                HASH.command("hgetex", -5, WRITE, FAST).key(RW, ACCESS, UPDATE)
                        .linearIn("fields given")
                        .handledBy(FieldExpiryCommands::getAndExpire)
                        .since("8.0.0",
                                "Returns the values of fields, and can change their expiry."),
                HASH.command("hsetex", -6, WRITE, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .handledBy(FieldExpiryCommands::setAndExpire)
                        .since("8.0.0", "Sets fields together with their expiry."));
    }

    private static void expire(Invocation call, TimeForm form) {
        var hash = StoredHash.of(call, call.key(1));
        long date = form.parse(call, 2);
        var options = new FieldOptions(call).ofExpire();
        var condition = options.condition;
        call.reply().array(options.end - options.first);
        boolean isChanged = false;
        for (int i = options.first; i < options.end; i++) {
            var field = hash.get(call.raw(i));
            if (field == null) {
                call.reply().integer(NO_FIELD);
            } else if (condition != null && !condition.allows(field, date)) {
                call.reply().integer(CONDITION_FAILED);
            } else {
                setDate(hash, field, date);
                call.reply().integer(hash.isPast(date) ? DELETED : CHANGED);
                isChanged = true;
            }
        }
        if (isChanged) hash.finish(eventOf(hash, date));
    }

    private static void readTimes(Invocation call, TimeForm form) {
        var hash = StoredHash.of(call, call.key(1));
        for (int i = beginFields(call); i < call.count(); i++) {
            var field = hash.get(call.raw(i));
            if (field == null) {
                call.reply().integer(NO_FIELD);
            } else {
                call.reply().integer(
                        field.expires() ? form.format(call, field.expiresMillis()) : NO_DATE);
            }
        }
    }

    private static void persist(Invocation call) {
        var hash = StoredHash.of(call, call.key(1));
        boolean isChanged = false;
        for (int i = beginFields(call); i < call.count(); i++) {
            var field = hash.get(call.raw(i));
            if (field == null || !field.expires()) {
                call.reply().integer(field == null ? NO_FIELD : NO_DATE);
            } else {
                setDate(hash, field, HashField.NEVER);
                call.reply().integer(CHANGED);
                isChanged = true;
            }
        }
        if (isChanged) hash.finish("hpersist");
    }

    private static void getAndDelete(Invocation call) {
        var hash = StoredHash.of(call, call.key(1));
        boolean isChanged = false;
        for (int i = beginFields(call); i < call.count(); i++) {
            var field = hash.remove(call.raw(i));
            call.reply().bulkString(field == null ? null : field.value());
            isChanged |= field != null;
        }
        if (isChanged) hash.finish("hdel");
    }

    private static void getAndExpire(Invocation call) {
        var hash = StoredHash.of(call, call.key(1));
        var options = new FieldOptions(call).ofGet();
        long date = options.dateMillis;
        call.reply().array(options.end - options.first);
        boolean isChanged = false;
        for (int i = options.first; i < options.end; i++) {
            var field = hash.get(call.raw(i));
            call.reply().bulkString(field == null ? null : field.value());
            if (field != null
                    && (date != HashField.NEVER || (options.persists && field.expires()))) {
                setDate(hash, field, date);
                isChanged = true;
            }
        }
        if (isChanged) hash.finish(eventOf(hash, date));
    }

    private static void setAndExpire(Invocation call) {
        var options = new FieldOptions(call).ofSet();
        var hash = StoredHash.of(call, call.key(1));
        if (!meetsConditions(call, hash, options)) {
            call.reply().flag(false);
            return;
        }
        for (int i = options.first; i < options.end; i += 2) {
            var kept = options.keepsDates ? hash.get(call.raw(i)) : null;
            setDate(hash, HashField.of(call.raw(i), call.raw(i + 1)),
                    kept == null ? options.dateMillis : kept.expiresMillis());
        }
        boolean hasDate = options.dateMillis != HashField.NEVER;
        if (hasDate) hash.announce("hset");
        hash.finish(hasDate ? eventOf(hash, options.dateMillis) : "hset");
        call.reply().flag(true);
    }

    private static boolean meetsConditions(Invocation call, StoredHash hash, FieldOptions options) {
        if (options.keyMustExist != null && options.keyMustExist == (hash.size() == 0))
            return false;
        var mustExist = options.mustExist;
        for (int i = options.first; mustExist != null && i < options.end; i += 2) {
            if (mustExist == (hash.get(call.raw(i)) == null)) return false;
        }
        return true;
    }

    /// Sets a field with another date. A date that has passed deletes the field.
    private static void setDate(StoredHash hash, HashField field, long dateMillis) {
        if (hash.isPast(dateMillis)) {
            hash.remove(field.name());
        } else {
            hash.put(new HashField(field.name(), field.value(), dateMillis));
        }
    }

    private static String eventOf(StoredHash hash, long dateMillis) {
        if (dateMillis == HashField.NEVER) return "hpersist";
        return hash.isPast(dateMillis) ? "hdel" : "hexpire";
    }

    /// Checks the list of a command without options, and begins a reply with one element for each field.
    ///
    /// @return the index of the first field
    private static int beginFields(Invocation call) {
        if (!call.is(2, "fields")) {
            throw new CommandError(
                    "ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        long count = call.integer(3, 1, Long.MAX_VALUE,
                "ERR Number of fields must be a positive integer");
        if (count != call.count() - 4)
            throw new CommandError(
                    "ERR The `numfields` parameter must match the number of arguments");
        call.reply().array(count);
        return 4;
    }
}
