package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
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

/// The commands on hashes. The state machine performs them.
final class HashCommands {
    private static final Group GROUP = new Group("hash", AclCategory.HASH);

    private HashCommands() {}

    static List<CommandInfo> rows() {
        return Stream.of(fieldRows(), expiryRows())
                .flatMap(List::stream).toList();
    }

    private static List<CommandInfo> fieldRows() {
        return List.of(
                GROUP.call(RedisCommand.HDEL, FAST).key(RW, DELETE).linearIn("fields given")
                        .since("2.0.0", "Deletes fields."),
                GROUP.call(RedisCommand.HEXISTS, FAST).key(RO)
                        .since("2.0.0", "Tells whether a field exists."),
                GROUP.call(RedisCommand.HGET, FAST).key(RO, ACCESS)
                        .since("2.0.0", "Returns the value of a field."),
                GROUP.call(RedisCommand.HGETALL).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("fields")
                        .since("2.0.0", "Returns all fields with their values."),
                GROUP.call(RedisCommand.HGETDEL, FAST).key(RW, ACCESS, DELETE)
                        .linearIn("fields given")
                        .since("8.0.0", "Returns the values of fields, and deletes the fields."),
                GROUP.call(RedisCommand.HINCRBY, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .since("2.0.0", "Adds an integer to the value of a field."),
                GROUP.call(RedisCommand.HINCRBYFLOAT, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .since("2.6.0", "Adds a decimal number to the value of a field."),
                GROUP.call(RedisCommand.HKEYS).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("fields")
                        .since("2.0.0", "Returns the names of all fields."),
                GROUP.call(RedisCommand.HLEN, FAST).key(RO).since("2.0.0", "Counts the fields."),
                GROUP.call(RedisCommand.HMGET, FAST).key(RO, ACCESS).linearIn("fields given")
                        .since("2.0.0", "Returns the values of several fields."),
                GROUP.call(RedisCommand.HMSET, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .deprecated("4.0.0", "`HSET` with multiple field-value pairs")
                        .since("2.0.0", "Sets several fields."),
                GROUP.call(RedisCommand.HRANDFIELD).key(RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("fields returned")
                        .since("6.2.0", "Returns random fields."),
                GROUP.call(RedisCommand.HSCAN).key(RO, ACCESS).tips("nondeterministic_output")
                        .cost("O(1) for every call, O(N) for all of N fields.")
                        .since("2.8.0", "Returns the fields in pages."),
                GROUP.call(RedisCommand.HSET, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .since("2.0.0", "Sets fields, and counts the new ones."),
                GROUP.call(RedisCommand.HSETNX, DENYOOM, FAST).key(RW, INSERT)
                        .since("2.0.0", "Sets a field unless it exists."),
                GROUP.call(RedisCommand.HSTRLEN, FAST).key(RO)
                        .since("3.2.0", "Returns the length of the value of a field."),
                GROUP.call(RedisCommand.HVALS).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("fields")
                        .since("2.0.0", "Returns the values of all fields."));
    }

    private static List<CommandInfo> expiryRows() {
        return List.of(
                GROUP.call(RedisCommand.HEXPIRE, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .since("7.4.0", "Lets fields expire after some seconds."),
                GROUP.call(RedisCommand.HEXPIREAT, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .since("7.4.0", "Lets fields expire at a Unix time in seconds."),
                GROUP.call(RedisCommand.HEXPIRETIME, FAST).key(RO, ACCESS)
                        .linearIn("fields given")
                        .since("7.4.0",
                                "Returns the Unix times in seconds at which fields expire."),
                GROUP.call(RedisCommand.HGETEX, FAST).key(RW, ACCESS, UPDATE)
                        .linearIn("fields given")
                        .since("8.0.0",
                                "Returns the values of fields, and can change their expiry."),
                GROUP.call(RedisCommand.HPERSIST, FAST).key(RW, UPDATE).linearIn("fields given")
                        .since("7.4.0", "Removes the expiry of fields."),
                GROUP.call(RedisCommand.HPEXPIRE, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .since("7.4.0", "Lets fields expire after some milliseconds."),
                GROUP.call(RedisCommand.HPEXPIREAT, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .since("7.4.0", "Lets fields expire at a Unix time in milliseconds."),
                GROUP.call(RedisCommand.HPEXPIRETIME, FAST).key(RO, ACCESS)
                        .linearIn("fields given")
                        .since("7.4.0",
                                "Returns the Unix times in milliseconds at which fields expire."),
                GROUP.call(RedisCommand.HPTTL, FAST).key(RO, ACCESS).linearIn("fields given")
                        .since("7.4.0", "Returns the milliseconds until fields expire."),
                GROUP.call(RedisCommand.HSETEX, DENYOOM, FAST).key(RW, UPDATE)
                        .linearIn("fields given")
                        .since("8.0.0", "Sets fields together with their expiry."),
                GROUP.call(RedisCommand.HTTL, FAST).key(RO, ACCESS).linearIn("fields given")
                        .since("7.4.0", "Returns the seconds until fields expire."));
    }
}
