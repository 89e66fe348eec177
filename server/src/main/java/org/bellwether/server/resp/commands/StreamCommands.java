package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.BLOCKING;
import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on streams. The state machine performs them.
final class StreamCommands {
    private static final Group GROUP = new Group("stream", AclCategory.STREAM);
    private static final Group CONTAINER = new Group("stream");
    private static final String RANGE = "O(log(N)+M) for M of N entries.";

    private StreamCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.XACK, FAST).key(RW, UPDATE).linearIn("IDs given")
                        .since("5.0.0", "Removes entries from the pending entries of a group."),
                GROUP.call(RedisCommand.XADD, DENYOOM, FAST).key(RW, UPDATE)
                        .tips("nondeterministic_output").linearIn("entries trimmed")
                        .since("5.0.0", "Appends an entry, and can trim the stream."),
                GROUP.call(RedisCommand.XAUTOCLAIM, FAST).key(RW, DELETE)
                        .tips("nondeterministic_output").linearIn("pending entries searched")
                        .since("6.2.0",
                                "Gives a consumer the pending entries that have been idle for long."),
                GROUP.call(RedisCommand.XCLAIM, FAST).key(RW, UPDATE)
                        .tips("nondeterministic_output").linearIn("IDs given")
                        .since("5.0.0", "Gives a consumer the pending entries with these IDs."),
                GROUP.call(RedisCommand.XDEL, FAST).key(RW, DELETE).linearIn("IDs given")
                        .since("5.0.0", "Deletes entries."),
                GROUP.call(RedisCommand.XLEN, FAST).key(RO).since("5.0.0", "Counts the entries."),
                GROUP.call(RedisCommand.XPENDING).key(RO, ACCESS).tips("nondeterministic_output")
                        .linearIn("pending entries searched")
                        .since("5.0.0",
                                "Returns the entries that a group has read and not acknowledged."),
                GROUP.call(RedisCommand.XRANGE).key(RO, ACCESS).cost(RANGE)
                        .since("5.0.0", "Returns the entries between two IDs."),
                GROUP.call(RedisCommand.XREAD, BLOCKING).streamKeys(1, RO, ACCESS).cost(RANGE)
                        .since("5.0.0", "Returns the entries after an ID, and can wait for them."),
                GROUP.call(RedisCommand.XREADGROUP, BLOCKING).streamKeys(4, RO, ACCESS)
                        .cost(RANGE).since("5.0.0", "Like XREAD, for a consumer of a group."),
                GROUP.call(RedisCommand.XREVRANGE).key(RO, ACCESS).cost(RANGE)
                        .since("5.0.0", "Returns the entries between two IDs, the newest first."),
                GROUP.call(RedisCommand.XSETID, DENYOOM, FAST).key(RW, UPDATE)
                        .since("5.0.0", "Sets the last ID of a stream."),
                GROUP.call(RedisCommand.XTRIM).key(RW, DELETE).tips("nondeterministic_output")
                        .linearIn("entries removed").since("5.0.0", "Removes the oldest entries."),
                CONTAINER.command("xgroup", -2).subcommands(groupRows())
                        .help("5.0.0", AclCategory.STREAM)
                        .since("5.0.0", "Commands that change consumer groups."),
                CONTAINER.command("xinfo", -2).subcommands(infoRows())
                        .help("5.0.0", AclCategory.STREAM)
                        .since("5.0.0", "Commands that describe streams."));
    }

    private static List<CommandInfo> groupRows() {
        return List.of(
                GROUP.call(RedisCommand.XGROUP_CREATE, DENYOOM).key(2, RW, INSERT)
                        .since("5.0.0", "Creates a consumer group."),
                GROUP.call(RedisCommand.XGROUP_CREATECONSUMER, DENYOOM).key(2, RW, INSERT)
                        .since("6.2.0", "Adds a consumer to a group."),
                GROUP.call(RedisCommand.XGROUP_DELCONSUMER).key(2, RW, DELETE)
                        .linearIn("pending entries of the consumer")
                        .since("5.0.0",
                                "Removes a consumer and its pending entries from a group."),
                GROUP.call(RedisCommand.XGROUP_DESTROY).key(2, RW, DELETE)
                        .linearIn("pending entries and consumers of the group")
                        .since("5.0.0", "Deletes a consumer group."),
                GROUP.call(RedisCommand.XGROUP_SETID).key(2, RW, UPDATE)
                        .since("5.0.0", "Sets the entry after which a group continues to read."));
    }

    private static List<CommandInfo> infoRows() {
        return List.of(
                GROUP.call(RedisCommand.XINFO_CONSUMERS).key(2, RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("consumers")
                        .since("5.0.0", "Describes the consumers of a group."),
                GROUP.call(RedisCommand.XINFO_GROUPS).key(2, RO, ACCESS).linearIn("groups")
                        .since("5.0.0", "Describes the consumer groups."),
                GROUP.call(RedisCommand.XINFO_STREAM).key(2, RO, ACCESS)
                        .linearIn("entries returned").since("5.0.0", "Describes a stream."));
    }
}
