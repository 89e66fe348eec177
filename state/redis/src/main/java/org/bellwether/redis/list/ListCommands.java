package org.bellwether.redis.list;

import static org.bellwether.redis.command.CommandFlag.BLOCKING;
import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.LIST;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;
import static org.bellwether.redis.list.ListEnd.LEFT;
import static org.bellwether.redis.list.ListEnd.RIGHT;

import java.util.List;
import org.bellwether.api.Expiry;
import org.bellwether.api.WaitForm;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.Tree;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The commands on lists.
public final class ListCommands {
    private static final String RANGE = "O(log(N)+M) for M of N elements.";

    private ListCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                LIST.command("blmove", 6, WRITE, DENYOOM, BLOCKING)
                        .inQueues(QueueRole.LIST_MOVE)
                        .key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .waits(WaitForm.MOVE, ValueType.LIST)
                        .handledBy(call -> ListPops.blockingMove(call, ListEnd.parse(call, 3),
                                ListEnd.parse(call, 4)))
                        .since("6.2.0", "Like LMOVE, but waits for an element."),
                LIST.command("blmpop", -5, WRITE, BLOCKING)
                        .inQueues(QueueRole.LIST_POP)
                        .countedKeys(2, RW, ACCESS, DELETE)
                        .linearIn("keys given and elements returned")
                        .waits(WaitForm.MULTI_POP, ValueType.LIST)
                        .handledBy(call -> ListPops.popMany(call, true))
                        .since("7.0.0", "Like LMPOP, but waits for an element."),
                LIST.command("blpop", -3, WRITE, BLOCKING)
                        .inQueues(QueueRole.LIST_POP)
                        .keyRange(1, -2, RW, ACCESS, DELETE).linearIn("keys given")
                        .waits(WaitForm.POP, ValueType.LIST)
                        .handledBy(call -> ListPops.blockingPop(call, LEFT))
                        .since("2.0.0",
                                "Waits for an element in one of the lists, and pops it from the head."),
                LIST.command("brpop", -3, WRITE, BLOCKING)
                        .inQueues(QueueRole.LIST_POP)
                        .keyRange(1, -2, RW, ACCESS, DELETE).linearIn("keys given")
                        .waits(WaitForm.POP, ValueType.LIST)
                        .handledBy(call -> ListPops.blockingPop(call, RIGHT))
                        .since("2.0.0",
                                "Waits for an element in one of the lists, and pops it from the tail."),
                LIST.command("brpoplpush", 4, WRITE, DENYOOM, BLOCKING)
                        .inQueues(QueueRole.LIST_MOVE)
                        .key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .deprecated("6.2.0", "`BLMOVE` with the `RIGHT` and `LEFT` arguments")
                        .waits(WaitForm.MOVE, ValueType.LIST)
                        .handledBy(call -> ListPops.blockingMove(call, RIGHT, LEFT))
                        .since("2.2.0", "Like RPOPLPUSH, but waits for an element."),
                LIST.command("lindex", 3, READONLY).key(RO, ACCESS)
                        .inQueues(QueueRole.READ)
                        .logarithmicIn("elements")
                        .handledBy(ListCommands::lindex)
                        .since("1.0.0", "Returns the element at a position."),
                LIST.command("linsert", 5, WRITE, DENYOOM).key(RW, INSERT)
                        .inQueues(QueueRole.ADDITION)
                        .linearIn("elements before the pivot")
                        .handledBy(ListSearches::linsert)
                        .since("2.2.0", "Inserts an element next to another one."),
                LIST.command("llen", 2, READONLY, FAST).key(RO)
                        .handledBy(ListCommands::llen)
                        .since("1.0.0", "Counts the elements."),
                LIST.command("lmove", 5, WRITE, DENYOOM).key(RW, ACCESS, DELETE)
                        .inQueues(QueueRole.LIST_MOVE)
                        .key(2, RW, INSERT)
                        .handledBy(call -> ListPops.move(call, ListEnd.parse(call, 3),
                                ListEnd.parse(call, 4)))
                        .since("6.2.0",
                                "Moves an element from an end of one list to an end of another."),
                LIST.command("lmpop", -4, WRITE).countedKeys(1, RW, ACCESS, DELETE)
                        .inQueues(QueueRole.LIST_POP)
                        .linearIn("keys given and elements returned")
                        .handledBy(call -> ListPops.popMany(call, false))
                        .since("7.0.0", "Pops elements from the first of the lists that has any."),
                LIST.command("lpop", -2, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .inQueues(QueueRole.LIST_POP)
                        .linearIn("elements returned")
                        .handledBy(call -> ListPops.pop(call, LEFT))
                        .since("1.0.0", "Removes elements from the head, and returns them."),
                LIST.command("lpos", -3, READONLY).key(RO, ACCESS)
                        .linearIn("elements searched")
                        .handledBy(ListSearches::lpos)
                        .since("6.0.6", "Returns the positions of an element."),
                LIST.command("lpush", -3, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .inQueues(QueueRole.LIST_PUSH)
                        .linearIn("elements given")
                        .handledBy(call -> push(call, LEFT))
                        .since("1.0.0", "Adds elements at the head."),
                LIST.command("lpushx", -3, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .inQueues(QueueRole.LIST_PUSH)
                        .linearIn("elements given")
                        .handledBy(call -> pushIfPresent(call, LEFT))
                        .since("2.2.0", "Adds elements at the head if the list exists."),
                LIST.command("lrange", 4, READONLY).key(RO, ACCESS).cost(RANGE)
                        .inQueues(QueueRole.READ)
                        .handledBy(ListCommands::lrange)
                        .since("1.0.0", "Returns the elements between two positions."),
                LIST.command("lrem", 4, WRITE).key(RW, DELETE)
                        .inQueues(QueueRole.REMOVAL)
                        .linearIn("elements searched")
                        .handledBy(ListSearches::lrem)
                        .since("1.0.0", "Removes the elements that equal a value."),
                LIST.command("lset", 4, WRITE, DENYOOM).key(RW, UPDATE)
                        .logarithmicIn("elements")
                        .handledBy(ListCommands::lset)
                        .since("1.0.0", "Replaces the element at a position."),
                LIST.command("ltrim", 4, WRITE).key(RW, DELETE)
                        .inQueues(QueueRole.REMOVAL)
                        .linearIn("elements removed")
                        .handledBy(ListCommands::ltrim)
                        .since("1.0.0", "Keeps only the elements between two positions."),
                LIST.command("rpop", -2, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .inQueues(QueueRole.LIST_POP)
                        .linearIn("elements returned")
                        .handledBy(call -> ListPops.pop(call, RIGHT))
                        .since("1.0.0", "Removes elements from the tail, and returns them."),
                LIST.command("rpoplpush", 3, WRITE, DENYOOM).key(RW, ACCESS, DELETE)
                        .inQueues(QueueRole.LIST_MOVE)
                        .key(2, RW, INSERT)
                        .deprecated("6.2.0", "`LMOVE` with the `RIGHT` and `LEFT` arguments")
                        .handledBy(call -> ListPops.move(call, RIGHT, LEFT))
                        .since("1.2.0", "Moves the tail of one list to the head of another."),
                LIST.command("rpush", -3, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .inQueues(QueueRole.LIST_PUSH)
                        .linearIn("elements given")
                        .handledBy(call -> push(call, RIGHT))
                        .since("1.0.0", "Adds elements at the tail."),
                LIST.command("rpushx", -3, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .inQueues(QueueRole.LIST_PUSH)
                        .linearIn("elements given")
                        .handledBy(call -> pushIfPresent(call, RIGHT))
                        .since("2.2.0", "Adds elements at the tail if the list exists."));
    }

    /// Returns the list that an argument names; null if the key is absent.
    static @Nullable Tree find(Invocation call, int index) {
        var list = call.keys().find(call.key(index), ValueType.LIST);
        return list == null ? null : list.tree();
    }

    private static void push(Invocation call, ListEnd end) {
        var list = call.keys().findOrCreate(call.key(1), ValueType.LIST).tree();
        for (int i = 2; i < call.count(); i++)
            end.push(list, call.raw(i));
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
        call.reply().bulkString(cursor != null && cursor.isValid() ? cursor.value() : null);
    }

    private static void lset(Invocation call) {
        var list = find(call, 1);
        if (list == null) throw new CommandError("ERR no such key");
        long position = position(list, call.integer(2));
        if (position < 0 || position >= list.size())
            throw new CommandError("ERR index out of range");
        list.set(position, call.raw(3));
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
            call.reply().bulkString(cursor.value());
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
