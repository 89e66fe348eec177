package org.bellwether.machine;

import java.util.Map;
import org.bellwether.api.Limits;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallDatabase;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;

/// The commands that involve a whole database, or two of them.
final class DatabaseCalls {
    private static final String OUT_OF_RANGE = "ERR DB index is out of range";
    private static final String SAME_KEY = "ERR source and destination objects are the same";

    private DatabaseCalls() {}

    static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.COPY, DatabaseCalls::copy);
        handlers.put(RedisCommand.FLUSHDB, DatabaseCalls::flushdb);
        handlers.put(RedisCommand.MOVE, DatabaseCalls::move);
        handlers.put(RedisCommand.SWAPDB, DatabaseCalls::swapdb);
    }

    private static void copy(Invocation call) {
        var target = call.keys();
        boolean replaces = false;
        for (int i = 3; i < call.count(); i++) {
            if (call.is(i, "replace")) {
                replaces = true;
            } else if (call.is(i, "db") && i + 1 < call.count()) {
                target = call.database(database(call, ++i));
            } else {
                throw CallError.syntax();
            }
        }
        if (target.number() == call.keys().number() && call.key(1).equals(call.key(2)))
            throw new CallError(SAME_KEY);
        boolean copies = call.keys().type(call.key(1)) != null
                && (replaces || target.type(call.key(2)) == null);
        if (copies) {
            call.keys().copy(call.key(1), target, call.key(2));
            target.announce(call.key(2), CallDatabase.GENERIC_EVENT, "copy_to");
        }
        call.reply().flag(copies);
    }

    private static void move(Invocation call) {
        var key = call.key(1);
        var target = call.database(database(call, 2));
        if (target.number() == call.keys().number()) throw new CallError(SAME_KEY);
        boolean moves = call.keys().type(key) != null && target.type(key) == null;
        if (moves) {
            call.keys().move(key, target);
            call.keys().announce(key, CallDatabase.GENERIC_EVENT, "move_from");
            target.announce(key, CallDatabase.GENERIC_EVENT, "move_to");
        }
        call.reply().flag(moves);
    }

    private static void flushdb(Invocation call) {
        call.reply().ok();
        call.wholeDatabases().flush(call.keys().number());
    }

    private static void swapdb(Invocation call) {
        long one = call.integer(1, Integer.MIN_VALUE, Integer.MAX_VALUE,
                "ERR invalid first DB index");
        long other = call.integer(2, Integer.MIN_VALUE, Integer.MAX_VALUE,
                "ERR invalid second DB index");
        call.reply().ok();
        call.wholeDatabases().swap(database(one), database(other));
    }

    private static int database(Invocation call, int at) {
        long number = call.integer(at);
        if (number != (int) number) {
            throw new CallError("ERR value is out of range, value must between "
                    + Integer.MIN_VALUE + " and " + Integer.MAX_VALUE);
        }
        return database(number);
    }

    private static int database(long number) {
        if (number < 0 || number >= Limits.DATABASES) throw new CallError(OUT_OF_RANGE);
        return (int) number;
    }
}
