package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.AclCategory.KEYSPACE;
import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.READONLY;
import static org.bellwether.server.resp.connection.CommandFlag.WRITE;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RM;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.bellwether.server.resp.connection.CallPlanner;
import org.bellwether.server.resp.connection.CommandContext;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandPlan;
import org.bellwether.server.resp.connection.CommandRow.Group;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.ReplyFormat;
import org.bellwether.server.resp.protocol.ReplyFormats;
import org.bellwether.server.resp.protocol.RespWriter;
import org.jspecify.annotations.Nullable;

/// The commands on whole keys, whatever their values are.
final class KeyCommands {
    private static final Group KEY = new Group("generic", KEYSPACE);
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

    private KeyCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                KEY.command("copy", -3, WRITE, DENYOOM).key(1, RO, ACCESS).key(2, OW, UPDATE)
                        .cost("O(N) where N is the length of the value.")
                        .writes(KeyCommands::copy)
                        .since("6.2.0", "Copies the value of a key to another key."),
                KEY.command("del", -2, WRITE).keysEvery(1, RM, DELETE)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).writes(KeyCommands::del).since("1.0.0", "Deletes keys."),
                KEY.command("exists", -2, READONLY, FAST).keysEvery(1, RO)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).reads(KeyCommands::exists)
                        .since("1.0.0", "Counts the given keys that exist."),
                KEY.command("rename", 3, WRITE).key(1, RW, ACCESS, DELETE).key(2, OW, UPDATE)
                        .writes(KeyCommands::rename)
                        .since("1.0.0", "Renames a key and overwrites the destination."),
                KEY.command("renamenx", 3, WRITE, FAST).key(1, RW, ACCESS, DELETE)
                        .key(2, OW, INSERT).writes(KeyCommands::renamenx)
                        .since("1.0.0", "Renames a key if the destination does not exist."),
                KEY.command("touch", -2, READONLY, FAST).keysEvery(1, RO)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).reads(KeyCommands::exists)
                        .since("3.2.1", "Counts the given keys that exist."),
                KEY.command("type", 2, READONLY, FAST).key(RO)
                        .reads(KeyCommands::type).since("1.0.0", "Returns the type of a key."),
                KEY.command("unlink", -2, WRITE, FAST).keysEvery(1, RM, DELETE)
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .cost(PER_KEY).writes(KeyCommands::del).since("4.0.0", "Deletes keys."));
    }

    private static int deletedCount(List<Result> results) {
        int deleted = 0;
        for (var each : results) {
            if (each instanceof Result.Deleted(var existed) && existed) deleted++;
        }
        return deleted;
    }

    private static CommandPlan del(CommandContext context, Arguments arguments) {
        if (arguments.count() == 2)
            return new CommandPlan(new Command.Delete(arguments.bytes(1)), DELETED);
        var deletes = new ArrayList<Command.Single>(arguments.count() - 1);
        for (int i = 1; i < arguments.count(); i++)
            deletes.add(new Command.Delete(arguments.bytes(i)));
        return new CommandPlan(new Command.Batch(deletes), DELETED);
    }

    /// A key that is given twice counts twice.
    private static CommandPlan exists(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Read.Count(arguments.allBytes()), ReplyFormats.NUMBER);
    }

    private static CommandPlan type(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Read.Describe(arguments.bytes(1)), TYPE);
    }

    // Renames and copies.

    private enum Renamed implements ReplyFormat {
        OVERWRITING {
            @Override
            public void applied(Result result, RespWriter out) {
                out.ok();
            }
        },
        IF_NEW {
            @Override
            public void applied(Result result, RespWriter out) {
                out.integer(result instanceof Result.Written(var created) && created ? 1 : 0);
            }
        };

        /// @param target the value of the destination; null if the source does not exist
        @Override
        public void conditionFailed(@Nullable Versioned target, RespWriter out) {
            if (target == null) {
                out.error("ERR no such key");
            } else {
                out.integer(0);
            }
        }
    }

    private static CommandPlan rename(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Command.Rename(arguments.bytes(1), arguments.bytes(2), true),
                Renamed.OVERWRITING);
    }

    private static CommandPlan renamenx(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Command.Rename(arguments.bytes(1), arguments.bytes(2), false),
                Renamed.IF_NEW);
    }

    private static CommandPlan copy(CommandContext context, Arguments arguments) {
        boolean replaces = false;
        int target = context.database();
        for (int i = 3; i < arguments.count(); i++) {
            if (arguments.is(i, "replace")) {
                replaces = true;
            } else if (arguments.is(i, "db") && i + 1 < arguments.count()) {
                target = DatabaseCommands
                        .requireDatabase(DatabaseCommands.number(arguments.get(++i)));
            } else {
                throw CommandError.syntax();
            }
        }
        if (target != context.database()) {
            if (context.isOnClusterPort()) {
                throw new CommandError(
                        "ERR Copying to another database is not allowed in cluster mode");
            }
            return new CallPlanner(RedisCommand.COPY).plan(context, arguments);
        }
        if (arguments.bytes(1).equals(arguments.bytes(2)))
            throw new CommandError("ERR source and destination objects are the same");
        return new CommandPlan(new Command.Copy(arguments.bytes(1), arguments.bytes(2), replaces),
                ReplyFormats.DONE);
    }
}
