package org.bellwether.redis.string;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.STRING;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Expiry;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.key.ExpiryChoice;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.redis.toolkit.ReplyFormat;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;

/// The commands that read a value, or compute a new value from the old one.
public final class StringCommands {
    private static final ReplyFormat LENGTH = (result, out) -> {
        if (!(result instanceof Result.Described described)) {
            out.integer(ReplyFormats.bytes(result).length());
        } else if (described.type().equals("string")) {
            out.integer(described.bytes());
        } else {
            out.error(OutcomeErrors.of(new Outcome.Refused(Refusal.WRONG_TYPE)));
        }
    };
    private static final ReplyFormat DIGITS = (result, out) -> out
            .bulkString(((Result.Text) result).digits());

    /// The store has a lower limit under older rules, and for the argument itself.
    private static final ReplyFormat NEW_LENGTH = new ReplyFormat() {
        @Override
        public void applied(Result result, ReplyWriter out) {
            ReplyFormats.NUMBER.applied(result, out);
        }

        @Override
        public String error(Outcome outcome) {
            return outcome instanceof Outcome.Refused(Refusal.OverLimit over)
                    && over.isAbout(Subject.VALUE)
                            ? tooLong(over.limit())
                            : OutcomeErrors.of(outcome);
        }
    };

    private static final String PART_COST = "O(N) where N is the length of the returned part.";
    private static final CommandDefinition GETRANGE = STRING.command("getrange", 4, READONLY)
            .key(RO, ACCESS).cost(PART_COST)
            .plannedBy(StringCommands::getrange)
            .handledBy(StringCommands::readRange)
            .since("2.4.0", "Returns a part of a value.");

