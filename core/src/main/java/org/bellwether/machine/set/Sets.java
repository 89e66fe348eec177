package org.bellwether.machine.set;

import java.util.ArrayList;
import java.util.Map;
import java.util.function.BiPredicate;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallDatabase;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.CallReply;
import org.bellwether.machine.call.ElementScan;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.HashOrder;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.call.RandomChoice;
import org.bellwether.machine.keyspace.ValueType;

/// The commands on sets. [SetAlgebra] has those that combine several sets.
public final class Sets {
    /// `SPOP` draws at most this many positions. For more members it takes several in a row at each, which costs far less.
    private static final int POP_DRAWS_MAX = 1000;
    /// Redis builds a new set if `SPOP` takes at least this many times as many members as it leaves.
    private static final int POP_REBUILD_RATIO = 5;

    private Sets() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.SADD, call -> change(call, StoredSet::add, "sadd"));
        handlers.put(RedisCommand.SREM, call -> change(call, StoredSet::remove, "srem"));
        handlers.put(RedisCommand.SMOVE, Sets::move);
        handlers.put(RedisCommand.SPOP, Sets::pop);
        handlers.put(RedisCommand.SCARD, call -> call.reply().integer(set(call).size()));
        handlers.put(RedisCommand.SISMEMBER,
                call -> call.reply().flag(set(call).contains(call.argument(2))));
        handlers.put(RedisCommand.SMISMEMBER, Sets::containsEach);
        handlers.put(RedisCommand.SMEMBERS, call -> writeMembers(call.reply(), set(call)));
        handlers.put(RedisCommand.SRANDMEMBER, Sets::random);
        handlers.put(RedisCommand.SSCAN, Sets::scan);
        SetAlgebra.register(handlers);
    }

    private static StoredSet set(Invocation call) {
        return StoredSet.of(call, call.key(1));
    }

    // Writes.

    private static void change(Invocation call, BiPredicate<StoredSet, byte[]> change,
            String event) {
        var set = set(call);
        int changed = 0;
        for (int i = 2; i < call.count(); i++) {
            if (change.test(set, call.argument(i))) changed++;
        }
        if (changed > 0) set.announce(event);
        call.reply().integer(changed);
    }

    private static void move(Invocation call) {
        var source = set(call);
        if (source.size() == 0) {
            call.reply().flag(false);
            return;
        }
        var target = StoredSet.of(call, call.key(2));
        var member = call.argument(3);
        boolean isMember = source.contains(member);
        if (isMember && !call.key(1).equals(call.key(2))) {
            source.remove(member);
            source.announce("srem");
            if (target.add(member)) target.announce("sadd");
        }
        call.reply().flag(isMember);
    }

    private static void pop(Invocation call) {
        if (call.count() > 3) throw CallError.syntax();
        if (call.count() == 3) {
            popMany(call, call.integer(2, 0, Long.MAX_VALUE,
                    "ERR value is out of range, must be positive"));
            return;
        }
        var set = set(call);
        if (set.size() == 0) {
            call.reply().nullString();
            return;
        }
        set.take(call.random(set.size()), 1, call.reply()::string);
        set.announce("spop");
    }

    private static void popMany(Invocation call, long count) {
        var set = set(call);
        if (count == 0 || set.size() == 0) {
            call.reply().set(0);
        } else if (count >= set.size()) {
            writeMembers(call.reply(), set);
            set.announce("spop");
            call.keys().delete(call.key(1));
            call.keys().announce(call.key(1), CallDatabase.GENERIC_EVENT, "del");
        } else {
            call.reply().set(count);
            long perDraw = Math.ceilDiv(count, POP_DRAWS_MAX);
            for (long left = count; left > 0; left -= perDraw) {
                long taken = Math.min(left, perDraw);
                set.take(call.random(set.size() - taken + 1), taken, call.reply()::string);
            }
            if (set.size() * POP_REBUILD_RATIO <= count) set.chooseEncoding();
            set.announce("spop");
        }
    }

    // Reads.

    private static void containsEach(Invocation call) {
        var set = set(call);
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++)
            call.reply().flag(set.contains(call.argument(i)));
    }

    private static void writeMembers(CallReply reply, StoredSet set) {
        reply.set(set.size());
        set.forEach(reply::string);
    }

    private static void random(Invocation call) {
        if (call.count() > 3) throw CallError.syntax();
        var reply = call.reply();
        boolean hasCount = call.count() == 3;
        var choice = hasCount
                ? new RandomChoice(RandomChoice.parseCount(call), false)
                : RandomChoice.ONE;
        var set = set(call);
        if (hasCount) {
            choice.beginReply(reply, set.size());
        } else if (set.size() == 0) {
            reply.nullString();
        }
        if (choice.takesAll(set.size())) {
            set.forEach(reply::string);
        } else {
            choice.forEachPosition(call, set.size(),
                    position -> reply.string(HashOrder.name(set.at(position).key())));
        }
    }

    private static void scan(Invocation call) {
        var scan = ElementScan.begin(call, ValueType.SET);
        if (scan == null) return;
        var members = new ArrayList<byte[]>();
        if (scan.collection().isLarge()) {
            for (var element : scan.page(StoredSet.MEMBERS))
                members.add(element.key());
        } else {
            set(call).forEach(member -> {
                if (scan.matches(member)) members.add(member);
            });
        }
        scan.beginReply(members.size());
        members.forEach(call.reply()::string);
    }
}
