package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.WRITE;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RM;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;
import static org.bellwether.server.resp.connection.KeyFlag.VARIABLE_FLAGS;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandContext;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandPlan;
import org.bellwether.server.resp.connection.CommandRow.Group;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.ReplyFormats;
import org.jspecify.annotations.Nullable;

/// `SET`, its variants, and the conditional deletes.
final class StringSetCommands {
    private static final Group STRING = new Group("string", AclCategory.STRING);

    private StringSetCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                STRING.command("delex", -2, WRITE, FAST).key(RW, DELETE)
                        .writes(StringSetCommands::delex)
                        .since("8.4.0", "Deletes a key if its value meets a condition."),
                STRING.command("delifeq", 3, WRITE).key(RM, ACCESS, DELETE)
                        .writes(StringSetCommands::delifeq)
                        .since("9.0.0", "Deletes a key if it has a certain value (Valkey)."),
                STRING.command("getdel", 2, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .writes(StringSetCommands::getdel)
                        .since("6.2.0", "Returns the value of a key and deletes the key."),
                STRING.command("getset", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .deprecated("6.2.0", "`SET` with the `!GET` argument")
                        .writes(StringSetCommands::getset)
                        .since("1.0.0", "Sets a value and returns the old one."),
                STRING.command("mset", -3, WRITE, DENYOOM).keysEvery(2, OW, UPDATE)
                        .tips("request_policy:multi_shard", "response_policy:all_succeeded")
                        .cost("O(N) where N is the number of keys.")
                        .writes(StringSetCommands::mset)
                        .since("1.0.1", "Sets several keys atomically."),
                STRING.command("msetnx", -3, WRITE, DENYOOM).keysEvery(2, OW, INSERT)
                        .tips("request_policy:multi_shard", "response_policy:agg_min")
                        .cost("O(N) where N is the number of keys.")
                        .writes(StringSetCommands::msetnx)
                        .since("1.0.1", "Sets several keys atomically if none of them exists."),
                STRING.command("psetex", 4, WRITE, DENYOOM).key(OW, UPDATE)
                        .writes(StringSetCommands::psetex)
                        .since("2.6.0", "Sets a value that expires after some milliseconds."),
                STRING.command("set", -3, WRITE, DENYOOM)
                        .key(RW, ACCESS, UPDATE, VARIABLE_FLAGS)
                        .note("RW and ACCESS due to the optional `GET` argument")
                        .writes(StringSetCommands::set)
                        .since("1.0.0", "Sets a value, optionally with an expiry or a condition."),
                STRING.command("setex", 4, WRITE, DENYOOM).key(OW, UPDATE)
                        .writes(StringSetCommands::setex)
                        .since("2.0.0", "Sets a value that expires after some seconds."),
                STRING.command("setnx", 3, WRITE, DENYOOM, FAST).key(OW, INSERT)
                        .writes(StringSetCommands::setnx)
                        .since("1.0.0", "Sets a value if the key does not exist."));
    }

    /// The options of `SET`, in any order.
    private static final class Options {
        private final Arguments arguments;
        private final ExpiryChoice expiry;
        private @Nullable Condition condition;
        private boolean returnsOld;

        private Options(Arguments arguments) {
            this.arguments = arguments;
            this.expiry = new ExpiryChoice(arguments, "keepttl", Expiry.KEEP);
            int i = 3;
            while (i < arguments.count())
                i = parse(i);
        }

        /// @return the index of the next option
        private int parse(int i) {
            if (arguments.is(i, "nx")) return condition(Condition.ABSENT, i);
            if (arguments.is(i, "xx")) return condition(Condition.EXISTS, i);
            boolean hasNext = i + 1 < arguments.count();
            if (hasNext && arguments.is(i, "ifeq"))
                return condition(new Condition.ValueIs(arguments.bytes(i + 1)), i + 1);
            if (hasNext && arguments.is(i, "ifne"))
                return condition(new Condition.ValueIsNot(arguments.bytes(i + 1)), i + 1);
            if (arguments.is(i, "get")) {
                returnsOld = true;
                return i + 1;
            }
            return expiry.parse(i);
        }

