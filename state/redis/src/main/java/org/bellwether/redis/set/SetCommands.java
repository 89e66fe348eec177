package org.bellwether.redis.set;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.SET;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.redis.collection.ElementScan;
import org.bellwether.redis.collection.HashOrder;
import org.bellwether.redis.collection.RandomChoice;
import org.bellwether.redis.command.CallReply;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The commands on sets. [SetAlgebraCommands] has those that combine several sets.
public final class SetCommands {
    /// `SPOP` draws at most this many positions. For more members it takes several in a row at each, which costs far less.
    private static final int POP_DRAWS_MAX = 1000;
    /// Redis builds a new set if `SPOP` takes at least this many times as many members as it leaves.
    private static final int POP_REBUILD_RATIO = 5;

    private SetCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                SET.command("sadd", -3, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .inQueues(QueueRole.ADDITION)
                        .linearIn("members given")
                        .handledBy(call -> change(call, StoredSet::add, "sadd"))
                        .since("1.0.0", "Adds members."),
                SET.command("srem", -3, WRITE, FAST).key(RW, DELETE)
                        .linearIn("members given")
                        .handledBy(call -> change(call, StoredSet::remove, "srem"))
                        .since("1.0.0", "Removes members."),
                SET.command("smove", 4, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .key(2, RW, INSERT)
                        .handledBy(SetCommands::move)
                        .since("1.0.0", "Moves a member to another set."),
                SET.command("spop", -2, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .tips("nondeterministic_output").linearIn("members returned")
                        .handledBy(SetCommands::pop)
                        .since("1.0.0", "Removes random members, and returns them."),
                SET.command("scard", 2, READONLY, FAST).key(RO)
                        .handledBy(call -> call.reply().integer(set(call).size()))
                        .since("1.0.0", "Counts the members."),
                SET.command("sismember", 3, READONLY, FAST).key(RO)
                        .handledBy(call -> call.reply().flag(set(call).contains(call.raw(2))))
                        .since("1.0.0", "Tells whether the set has a member."),
                SET.command("smismember", -3, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("members given")
                        .handledBy(SetCommands::containsEach)
                        .since("6.2.0", "Tells for several members whether the set has them."),
                SET.command("smembers", 2, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("members")
                        .handledBy(call -> writeMembers(call.reply(), set(call)))
                        .since("1.0.0", "Returns all members."),
                SET.command("srandmember", -2, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("members returned")
                        .handledBy(SetCommands::random)
                        .since("1.0.0", "Returns random members."),
                SET.command("sscan", -3, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output")
                        .cost("O(1) for every call, O(N) for all of N members.")
                        .handledBy(SetCommands::scan)
                        .since("2.8.0", "Returns the members in pages."));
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
            if (change.test(set, call.raw(i))) changed++;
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
        var member = call.raw(3);
        boolean isMember = source.contains(member);
        if (isMember && !call.key(1).equals(call.key(2))) {
            source.remove(member);
            source.announce("srem");
            if (target.add(member)) target.announce("sadd");
        }
        call.reply().flag(isMember);
    }

    private static void pop(Invocation call) {
        if (call.count() > 3) throw CommandError.syntax();
        if (call.count() == 3) {
            popMany(call, call.integer(2, 0, Long.MAX_VALUE,
                    "ERR value is out of range, must be positive"));
            return;
        }
        var set = set(call);
        if (set.size() == 0) {
            call.reply().nullBulkString();
            return;
        }
        set.take(call.random(set.size()), 1, call.reply()::bulkString);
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
            call.keys().announce(call.key(1), StagedDatabase.GENERIC_EVENT, "del");
        } else {
            call.reply().set(count);
            long perDraw = Math.ceilDiv(count, POP_DRAWS_MAX);
            for (long left = count; left > 0; left -= perDraw) {
                long taken = Math.min(left, perDraw);
                set.take(call.random(set.size() - taken + 1), taken, call.reply()::bulkString);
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
            call.reply().flag(set.contains(call.raw(i)));
    }

    private static void writeMembers(CallReply reply, StoredSet set) {
        reply.set(set.size());
        set.forEach(reply::bulkString);
    }

    private static void random(Invocation call) {
        if (call.count() > 3) throw CommandError.syntax();
        var reply = call.reply();
        boolean hasCount = call.count() == 3;
        var choice = hasCount
                ? new RandomChoice(RandomChoice.parseCount(call), false)
                : RandomChoice.ONE;
        var set = set(call);
        if (hasCount) {
            choice.beginReply(reply, set.size());
        } else if (set.size() == 0) {
            reply.nullBulkString();
        }
        if (choice.takesAll(set.size())) {
            set.forEach(reply::bulkString);
        } else {
            choice.forEachPosition(call, set.size(),
                    position -> reply.bulkString(HashOrder.name(set.at(position).key())));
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
        members.forEach(call.reply()::bulkString);
    }
}
