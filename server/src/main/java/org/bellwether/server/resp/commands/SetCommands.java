package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on sets. The state machine performs them.
final class SetCommands {
    private static final Group GROUP = new Group("set", AclCategory.SET);
    private static final String INTERSECTION = "O(N*M) for M sets, the smallest with N members.";

    private SetCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.SADD, DENYOOM, FAST).key(RW, INSERT)
                        .linearIn("members given").since("1.0.0", "Adds members."),
                GROUP.call(RedisCommand.SCARD, FAST).key(RO).since("1.0.0", "Counts the members."),
                GROUP.call(RedisCommand.SDIFF).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("members of all sets")
                        .since("1.0.0", "Returns the members that only the first set has."),
                GROUP.call(RedisCommand.SDIFFSTORE, DENYOOM).key(OW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).linearIn("members of all sets")
                        .since("1.0.0", "Stores the result of SDIFF."),
                GROUP.call(RedisCommand.SINTER).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").cost(INTERSECTION)
                        .since("1.0.0", "Returns the members that all sets have."),
                GROUP.call(RedisCommand.SINTERCARD).countedKeys(1, RO, ACCESS).cost(INTERSECTION)
                        .since("7.0.0", "Counts the members that all sets have."),
                GROUP.call(RedisCommand.SINTERSTORE, DENYOOM).key(RW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).cost(INTERSECTION)
                        .since("1.0.0", "Stores the result of SINTER."),
                GROUP.call(RedisCommand.SISMEMBER, FAST).key(RO)
                        .since("1.0.0", "Tells whether the set has a member."),
                GROUP.call(RedisCommand.SMEMBERS).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("members")
                        .since("1.0.0", "Returns all members."),
                GROUP.call(RedisCommand.SMISMEMBER, FAST).key(RO, ACCESS)
                        .linearIn("members given")
                        .since("6.2.0", "Tells for several members whether the set has them."),
                GROUP.call(RedisCommand.SMOVE, FAST).key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .since("1.0.0", "Moves a member to another set."),
                GROUP.call(RedisCommand.SPOP, FAST).key(RW, ACCESS, DELETE)
                        .tips("nondeterministic_output").linearIn("members returned")
                        .since("1.0.0", "Removes random members, and returns them."),
                GROUP.call(RedisCommand.SRANDMEMBER).key(RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("members returned")
                        .since("1.0.0", "Returns random members."),
                GROUP.call(RedisCommand.SREM, FAST).key(RW, DELETE).linearIn("members given")
                        .since("1.0.0", "Removes members."),
                GROUP.call(RedisCommand.SSCAN).key(RO, ACCESS).tips("nondeterministic_output")
                        .cost("O(1) for every call, O(N) for all of N members.")
                        .since("2.8.0", "Returns the members in pages."),
                GROUP.call(RedisCommand.SUNION).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("members of all sets")
                        .since("1.0.0", "Returns the members that any of the sets has."),
                GROUP.call(RedisCommand.SUNIONSTORE, DENYOOM).key(OW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).linearIn("members of all sets")
                        .since("1.0.0", "Stores the result of SUNION."));
    }
}