        private int condition(Condition wanted, int last) {
            if (condition != null && !condition.equals(wanted)) throw CommandError.syntax();
            condition = wanted;
            return last + 1;
        }
    }

    private static CommandPlan set(CommandContext context, Arguments arguments) {
        var options = new Options(arguments);
        var expiry = options.expiry.expiry("set");
        var put = new Command.Put(arguments.bytes(1), arguments.bytes(2),
                options.condition == null ? Condition.ALWAYS : options.condition,
                expiry == null ? Expiry.NEVER : expiry, options.returnsOld);
        return new CommandPlan(put, options.returnsOld ? ReplyFormats.VALUE : ReplyFormats.OK);
    }

    private static CommandPlan setnx(CommandContext context, Arguments arguments) {
        return new CommandPlan(
                new Command.Put(arguments.bytes(1), arguments.bytes(2), Condition.ABSENT),
                ReplyFormats.DONE);
    }

    private static CommandPlan setex(CommandContext context, Arguments arguments) {
        return setExpiring(arguments, ExpiryOption.SECONDS, "setex");
    }

    private static CommandPlan psetex(CommandContext context, Arguments arguments) {
        return setExpiring(arguments, ExpiryOption.MILLIS, "psetex");
    }

    private static CommandPlan setExpiring(Arguments arguments, ExpiryOption unit,
            String command) {
        var expiry = unit.ofNewValue(arguments.get(2), command);
        return new CommandPlan(
                new Command.Put(arguments.bytes(1), arguments.bytes(3), Condition.ALWAYS,
                        expiry, false),
                ReplyFormats.OK);
    }

    private static CommandPlan getset(CommandContext context, Arguments arguments) {
        return new CommandPlan(
                new Command.Put(arguments.bytes(1), arguments.bytes(2), Condition.ALWAYS,
                        Expiry.NEVER, true),
                ReplyFormats.VALUE);
    }

    private static CommandPlan mset(CommandContext context, Arguments arguments) {
        return new CommandPlan(puts(arguments, Condition.ALWAYS, "mset"), ReplyFormats.OK);
    }

    private static CommandPlan msetnx(CommandContext context, Arguments arguments) {
        return new CommandPlan(puts(arguments, Condition.ABSENT, "msetnx"), ReplyFormats.DONE);
    }

    private static Command.Batch puts(Arguments arguments, Condition condition, String command) {
        if (arguments.count() % 2 == 0) throw CommandError.wrongNumber(command);
        var puts = new ArrayList<Command.Single>(arguments.count() / 2);
        for (int i = 1; i < arguments.count(); i += 2)
            puts.add(new Command.Put(arguments.bytes(i), arguments.bytes(i + 1), condition));
        return new Command.Batch(puts);
    }

    // Deletes.

    private static CommandPlan getdel(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Command.Delete(arguments.bytes(1), Condition.ALWAYS, true),
                ReplyFormats.VALUE);
    }

    private static CommandPlan delifeq(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Command.Delete(arguments.bytes(1),
                new Condition.ValueIs(arguments.bytes(2))), ReplyFormats.DONE);
    }

    private static CommandPlan delex(CommandContext context, Arguments arguments) {
        var condition = Condition.ALWAYS;
        if (arguments.count() > 2) {
            if (arguments.count() != 4) throw CommandError.wrongNumber("delex");
            condition = comparison(arguments, arguments.bytes(3));
        }
        return new CommandPlan(new Command.Delete(arguments.bytes(1), condition),
                ReplyFormats.DONE);
    }

    private static Condition comparison(Arguments arguments, Bytes value) {
        if (arguments.is(2, "ifeq")) return new Condition.ValueIs(value);
        if (arguments.is(2, "ifne")) return new Condition.ValueIsNot(value);
        throw new CommandError("ERR Invalid condition. Use IFEQ or IFNE");
    }
}
