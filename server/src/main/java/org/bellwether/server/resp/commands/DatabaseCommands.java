package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.AclCategory.DANGEROUS;
import static org.bellwether.server.resp.connection.AclCategory.KEYSPACE;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.LOADING;
import static org.bellwether.server.resp.connection.CommandFlag.READONLY;
import static org.bellwether.server.resp.connection.CommandFlag.STALE;
import static org.bellwether.server.resp.connection.CommandFlag.WRITE;

import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CallPlanner;
import org.bellwether.server.resp.connection.CommandContext;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandPlan;
import org.bellwether.server.resp.connection.CommandRow;
import org.bellwether.server.resp.connection.CommandRow.Group;
import org.bellwether.server.resp.connection.KeyFlag;
import org.bellwether.server.resp.connection.Permission;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.ReplyFormats;
import org.bellwether.server.resp.protocol.RespWriter;
import org.bellwether.server.resp.protocol.WholeNumber;

/// The commands that choose a database, or act on whole databases. As in Redis Cluster, the cluster port has only database 0.
final class DatabaseCommands {

    private static final Group CONNECTION = new Group("connection", AclCategory.CONNECTION);
    private static final Group KEY = new Group("generic", KEYSPACE);
    private static final Group SERVER = new Group("server", KEYSPACE);
    private static final Command.Plain FLUSH_DATABASE = new Command.Call(
            RedisCall.of(RedisCommand.FLUSHDB));

    private DatabaseCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                SERVER.command("dbsize", 1, READONLY, FAST)
                        .tips("request_policy:all_shards", "response_policy:agg_sum")
                        .reads((_, _) -> new CommandPlan(new Read.Size(), ReplyFormats.NUMBER))
                        .since("1.0.0", "Returns the number of keys in the selected database."),
                flush("flushall", new Command.Clear())
                        .since("1.0.0", "Deletes the keys of all databases."),
                flush("flushdb", FLUSH_DATABASE)
                        .since("1.0.0", "Deletes the keys of the selected database."),
                outsideCluster(KEY, RedisCommand.MOVE)
                        .key(KeyFlag.RW, KeyFlag.ACCESS, KeyFlag.UPDATE)
                        .since("1.0.0", "Moves a key to another database."),
                CONNECTION.command("select", 2, LOADING, STALE, FAST).needs(Permission.LOGIN)
                        .simple(DatabaseCommands::select)
                        .since("1.0.0", "Selects the database for the following commands."),
                // It deletes nothing, and a second `SWAPDB` undoes it. So it needs no `--resp-flush`.
                outsideCluster(SERVER, RedisCommand.SWAPDB).in(DANGEROUS)
                        .since("4.0.0", "Exchanges the keys of two databases."));
    }

    private static CommandRow flush(String name, Command.Plain command) {
        return SERVER.command(name, -1, WRITE).in(DANGEROUS)
                .tips("request_policy:all_shards", "response_policy:all_succeeded")
                .cost("O(N) where N is the number of keys.").writes((context, arguments) -> {
                    boolean isValid = arguments.count() == 1 || arguments.count() == 2
                            && (arguments.is(1, "async") || arguments.is(1, "sync"));
                    if (!isValid) throw CommandError.syntax();
                    context.requireFlushAllowed();
                    return new CommandPlan(command, ReplyFormats.OK);
                });
    }

    private static CommandRow outsideCluster(Group group, RedisCommand command) {
        var planner = new CallPlanner(command);
        return group.call(command, FAST).writes((context, arguments) -> {
            if (context.isOnClusterPort())
                throw new CommandError("ERR " + command + " is not allowed in cluster mode");
            return planner.plan(context, arguments);
        });
    }

    private static void select(CommandContext context, Arguments arguments, RespWriter out) {
        context.select(selected(context, arguments));
        out.ok();
    }

    /// Returns the database that a `SELECT` names.
    ///
    /// @throws CommandError if the client cannot select it
    static int selected(CommandContext context, Arguments arguments) {
        int number = number(arguments.get(1));
        if (number != 0 && context.isOnClusterPort())
            throw new CommandError("ERR SELECT is not allowed in cluster mode");
        return requireDatabase(number);
    }

    /// @throws CommandError unless the text is a number of 32 bits
    static int number(byte[] text) {
        long number = WholeNumber.parse(text);
        if (number != (int) number) {
            throw new CommandError("ERR value is out of range, value must between "
                    + Integer.MIN_VALUE + " and " + Integer.MAX_VALUE);
        }
        return (int) number;
    }

    /// @throws CommandError unless a database has this number
    static int requireDatabase(int number) {
        if (number < 0 || number >= Limits.DATABASES)
            throw new CommandError("ERR DB index is out of range");
        return number;
    }
}
