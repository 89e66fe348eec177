package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.BLOCKING;
import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.NOSCRIPT;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on lists. The state machine performs them.
final class ListCommands {
    private static final Group GROUP = new Group("list", AclCategory.LIST);
    private static final String RANGE = "O(log(N)+M) for M of N elements.";

    private ListCommands() {}

    static List<CommandInfo> rows() {
        return Stream.of(elementRows(), blockingRows())
                .flatMap(List::stream).toList();
    }

    private static List<CommandInfo> elementRows() {
        return List.of(
                GROUP.call(RedisCommand.LINDEX).key(RO, ACCESS).logarithmicIn("elements")
                        .since("1.0.0", "Returns the element at a position."),
                GROUP.call(RedisCommand.LINSERT, DENYOOM).key(RW, INSERT)
                        .linearIn("elements before the pivot")
                        .since("2.2.0", "Inserts an element next to another one."),
                GROUP.call(RedisCommand.LLEN, FAST).key(RO).since("1.0.0", "Counts the elements."),
                GROUP.call(RedisCommand.LMOVE, DENYOOM).key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .since("6.2.0",
                                "Moves an element from an end of one list to an end of another."),
                GROUP.call(RedisCommand.LMPOP).countedKeys(1, RW, ACCESS, DELETE)
                        .linearIn("keys given and elements returned")
                        .since("7.0.0", "Pops elements from the first of the lists that has any."),
                GROUP.call(RedisCommand.LPOP, FAST).key(RW, ACCESS, DELETE)
                        .linearIn("elements returned")
                        .since("1.0.0", "Removes elements from the head, and returns them."),
                GROUP.call(RedisCommand.LPOS).key(RO, ACCESS).linearIn("elements searched")
                        .since("6.0.6", "Returns the positions of an element."),
                GROUP.call(RedisCommand.LPUSH, DENYOOM, FAST).key(RW, INSERT)
                        .linearIn("elements given").since("1.0.0", "Adds elements at the head."),
                GROUP.call(RedisCommand.LPUSHX, DENYOOM, FAST).key(RW, INSERT)
                        .linearIn("elements given")
                        .since("2.2.0", "Adds elements at the head if the list exists."),
                GROUP.call(RedisCommand.LRANGE).key(RO, ACCESS).cost(RANGE)
                        .since("1.0.0", "Returns the elements between two positions."),
                GROUP.call(RedisCommand.LREM).key(RW, DELETE).linearIn("elements searched")
                        .since("1.0.0", "Removes the elements that equal a value."),
                GROUP.call(RedisCommand.LSET, DENYOOM).key(RW, UPDATE).logarithmicIn("elements")
                        .since("1.0.0", "Replaces the element at a position."),
                GROUP.call(RedisCommand.LTRIM).key(RW, DELETE).linearIn("elements removed")
                        .since("1.0.0", "Keeps only the elements between two positions."),
                GROUP.call(RedisCommand.RPOP, FAST).key(RW, ACCESS, DELETE)
                        .linearIn("elements returned")
                        .since("1.0.0", "Removes elements from the tail, and returns them."),
                GROUP.call(RedisCommand.RPOPLPUSH, DENYOOM).key(RW, ACCESS, DELETE)
                        .key(2, RW, INSERT)
                        .deprecated("6.2.0", "`LMOVE` with the `RIGHT` and `LEFT` arguments")
                        .since("1.2.0", "Moves the tail of one list to the head of another."),
                GROUP.call(RedisCommand.RPUSH, DENYOOM, FAST).key(RW, INSERT)
                        .linearIn("elements given").since("1.0.0", "Adds elements at the tail."),
                GROUP.call(RedisCommand.RPUSHX, DENYOOM, FAST).key(RW, INSERT)
                        .linearIn("elements given")
                        .since("2.2.0", "Adds elements at the tail if the list exists."));
    }

    private static List<CommandInfo> blockingRows() {
        return List.of(
                GROUP.call(RedisCommand.BLMOVE, DENYOOM, NOSCRIPT, BLOCKING)
                        .key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .since("6.2.0", "Like LMOVE, but waits for an element."),
                GROUP.call(RedisCommand.BLMPOP, BLOCKING).countedKeys(2, RW, ACCESS, DELETE)
                        .linearIn("keys given and elements returned")
                        .since("7.0.0", "Like LMPOP, but waits for an element."),
                GROUP.call(RedisCommand.BLPOP, NOSCRIPT, BLOCKING)
                        .keyRange(1, -2, RW, ACCESS, DELETE).linearIn("keys given")
                        .since("2.0.0",
                                "Waits for an element in one of the lists, and pops it from the head."),
                GROUP.call(RedisCommand.BRPOP, NOSCRIPT, BLOCKING)
                        .keyRange(1, -2, RW, ACCESS, DELETE).linearIn("keys given")
                        .since("2.0.0",
                                "Waits for an element in one of the lists, and pops it from the tail."),
                GROUP.call(RedisCommand.BRPOPLPUSH, DENYOOM, NOSCRIPT, BLOCKING)
                        .key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .deprecated("6.2.0", "`BLMOVE` with the `RIGHT` and `LEFT` arguments")
                        .since("2.2.0", "Like RPOPLPUSH, but waits for an element."));
    }
}
