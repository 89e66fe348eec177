package org.bellwether.redis.key;

import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.KEY;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.KeyUse;
import org.bellwether.api.Read;
import org.bellwether.api.StoreCall;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.command.DefinitionBuilder;
import org.bellwether.redis.command.Family;
import org.bellwether.redis.command.HandledCommand;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormats;

/// The commands that involve a whole database, or two of them.
public final class DatabaseCommands {
    static final String SAME_KEY = "ERR source and destination objects are the same";

    private static final Family SERVER = new Family("server", AclCategory.KEYSPACE);
    private static final CommandDefinition FLUSHDB = flush("flushdb")
            .plannedBy(DatabaseCommands::planFlushdb)
            .handledBy(DatabaseCommands::flushdb)
            .keyUse((_, none) -> none.with(KeyUse.Reach.DELETES_ALL))
            .since("1.0.0", "Deletes the keys of the selected database.");
    private static final CommandDefinition MOVE = KEY.command("move", 3, WRITE, FAST)
            .key(RW, ACCESS, UPDATE)
            .plannedBy(DatabaseCommands::planMove)
            .handledBy(DatabaseCommands::move)
            .since("1.0.0", "Moves a key to another database.");
    /// It deletes nothing, and a second `SWAPDB` undoes it. So it needs no `--resp-flush`.
    private static final CommandDefinition SWAPDB = SERVER.command("swapdb", 3, WRITE, FAST)
            .in(AclCategory.DANGEROUS).keyUse((_, none) -> none.with(KeyUse.Reach.WRITES_ANY))
            .plannedBy(DatabaseCommands::planSwapdb)
            .handledBy(DatabaseCommands::swapdb)
            .since("4.0.0", "Exchanges the keys of two databases.");

    private DatabaseCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                SERVER.command("dbsize", 1, READONLY, FAST)
                        .tips("request_policy:all_shards", "response_policy:agg_sum")
                        .plannedBy((_, _) -> new CommandPlan(new Read.Size(), ReplyFormats.NUMBER))
                        .since("1.0.0", "Returns the number of keys in the selected database."),
                flush("flushall").plannedBy(DatabaseCommands::planFlushall)
                        .since("1.0.0", "Deletes the keys of all databases."),
                FLUSHDB, MOVE, SWAPDB);
    }

    private static DefinitionBuilder flush(String name) {
        return SERVER.command(name, -1, WRITE).in(AclCategory.DANGEROUS)
                .tips("request_policy:all_shards", "response_policy:all_succeeded")
                .cost("O(N) where N is the number of keys.");
    }

    /// The call has no options: version 4 of the rules knows none, and they change nothing.
    private static CommandPlan planFlushdb(PlanContext context, Arguments arguments) {
        requireFlushSyntax(arguments);
        context.requireFlushdbAllowed();
        return new CommandPlan(
                new Command.DefinedCall(new StoreCall(FLUSHDB.call(), List.of(), false)),
                ReplyFormats.OK);
    }

    private static CommandPlan planFlushall(PlanContext context, Arguments arguments) {
        requireFlushSyntax(arguments);
        context.requireFlushallAllowed();
        return new CommandPlan(new Command.Clear(), ReplyFormats.OK);
    }

    private static void requireFlushSyntax(Arguments arguments) {
        boolean isValid = arguments.count() == 1 || arguments.count() == 2
                && (arguments.is(1, "async") || arguments.is(1, "sync"));
        if (!isValid) throw CommandError.syntax();
    }

    private static void flushdb(Invocation call) {
        call.reply().ok();
        call.flush(call.keys().number());
    }

    private static CommandPlan planMove(PlanContext context, Arguments arguments) {
        return planOutsideCluster(MOVE.call(), context, arguments);
    }

    private static CommandPlan planSwapdb(PlanContext context, Arguments arguments) {
        return planOutsideCluster(SWAPDB.call(), context, arguments);
    }

    /// As in Redis Cluster, the cluster port has only database 0.
    private static CommandPlan planOutsideCluster(HandledCommand command, PlanContext context,
            Arguments arguments) {
        if (context.isOnClusterPort())
            throw new CommandError("ERR " + command.name() + " is not allowed in cluster mode");
        return command.plan(context, arguments);
    }

    private static void move(Invocation call) {
        var key = call.key(1);
        var target = call.database(DatabaseNumbers.parse(call, 2));
        if (target.number() == call.keys().number()) throw new CommandError(SAME_KEY);
        boolean moves = call.keys().type(key) != null && target.type(key) == null;
        if (moves) {
            StringValue.prepareMove(call, key);
            call.keys().move(key, target);
            call.keys().announce(key, StagedDatabase.GENERIC_EVENT, "move_from");
            target.announce(key, StagedDatabase.GENERIC_EVENT, "move_to");
        }
        call.reply().flag(moves);
    }

    private static void swapdb(Invocation call) {
        long one = call.integer(1, Integer.MIN_VALUE, Integer.MAX_VALUE,
                "ERR invalid first DB index");
        long other = call.integer(2, Integer.MIN_VALUE, Integer.MAX_VALUE,
                "ERR invalid second DB index");
        call.reply().ok();
        call.swap(DatabaseNumbers.require(one), DatabaseNumbers.require(other));
    }
}
