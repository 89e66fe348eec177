package org.bellwether.redis.string;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.STRING;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RM;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;
import static org.bellwether.redis.command.KeyFlag.VARIABLE_FLAGS;

import java.util.List;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.KeyUse;
import org.bellwether.api.LazyList;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.key.ExpiryChoice;
import org.bellwether.redis.key.ExpiryOption;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormat;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// `SET`, its variants, and the conditional deletes.
public final class StringSetCommands {

    // With a digest as their condition, these two are calls.
    private static final CommandDefinition DELEX = STRING.command("delex", -2, WRITE, FAST)
            .key(RW, DELETE)
            .keyUse((_, flagged) -> KeyUse.updating(flagged.written()))
            .plannedBy(StringSetCommands::delex)
            .handledBy(StringSetCommands::deleteByDigest)
            .since("8.4.0", "Deletes a key if its value meets a condition.");
    private static final CommandDefinition SET = STRING.command("set", -3, WRITE, DENYOOM)
            .key(RW, ACCESS, UPDATE, VARIABLE_FLAGS)
            .note("RW and ACCESS due to the optional `GET` argument")
            .plannedBy(StringSetCommands::set)
            .handledBy(StringSetCommands::setByDigest)
            .since("1.0.0", "Sets a value, optionally with an expiry or a condition.");

    private StringSetCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                DELEX,
                STRING.command("delifeq", 3, WRITE).key(RM, ACCESS, DELETE)
                        .plannedBy(StringSetCommands::delifeq)
                        .since("9.0.0", "Deletes a key if it has a certain value (Valkey)."),
                STRING.command("getdel", 2, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .plannedBy(StringSetCommands::getdel)
                        .since("6.2.0", "Returns the value of a key and deletes the key."),
                STRING.command("getset", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .deprecated("6.2.0", "`SET` with the `!GET` argument")
                        .plannedBy(StringSetCommands::getset)
                        .since("1.0.0", "Sets a value and returns the old one."),
                STRING.command("mset", -3, WRITE, DENYOOM).keysEvery(2, OW, UPDATE)
                        .tips("request_policy:multi_shard", "response_policy:all_succeeded")
                        .cost("O(N) where N is the number of keys.")
                        .plannedBy(StringSetCommands::mset)
                        .since("1.0.1", "Sets several keys atomically."),
                STRING.command("msetex", -4, WRITE, DENYOOM).countedPairs(1, OW, UPDATE)
                        .tips("request_policy:multi_shard", "response_policy:all_succeeded")
                        .cost("O(N) where N is the number of keys.")
                        .plannedBy(StringSetCommands::msetex)
                        .since("8.4.0", "Sets several keys atomically, with one expiry time."),
                STRING.command("msetnx", -3, WRITE, DENYOOM).keysEvery(2, OW, INSERT)
                        .cost("O(N) where N is the number of keys.")
                        .plannedBy(StringSetCommands::msetnx)
                        .since("1.0.1", "Sets several keys atomically if none of them exists."),
                STRING.command("psetex", 4, WRITE, DENYOOM).key(OW, UPDATE)
                        .plannedBy(StringSetCommands::psetex)
                        .deprecated("2.6.12", "`SET` with the `PX` argument")
                        .since("2.6.0", "Sets a value that expires after some milliseconds."),
                SET,
                STRING.command("setex", 4, WRITE, DENYOOM).key(OW, UPDATE)
                        .plannedBy(StringSetCommands::setex)
                        .deprecated("2.6.12", "`SET` with the `EX` argument")
                        .since("2.0.0", "Sets a value that expires after some seconds."),
                STRING.command("setnx", 3, WRITE, DENYOOM, FAST).key(OW, INSERT)
                        .plannedBy(StringSetCommands::setnx)
                        .deprecated("2.6.12", "`SET` with the `NX` argument")
                        .since("1.0.0", "Sets a value if the key does not exist."));
    }

