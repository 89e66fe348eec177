package org.bellwether.redis.key;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.KEY;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RM;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.LazyList;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.bellwether.jobs.QueueRole;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormat;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// The commands on whole keys, whatever their values are.
public final class KeyCommands {
    private static final String PER_KEY = "O(N) where N is the number of keys given.";

    private static final ReplyFormat DELETED = (result, out) -> out.integer(switch (result) {
        case Result.Batch(var results) -> deletedCount(results);
        default -> deletedCount(List.of(result));
    });
    private static final ReplyFormat TYPE = (result, out) -> out
            .simpleString(switch (result) {
                case Result.Described collection -> collection.type();
                case Result.Found _ -> "string";
                default -> "none";
            });

    private static final CommandDefinition COPY = KEY.command("copy", -3, WRITE, DENYOOM)
            .key(1, RO, ACCESS).key(2, OW, UPDATE).cost("O(N) where N is the length of the value.")
            .plannedBy(KeyCommands::copy).handledBy(KeyCommands::copyAnywhere)
            .since("6.2.0", "Copies the value of a key to another key.");

    private KeyCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                COPY,
                KEY.command("del", -2, WRITE).keysEvery(1, RM, DELETE)
                        .inQueues(QueueRole.REMOVAL)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).plannedBy(KeyCommands::del).since("1.0.0", "Deletes keys."),
                KEY.command("exists", -2, READONLY, FAST).keysEvery(1, RO)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).plannedBy(KeyCommands::exists)
                        .since("1.0.0", "Counts the given keys that exist."),
                KEY.command("rename", 3, WRITE).key(1, RW, ACCESS, DELETE).key(2, OW, UPDATE)
                        .plannedBy(KeyCommands::rename)
                        .since("1.0.0", "Renames a key and overwrites the destination."),
                KEY.command("renamenx", 3, WRITE, FAST).key(1, RW, ACCESS, DELETE)
                        .key(2, OW, INSERT).plannedBy(KeyCommands::renamenx)
                        .since("1.0.0", "Renames a key if the destination does not exist."),
                KEY.command("touch", -2, READONLY, FAST).keysEvery(1, RO)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).plannedBy(KeyCommands::touch)
                        .since("3.2.1", "Marks keys as used, and counts those that exist."),
                KEY.command("type", 2, READONLY, FAST).key(RO)
                        .plannedBy(KeyCommands::type).since("1.0.0", "Returns the type of a key."),
                KEY.command("unlink", -2, WRITE, FAST).keysEvery(1, RM, DELETE)
                        .inQueues(QueueRole.REMOVAL)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).plannedBy(KeyCommands::del).since("4.0.0", "Deletes keys."));
    }

    private static int deletedCount(List<Result> results) {
        int deleted = 0;
        for (var each : results) {
            if (each instanceof Result.Deleted(var existed) && existed) deleted++;
        }
        return deleted;
    }

    private static CommandPlan del(PlanContext context, Arguments arguments) {
        if (arguments.count() == 2)
            return new CommandPlan(new Command.Delete(arguments.bytes(1)), DELETED);
        return new CommandPlan(new Command.Batch(LazyList.of(arguments.count() - 1,
                i -> new Command.Delete(arguments.bytes(i + 1)))), DELETED);
    }

    /// A key that is given twice counts twice.
    private static CommandPlan exists(PlanContext context, Arguments arguments) {
        return new CommandPlan(new Read.Count(arguments.allBytes()), ReplyFormats.NUMBER);
    }

    private static CommandPlan touch(PlanContext context, Arguments arguments) {
        context.touch(arguments.allBytes());
        return exists(context, arguments);
    }

    private static CommandPlan type(PlanContext context, Arguments arguments) {
        return new CommandPlan(context.describe(arguments.bytes(1)), TYPE);
    }

    // Renames and copies.

    private enum Renamed implements ReplyFormat {
        OVERWRITING {
            @Override
            public void applied(Result result, ReplyWriter out) {
                out.ok();
            }
        },
        IF_NEW {
            @Override
            public void applied(Result result, ReplyWriter out) {
                out.integer(result instanceof Result.Written(var created) && created ? 1 : 0);
            }
        };

        /// @param target the value of the destination; null if the source does not exist
        @Override
        public void conditionFailed(@Nullable Versioned target, ReplyWriter out) {
            if (target == null) {
                out.error("ERR no such key");
            } else {
                out.integer(0);
            }
        }
    }

    private static CommandPlan rename(PlanContext context, Arguments arguments) {
        return new CommandPlan(new Command.Rename(arguments.bytes(1), arguments.bytes(2), true),
                Renamed.OVERWRITING);
    }

    private static CommandPlan renamenx(PlanContext context, Arguments arguments) {
        return new CommandPlan(new Command.Rename(arguments.bytes(1), arguments.bytes(2), false),
                Renamed.IF_NEW);
    }

    private record CopyOptions(int database, boolean replaces) {
        static CopyOptions parse(Arguments arguments, int selected) {
            int database = selected;
            boolean replaces = false;
            for (int i = 3; i < arguments.count(); i++) {
                if (arguments.is(i, "replace")) {
                    replaces = true;
                } else if (arguments.is(i, "db") && i + 1 < arguments.count()) {
                    database = DatabaseNumbers.parse(arguments, ++i);
                } else {
                    throw CommandError.syntax();
                }
            }
            if (database == selected && arguments.bytes(1).equals(arguments.bytes(2)))
                throw new CommandError(DatabaseCommands.SAME_KEY);
            return new CopyOptions(database, replaces);
        }
    }

    /// Within one database, the copy is a typed command.
    private static CommandPlan copy(PlanContext context, Arguments arguments) {
        var options = CopyOptions.parse(arguments, context.database());
        if (options.database == context.database()) {
            return new CommandPlan(
                    new Command.Copy(arguments.bytes(1), arguments.bytes(2), options.replaces),
                    ReplyFormats.DONE);
        }
        if (context.isOnClusterPort())
            throw new CommandError(
                    "ERR Copying to another database is not allowed in cluster mode");
        return COPY.call().plan(context, arguments);
    }

    private static void copyAnywhere(Invocation call) {
        var options = CopyOptions.parse(call, call.keys().number());
        var target = call.database(options.database);
        boolean copies = call.keys().type(call.key(1)) != null
                && (options.replaces || target.type(call.key(2)) == null);
        if (copies) call.keys().copy(call.key(1), target, call.key(2));
        call.reply().flag(copies);
    }
}