    private StringCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                STRING.command("append", 3, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .cost("O(N) where N is the number of bytes written.")
                        .plannedBy(StringCommands::append)
                        .since("2.0.0", "Appends bytes to a value."),
                STRING.command("decr", 2, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .plannedBy(StringCommands::decr)
                        .since("1.0.0", "Decrements an integer by one; a missing key counts as 0."),
                STRING.command("decrby", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .plannedBy(StringCommands::decrby)
                        .since("1.0.0", "Decrements an integer; a missing key counts as 0."),
                STRING.command("digest", 2, READONLY, FAST).key(RO, ACCESS).linearIn("bytes")
                        .handledBy(Digests::digest)
                        .since("8.4.0", "Returns the XXH3 hash of a value."),
                STRING.command("get", 2, READONLY, FAST).key(RO, ACCESS)
                        .plannedBy(StringCommands::get)
                        .since("1.0.0", "Returns the value of a key."),
                STRING.command("getex", -2, WRITE, FAST).key(RW, ACCESS, UPDATE)
                        .note("RW and UPDATE because it changes the TTL")
                        .plannedBy(StringCommands::getex)
                        .readsIf(arguments -> arguments.count() == 2, StringCommands::get)
                        .since("6.2.0", "Returns the value of a key and sets its expiry."),
                GETRANGE,
                STRING.command("substr", 4, READONLY).key(RO, ACCESS).cost(PART_COST)
                        .deprecated("2.0.0", "`GETRANGE`").plannedBy(StringCommands::getrange)
                        .since("1.0.0", "Returns a part of a value."),
                STRING.command("incr", 2, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .plannedBy(StringCommands::incr)
                        .since("1.0.0", "Increments an integer by one; a missing key counts as 0."),
                STRING.command("incrby", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .plannedBy(StringCommands::incrby)
                        .since("1.0.0", "Increments an integer; a missing key counts as 0."),
                STRING.command("incrbyfloat", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .plannedBy(StringCommands::incrbyfloat)
                        .since("2.6.0", "Adds to a decimal number; a missing key counts as 0."),
                STRING.command("increx", -2, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .handledBy(BoundedIncrement::perform)
                        .since("8.8.0",
                                "Adds to a number within bounds, and sets its expiry time."),
                STRING.command("lcs", -3, READONLY).keyRange(1, 1, RO, ACCESS)
                        .cost("O(N*M) for strings of N and M bytes.")
                        .handledBy(CommonSubsequence::lcs)
                        .since("7.0.0", "Finds the longest common subsequence of two strings."),
                STRING.command("mget", -2, READONLY, FAST).keysEvery(1, RO, ACCESS)
                        .tips("request_policy:multi_shard")
                        .cost("O(N) where N is the number of keys.")
                        .plannedBy(StringCommands::mget)
                        .since("1.0.0", "Returns the values of several keys."),
                STRING.command("setrange", 4, WRITE, DENYOOM).key(RW, UPDATE)
                        .cost("O(N) where N is the number of bytes written.")
                        .plannedBy(StringCommands::setrange).since("2.2.0",
                                "Overwrites a part of a value, and extends the value if needed."),
                STRING.command("strlen", 2, READONLY, FAST).key(RO)
                        .plannedBy(StringCommands::strlen)
                        .since("2.2.0", "Returns the length of a value in bytes."));
    }

    // Reads.

    private static CommandPlan get(PlanContext context, Arguments arguments) {
        return new CommandPlan(new Read.Get(arguments.bytes(1)), ReplyFormats.VALUE);
    }

    private static CommandPlan mget(PlanContext context, Arguments arguments) {
        return new CommandPlan(new Read.GetMany(arguments.allBytes()), ReplyFormats.VALUES);
    }

    private static CommandPlan strlen(PlanContext context, Arguments arguments) {
        return new CommandPlan(context.describe(arguments.bytes(1)), LENGTH);
    }

    /// The part of a string that `GETRANGE` names.
    ///
    /// @param start first position; a negative one counts from the end
    /// @param end   last position, included; a negative one counts from the end
    private record Part(long start, long end) {
        Part(Arguments arguments) {
            this(arguments.integer(2), arguments.integer(3));
        }

        int first(int length) {
            return Math.clamp(start < 0 ? length + start : start, 0, length);
        }

        int count(int length) {
            if (start < 0 && end < 0 && start > end) return 0;
            long last = Math.min(length - 1, Math.max(0, end < 0 ? length + end : end));
            return (int) Math.max(0, last - first(length) + 1);
        }
    }

    private static CommandPlan getrange(PlanContext context, Arguments arguments) {
        var part = new Part(arguments);
        var call = new StoreCall(GETRANGE.call(), arguments.allBytes(), context.isResp3());
        return new CommandPlan(new Read.DefinedQuery(call, 0, 0), (result, out) -> {
            if (result instanceof Result.Output(var reply)) {
                out.encoded(reply.array());
                return;
            }
            // Under older rules, a transaction reads the whole value.
            var whole = ReplyFormats.bytes(result).array();
            int first = part.first(whole.length);
            out.bulkString(Arrays.copyOfRange(whole, first, first + part.count(whole.length)));
        });
    }

    private static void readRange(Invocation call) {
        var part = new Part(call);
        var value = StringValue.find(call, call.key(1));
        int count = value == null ? 0 : part.count(value.length());
        if (value == null || count == 0) {
            call.reply().bulkString("");
            return;
        }
        call.reply().requireRoom(count);
        call.reply().bulkString(value.read(part.first(value.length()), count));
    }

    /// Without options, `GETEX` runs as [#get] instead.
    private static CommandPlan getex(PlanContext context, Arguments arguments) {
        var key = arguments.bytes(1);
        var option = new ExpiryChoice(arguments, "persist", Expiry.NEVER);
        int i = 2;
        while (i < arguments.count())
            i = option.parse(i);
        try {
            var expiry = Objects.requireNonNull(option.expiry("getex"), "there is an option");
            return new CommandPlan(new Command.Expire(key, expiry, When.ALWAYS, true),
                    ReplyFormats.VALUE);
        } catch (CommandError invalidTime) {
            return errorUnlessAbsent(key, invalidTime);
        }
    }

    /// Redis looks up the key before it checks the time. The command changes nothing, because "never" is not earlier than
    /// any time.
    private static CommandPlan errorUnlessAbsent(Bytes key, CommandError error) {
        var lookup = new Command.Expire(key, Expiry.NEVER, When.EARLIER, true);
        return new CommandPlan(lookup, (result, out) -> {
            if (ReplyFormats.value(result) == null) {
                out.nullBulkString();
            } else {
                out.error(error.reply());
            }
        });
    }

    // Edits.

    private static CommandPlan incr(PlanContext context, Arguments arguments) {
        return add(arguments, 1);
    }

    private static CommandPlan decr(PlanContext context, Arguments arguments) {
        return add(arguments, -1);
    }

    private static CommandPlan incrby(PlanContext context, Arguments arguments) {
        return add(arguments, arguments.integer(2));
    }

    private static CommandPlan decrby(PlanContext context, Arguments arguments) {
        long number = arguments.integer(2);
        // This number has no positive counterpart.
        if (number == Long.MIN_VALUE) throw new CommandError("ERR decrement would overflow");
        return add(arguments, -number);
    }

    private static CommandPlan add(Arguments arguments, long number) {
        return edit(arguments, new Amendment.Add(number), ReplyFormats.NUMBER);
    }

    private static CommandPlan incrbyfloat(PlanContext context, Arguments arguments) {
        return edit(arguments, new Amendment.AddDecimal(arguments.bytes(2)), DIGITS);
    }

    private static CommandPlan append(PlanContext context, Arguments arguments) {
        return edit(arguments, new Amendment.Append(arguments.bytes(2)), ReplyFormats.NUMBER);
    }

    private static CommandPlan setrange(PlanContext context, Arguments arguments) {
        long offset = arguments.integer(2);
        if (offset < 0) throw new CommandError("ERR offset is out of range");
        var bytes = arguments.bytes(3);
        long length = offset + bytes.length();
        int lengthMax = Limits.STRING_BYTES_MAX;
        if (!bytes.isEmpty() && (length < 0 || length > lengthMax)) {
            throw new CommandError(tooLong(lengthMax), new Refusal.OverLimit(Subject.VALUE,
                    length < 0 ? Long.MAX_VALUE : length, lengthMax, "bytes"));
        }
        return edit(arguments, new Amendment.Overwrite((int) Math.min(offset, lengthMax), bytes),
                NEW_LENGTH);
    }

    private static String tooLong(long lengthMax) {
        return "ERR string exceeds maximum allowed size (" + lengthMax + " bytes)";
    }

    private static CommandPlan edit(Arguments arguments, Amendment edit, ReplyFormat format) {
        return new CommandPlan(new Command.Edit(arguments.bytes(1), edit), format);
    }
}
