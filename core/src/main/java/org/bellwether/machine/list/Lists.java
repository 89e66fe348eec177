package org.bellwether.machine.list;

import static org.bellwether.machine.list.ListEnd.LEFT;
import static org.bellwether.machine.list.ListEnd.RIGHT;

import java.util.Map;
import org.bellwether.api.Expiry;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.tree.Tree;
import org.jspecify.annotations.Nullable;

/// The commands on lists.
public final class Lists {
    private Lists() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.BLMOVE, call -> ListPops.blockingMove(call,
                ListEnd.parse(call, 3), ListEnd.parse(call, 4)));
        handlers.put(RedisCommand.BLMPOP, call -> ListPops.popMany(call, true));
        handlers.put(RedisCommand.BLPOP, call -> ListPops.blockingPop(call, LEFT));
        handlers.put(RedisCommand.BRPOP, call -> ListPops.blockingPop(call, RIGHT));
        handlers.put(RedisCommand.BRPOPLPUSH, call -> ListPops.blockingMove(call, RIGHT, LEFT));
        handlers.put(RedisCommand.LINDEX, Lists::lindex);
        handlers.put(RedisCommand.LINSERT, ListSearches::linsert);
        handlers.put(RedisCommand.LLEN, Lists::llen);
        handlers.put(RedisCommand.LMOVE,
                call -> ListPops.move(call, ListEnd.parse(call, 3), ListEnd.parse(call, 4)));
        handlers.put(RedisCommand.LMPOP, call -> ListPops.popMany(call, false));
        handlers.put(RedisCommand.LPOP, call -> ListPops.pop(call, LEFT));
        handlers.put(RedisCommand.LPOS, ListSearches::lpos);
        handlers.put(RedisCommand.LPUSH, call -> push(call, LEFT));
        handlers.put(RedisCommand.LPUSHX, call -> pushIfPresent(call, LEFT));
        handlers.put(RedisCommand.LRANGE, Lists::lrange);
        handlers.put(RedisCommand.LREM, ListSearches::lrem);
        handlers.put(RedisCommand.LSET, Lists::lset);
        handlers.put(RedisCommand.LTRIM, Lists::ltrim);
        handlers.put(RedisCommand.RPOP, call -> ListPops.pop(call, RIGHT));
        handlers.put(RedisCommand.RPOPLPUSH, call -> ListPops.move(call, RIGHT, LEFT));
        handlers.put(RedisCommand.RPUSH, call -> push(call, RIGHT));
        handlers.put(RedisCommand.RPUSHX, call -> pushIfPresent(call, RIGHT));
    }

    /// Returns the list that an argument names; null if the key is absent.
    static @Nullable Tree find(Invocation call, int index) {
        var list = call.keys().find(call.key(index), ValueType.LIST);
        return list == null ? null : list.tree();
    }

    private static void push(Invocation call, ListEnd end) {
        var list = call.keys().findOrCreate(call.key(1), ValueType.LIST).tree();
        for (int i = 2; i < call.count(); i++)
            end.push(list, call.argument(i));
        call.keys().announce(call.key(1), end.pushEvent);
        call.reply().integer(list.size());
    }

    private static void pushIfPresent(Invocation call, ListEnd end) {
        if (find(call, 1) == null) {
            call.reply().integer(0);
        } else {
            push(call, end);
        }
    }

    private static void llen(Invocation call) {
        var list = find(call, 1);
        call.reply().integer(list == null ? 0 : list.size());
    }

    private static void lindex(Invocation call) {
        var list = find(call, 1);
        var cursor = list == null ? null : list.at(position(list, call.integer(2)));
        call.reply().string(cursor != null && cursor.isValid() ? cursor.value() : null);
    }

    private static void lset(Invocation call) {
        var list = find(call, 1);
        if (list == null) throw new CallError("ERR no such key");
        long position = position(list, call.integer(2));
        if (position < 0 || position >= list.size()) throw new CallError("ERR index out of range");
        list.set(position, call.argument(3));
        call.keys().announce(call.key(1), "lset");
        call.reply().ok();
    }

    private static void lrange(Invocation call) {
        long first = call.integer(2);
        long last = call.integer(3);
        var list = find(call, 1);
        if (list == null) {
            call.reply().array(0);
            return;
        }
        var range = Range.of(list, first, last);
        call.reply().array(range.to - range.from);
        for (var cursor = list.at(range.from); cursor.position() < range.to; cursor.next())
            call.reply().string(cursor.value());
    }

    private static void ltrim(Invocation call) {
        long first = call.integer(2);
        long last = call.integer(3);
        var list = find(call, 1);
        if (list != null) {
            var range = Range.of(list, first, last);
            // In Redis the command counts as a change even if it removes nothing.
            call.keys().setExpiry(call.key(1), Expiry.KEEP);
            list.removeRange(range.to, list.size());
            list.removeRange(0, range.from);
            call.keys().announce(call.key(1), "ltrim");
        }
        call.reply().ok();
    }

    /// Converts an index, which counts from the right end if it is negative.
    private static long position(Tree list, long index) {
        return index < 0 ? list.size() + index : index;
    }

    /// Positions in a list; `to` is exclusive.
    private record Range(long from, long to) {
        static Range of(Tree list, long firstIndex, long lastIndex) {
            long from = Math.max(0, position(list, firstIndex));
            long last = Math.min(list.size() - 1, position(list, lastIndex));
            return from > last ? new Range(0, 0) : new Range(from, last + 1);
        }
    }
}