    /// The options of `SET`, in any order.
    private static final class Options {
        private final Arguments arguments;
        private final ExpiryChoice expiry;
        private @Nullable Condition condition;
        private boolean returnsOld;
        /// The position of `IFDEQ` or `IFDNE`; 0 without them.
        private int digestAt;

        private Options(Arguments arguments) {
            this.arguments = arguments;
            this.expiry = new ExpiryChoice(arguments, "keepttl", Expiry.KEEP);
            int i = 3;
            while (i < arguments.count())
                i = parse(i);
            if (digestAt > 0 && condition != null) throw CommandError.syntax();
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
            if (digestAt == 0 && Digests.isCondition(arguments, i)) {
                digestAt = i;
                return i + 2;
            }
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

    private static CommandPlan set(PlanContext context, Arguments arguments) {
        var options = new Options(arguments);
        var expiry = options.expiry.expiry("set");
        if (options.digestAt > 0) return SET.call().plan(context, arguments);
        var condition = Objects.requireNonNullElse(options.condition, Condition.ALWAYS);
        var put = new Command.Put(arguments.bytes(1), arguments.bytes(2),
                options.returnsOld ? condition : context.withoutValue(condition),
                expiry == null ? Expiry.NEVER : expiry, options.returnsOld);
        return new CommandPlan(put, options.returnsOld ? ReplyFormats.VALUE : ReplyFormats.OK);
    }

    private static void setByDigest(Invocation call) {
        var options = new Options(call);
        if (options.digestAt == 0)
            throw new CommandError("ERR this SET is not a call: use Command.Put");
        var expiry = Objects.requireNonNullElse(options.expiry.expiry("set"), Expiry.NEVER);
        var key = call.key(1);
        var old = StringValue.find(call, key);
        boolean holds = Digests.holds(call, options.digestAt, old);
        if (options.returnsOld || !holds)
            call.reply().bulkString(old == null || !options.returnsOld ? null : old.readAll());
        else
            call.reply().ok();
        if (!holds) return;
        StringValue.replace(call, key, call.raw(2));
        call.keys().setExpiry(key, expiry);
        call.keys().announce(key, "set");
        if (expiry instanceof Expiry.In || expiry instanceof Expiry.At)
            call.keys().announce(key, StagedDatabase.GENERIC_EVENT, "expire");
    }

    private static void deleteByDigest(Invocation call) {
        if (call.count() != 4 || !Digests.isCondition(call, 2))
            throw new CommandError("ERR this DELEX is not a call: use Command.Delete");
        var value = StringValue.find(call, call.key(1));
        boolean deletes = value != null && Digests.holds(call, 2, value);
        if (deletes && call.keys().delete(call.key(1)))
            call.keys().announce(call.key(1), StagedDatabase.GENERIC_EVENT, "del");
        call.reply().flag(deletes);
    }

    private static CommandPlan setnx(PlanContext context, Arguments arguments) {
        return new CommandPlan(
                new Command.Put(arguments.bytes(1), arguments.bytes(2),
                        context.withoutValue(Condition.ABSENT)),
                ReplyFormats.DONE);
    }

    private static CommandPlan setex(PlanContext context, Arguments arguments) {
        return setExpiring(arguments, ExpiryOption.SECONDS, "setex");
    }

    private static CommandPlan psetex(PlanContext context, Arguments arguments) {
        return setExpiring(arguments, ExpiryOption.MILLIS, "psetex");
    }

    private static CommandPlan setExpiring(Arguments arguments, ExpiryOption unit,
            String command) {
        var expiry = unit.ofNewValue(arguments.integer(2), command);
        return new CommandPlan(
                new Command.Put(arguments.bytes(1), arguments.bytes(3), Condition.ALWAYS,
                        expiry, false),
                ReplyFormats.OK);
    }

    private static CommandPlan getset(PlanContext context, Arguments arguments) {
        return new CommandPlan(
                new Command.Put(arguments.bytes(1), arguments.bytes(2), Condition.ALWAYS,
                        Expiry.NEVER, true),
                ReplyFormats.VALUE);
    }

    private static CommandPlan mset(PlanContext context, Arguments arguments) {
        return new CommandPlan(puts(arguments, Condition.ALWAYS, "mset"), ReplyFormats.OK);
    }

    private static CommandPlan msetnx(PlanContext context, Arguments arguments) {
        return new CommandPlan(puts(arguments, context.withoutValue(Condition.ABSENT), "msetnx"),
                ReplyFormats.DONE);
    }

    private static CommandPlan msetex(PlanContext context, Arguments arguments) {
        long keys = arguments.integer(1, 1, Integer.MAX_VALUE, "ERR invalid numkeys value");
        if (2 + 2 * keys > arguments.count())
            throw new CommandError("ERR wrong number of key-value pairs");
        int end = 2 + 2 * (int) keys;
        var choice = new ExpiryChoice(arguments, "keepttl", Expiry.KEEP);
        var condition = Condition.ALWAYS;
        for (int i = end; i < arguments.count();) {
            if (arguments.is(i, "nx") || arguments.is(i, "xx")) {
                var wanted = arguments.is(i++, "nx") ? Condition.ABSENT : Condition.EXISTS;
                if (!condition.equals(Condition.ALWAYS) && !condition.equals(wanted))
                    throw CommandError.syntax();
                condition = wanted;
            } else {
                i = choice.parse(i);
            }
        }
        var expiry = Objects.requireNonNullElse(choice.expiry("msetex"), Expiry.NEVER);
        var pairs = arguments.allBytes().subList(1, end - 1);
        return new CommandPlan(puts(pairs, context.withoutValue(condition), expiry),
                ReplyFormats.DONE);
    }

    private static Command.Batch puts(Arguments arguments, Condition condition, String command) {
        if (arguments.count() % 2 == 0) throw CommandError.wrongNumber(command);
        return puts(arguments.allBytes(), condition, Expiry.NEVER);
    }

    private static Command.Batch puts(List<Bytes> pairs, Condition condition, Expiry expiry) {
        return new Command.Batch(LazyList.of(pairs.size() / 2, i -> new Command.Put(
                pairs.get(2 * i), pairs.get(2 * i + 1), condition, expiry, false)));
    }

    // Deletes.

    private static CommandPlan getdel(PlanContext context, Arguments arguments) {
        return new CommandPlan(new Command.Delete(arguments.bytes(1), Condition.ALWAYS, true),
                ReplyFormats.VALUE);
    }

    private static CommandPlan delifeq(PlanContext context, Arguments arguments) {
        return deleteIf(arguments.bytes(1), new Condition.ValueIs(arguments.bytes(2)));
    }

    private static CommandPlan delex(PlanContext context, Arguments arguments) {
        var key = arguments.bytes(1);
        if (arguments.count() == 2) return deleteIf(key, Condition.ALWAYS);
        if (arguments.count() != 4) throw CommandError.wrongNumber("delex");
        if (Digests.isCondition(arguments, 2)) return DELEX.call().plan(context, arguments);
        if (arguments.is(2, "ifeq"))
            return deleteIf(key, new Condition.ValueIs(arguments.bytes(3)));
        if (arguments.is(2, "ifne"))
            return deleteIf(key, new Condition.ValueIsNot(arguments.bytes(3)));
        return new CommandPlan(new Command.Delete(key, new Condition.At(Revision.NONE)),
                new UnknownCondition());
    }

    private static CommandPlan deleteIf(Bytes key, Condition condition) {
        return new CommandPlan(new Command.Delete(key, condition), ReplyFormats.DONE);
    }

    /// Redis looks for the key before it reads the condition. A delete that no key can meet does that.
    private static final class UnknownCondition implements ReplyFormat {
        @Override
        public void applied(Result result, ReplyWriter out) {
            ReplyFormats.DONE.applied(result, out);
        }

        @Override
        public void conditionFailed(@Nullable Versioned current, ReplyWriter out) {
            if (current == null)
                out.integer(0);
            else
                out.error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
        }
    }
}
