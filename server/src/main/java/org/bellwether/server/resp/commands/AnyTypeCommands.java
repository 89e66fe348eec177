package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands that belong to no type of collection. The state machine performs them.
final class AnyTypeCommands {
    private static final Group GROUP = new Group("generic", AclCategory.KEYSPACE);
    private static final Group SORTING = new Group("generic", AclCategory.SET,
            AclCategory.SORTEDSET, AclCategory.LIST, AclCategory.DANGEROUS);
    private static final String SORTING_COST = "O(N*log(N)) where N is the number of elements.";

    private AnyTypeCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.DUMP).key(RO, ACCESS).tips("nondeterministic_output")
                        .linearIn("bytes")
                        .since("2.6.0", "Returns a value in the format that RESTORE takes."),
                GROUP.call(RedisCommand.RESTORE, DENYOOM).in(AclCategory.DANGEROUS).key(OW, UPDATE)
                        .linearIn("bytes").since("2.6.0", "Creates a key from the reply to DUMP."),
                SORTING.call(RedisCommand.SORT, DENYOOM).key(RO, ACCESS).patternKeys(RO, ACCESS)
                        .sortTarget(OW, UPDATE).cost(SORTING_COST)
                        .since("1.0.0",
                                "Sorts the elements of a list or a set, and can store them."),
                SORTING.call(RedisCommand.SORT_RO).key(RO, ACCESS).patternKeys(RO, ACCESS)
                        .cost(SORTING_COST)
                        .since("7.0.0", "Returns the elements of a list or a set, sorted."),
                new Group("string", AclCategory.STRING).call(RedisCommand.LCS)
                        .keyRange(1, 1, RO, ACCESS).cost("O(N*M) for strings of N and M bytes.")
                        .since("7.0.0", "Finds the longest common subsequence of two strings."));
    }
}
