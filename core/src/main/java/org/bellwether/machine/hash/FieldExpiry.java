package org.bellwether.machine.hash;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;

/// The commands of Redis 7.4 and 8.0 that take a list of `FIELDS`. Most of them set or read when fields expire.
final class FieldExpiry {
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
            if (time < 0) throw new CallError("ERR invalid expire time, must be >= 0");
            long base = isDuration ? call.nowMillis() : 0;
            if (time > (DATE_MILLIS_MAX - base) / unitMillis) {
                throw new CallError(
                        "ERR invalid expire time in '" + call.command().redisName() + "' command");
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

    private FieldExpiry() {}

    static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.HEXPIRE, call -> expire(call, TimeForm.EX));
        handlers.put(RedisCommand.HPEXPIRE, call -> expire(call, TimeForm.PX));
        handlers.put(RedisCommand.HEXPIREAT, call -> expire(call, TimeForm.EXAT));
        handlers.put(RedisCommand.HPEXPIREAT, call -> expire(call, TimeForm.PXAT));
        handlers.put(RedisCommand.HTTL, call -> readTimes(call, TimeForm.EX));
        handlers.put(RedisCommand.HPTTL, call -> readTimes(call, TimeForm.PX));
        handlers.put(RedisCommand.HEXPIRETIME, call -> readTimes(call, TimeForm.EXAT));
        handlers.put(RedisCommand.HPEXPIRETIME, call -> readTimes(call, TimeForm.PXAT));
        handlers.put(RedisCommand.HPERSIST, FieldExpiry::persist);
        handlers.put(RedisCommand.HGETDEL, FieldExpiry::getAndDelete);
        handlers.put(RedisCommand.HGETEX, FieldExpiry::getAndExpire);
        handlers.put(RedisCommand.HSETEX, FieldExpiry::setAndExpire);
    }

    private static void expire(Invocation call, TimeForm form) {
        var hash = StoredHash.of(call, call.key(1));
        long date = form.parse(call, 2);
        var options = new FieldOptions(call).ofExpire();
        var condition = options.condition;
        call.reply().array(options.end - options.first);
        boolean isChanged = false;
        for (int i = options.first; i < options.end; i++) {
            var field = hash.get(call.argument(i));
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
            var field = hash.get(call.argument(i));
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
            var field = hash.get(call.argument(i));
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
            var field = hash.remove(call.argument(i));
            call.reply().string(field == null ? null : field.value());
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
            var field = hash.get(call.argument(i));
            call.reply().string(field == null ? null : field.value());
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
        var mustExist = options.mustExist;
        for (int i = options.first; mustExist != null && i < options.end; i += 2) {
            if (mustExist == (hash.get(call.argument(i)) == null)) {
                call.reply().flag(false);
                return;
            }
        }
        for (int i = options.first; i < options.end; i += 2) {
            var kept = options.keepsDates ? hash.get(call.argument(i)) : null;
            setDate(hash, HashField.of(call.argument(i), call.argument(i + 1)),
                    kept == null ? options.dateMillis : kept.expiresMillis());
        }
        boolean hasDate = options.dateMillis != HashField.NEVER;
        if (hasDate) hash.announce("hset");
        hash.finish(hasDate ? eventOf(hash, options.dateMillis) : "hset");
        call.reply().flag(true);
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
            throw new CallError(
                    "ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        long count = call.integer(3, 1, Long.MAX_VALUE,
                "ERR Number of fields must be a positive integer");
        if (count != call.count() - 4)
            throw new CallError("ERR The `numfields` parameter must match the number of arguments");
        call.reply().array(count);
        return 4;
    }
}
