package org.bellwether.machine.dump;

import java.util.Map;
import org.bellwether.api.Expiry;
import org.bellwether.api.Limits;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallDatabase;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.hash.StoredHash;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.rdb.RdbFormatException;

/// The commands on Redis's format for single values: `DUMP` and `RESTORE`.
public final class Dumps {
    private static final int FREQUENCY_MAX = 255;

    private Dumps() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.DUMP, Dumps::dump);
        handlers.put(RedisCommand.RESTORE, Dumps::restore);
    }

    private static void dump(Invocation call) {
        var key = call.key(1);
        var type = call.keys().type(key);
        // All fields of a hash may have expired before its timer has run.
        if (type == null || (type == ValueType.HASH && StoredHash.of(call, key).size() == 0)) {
            call.reply().nullString();
        } else {
            ValueDumper.reply(call, key, type);
        }
    }

    private record Options(boolean replaces, boolean isDate) {}

    /// `IDLETIME` and `FREQ` serve eviction, so they are checked and have no effect.
    private static Options parseOptions(Invocation call) {
        boolean replaces = false;
        boolean isDate = false;
        boolean hasIdleTime = false;
        boolean hasFrequency = false;
        for (int i = 4; i < call.count(); i++) {
            boolean hasValue = i + 1 < call.count();
            if (call.is(i, "replace")) {
                replaces = true;
            } else if (call.is(i, "absttl")) {
                isDate = true;
            } else if (call.is(i, "idletime") && hasValue && !hasFrequency) {
                hasIdleTime = true;
                if (call.integer(++i) < 0)
                    throw new CallError("ERR Invalid IDLETIME value, must be >= 0");
            } else if (call.is(i, "freq") && hasValue && !hasIdleTime) {
                hasFrequency = true;
                long frequency = call.integer(++i);
                if (frequency < 0 || frequency > FREQUENCY_MAX)
                    throw new CallError("ERR Invalid FREQ value, must be >= 0 and <= 255");
            } else {
                throw CallError.syntax();
            }
        }
        return new Options(replaces, isDate);
    }

    private static void restore(Invocation call) {
        var options = parseOptions(call);
        var keys = call.keys();
        var key = call.key(1);
        if (!options.replaces && keys.type(key) != null)
            throw new CallError("BUSYKEY Target key name already exists.");
        long millis = call.integer(2);
        if (millis < 0) throw new CallError("ERR Invalid TTL value, must be >= 0");
        var payload = new PayloadInput(call, call.argument(3));
        boolean existed = keys.delete(key);
        try {
            new ValueRestorer(call, key, payload).restore();
        } catch (RdbFormatException damaged) {
            throw new CallError("ERR Bad data format");
        }
        if (options.isDate && millis > 0 && millis <= call.nowMillis()) keys.delete(key);
        if (keys.type(key) != null) {
            if (millis > 0) keys.setExpiry(key, expiry(millis, options.isDate));
            keys.announce(key, CallDatabase.GENERIC_EVENT, "restore");
        } else if (existed) {
            keys.announce(key, CallDatabase.GENERIC_EVENT, "del");
        }
        call.reply().ok();
    }

    private static Expiry expiry(long millis, boolean isDate) {
        return isDate
                ? new Expiry.At(millis)
                : new Expiry.In(Math.min(millis, Limits.LIFETIME_MILLIS_MAX));
    }
}
