package org.bellwether.machine.string;

import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;

/// The commands on strings.
public final class Strings {
    private Strings() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.GETRANGE, Strings::getrange);
        handlers.put(RedisCommand.LCS, CommonSubsequence::lcs);
    }

    /// Returns a handler that overwrites a part of the string of its first argument.
    ///
    /// @param event the name in keyspace notifications
    public static Handler overwrite(int offset, Bytes bytes, String event) {
        return call -> {
            StringValue.findOrCreate(call, call.key(1)).write(offset, bytes.array());
            call.keys().announce(call.key(1), event);
        };
    }

    private static void getrange(Invocation call) {
        long start = call.integer(2);
        long end = call.integer(3);
        var value = StringValue.find(call, call.key(1));
        long length = value == null ? 0 : value.length();
        long first = Math.max(0, start < 0 ? length + start : start);
        long last = Math.min(length - 1, Math.max(0, end < 0 ? length + end : end));
        boolean isReversed = start < 0 && end < 0 && start > end;
        if (value == null || isReversed || first > last) {
            call.reply().string("");
            return;
        }
        int count = (int) (last - first) + 1;
        call.reply().requireRoom(count);
        call.reply().string(value.read(first, count));
    }
}
