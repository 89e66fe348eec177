package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.READONLY;
import static org.bellwether.server.resp.connection.CommandFlag.WRITE;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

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
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandContext;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandPlan;
import org.bellwether.server.resp.connection.CommandRow.Group;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.OutcomeErrors;
import org.bellwether.server.resp.protocol.ReplyFormat;
import org.bellwether.server.resp.protocol.ReplyFormats;
import org.bellwether.server.resp.protocol.RespWriter;
import org.bellwether.server.resp.protocol.WholeNumber;

/// The commands that read a value, or compute a new value from the old one.
final class StringCommands {
    private static final Group STRING = new Group("string", AclCategory.STRING);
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
        public void applied(Result result, RespWriter out) {
            ReplyFormats.NUMBER.applied(result, out);
        }

        @Override
        public String error(Outcome outcome) {
            return outcome instanceof Outcome.Refused(Refusal.OverLimit over)
                    && over.what().equals("value")
                            ? tooLong(over.limit())
                            : OutcomeErrors.of(outcome);
        }
    };

    private StringCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                STRING.command("append", 3, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .cost("O(N) where N is the length of the resulting value.")
                        .writes(StringCommands::append)
                        .since("2.0.0", "Appends bytes to a value."),
                STRING.command("decr", 2, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .writes(StringCommands::decr)
                        .since("1.0.0", "Decrements an integer by one; a missing key counts as 0."),
                STRING.command("decrby", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .writes(StringCommands::decrby)
                        .since("1.0.0", "Decrements an integer; a missing key counts as 0."),
                STRING.command("get", 2, READONLY, FAST).key(RO, ACCESS)
                        .reads(StringCommands::get).since("1.0.0", "Returns the value of a key."),
                STRING.command("getex", -2, WRITE, FAST).key(RW, ACCESS, UPDATE)
                        .note("RW and UPDATE because it changes the TTL")
                        .writes(StringCommands::getex, StringCommands::get)
                        .since("6.2.0", "Returns the value of a key and sets its expiry."),
                STRING.command("getrange", 4, READONLY).key(RO, ACCESS)
                        .cost("O(N) where N is the length of the returned part.")
                        .reads(StringCommands::getrange)
                        .since("2.4.0", "Returns a part of a value."),
                STRING.command("incr", 2, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .writes(StringCommands::incr)
                        .since("1.0.0", "Increments an integer by one; a missing key counts as 0."),
                STRING.command("incrby", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .writes(StringCommands::incrby)
                        .since("1.0.0", "Increments an integer; a missing key counts as 0."),
                STRING.command("incrbyfloat", 3, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .writes(StringCommands::incrbyfloat)
                        .since("2.6.0", "Adds to a decimal number; a missing key counts as 0."),
                STRING.command("mget", -2, READONLY, FAST).keysEvery(1, RO, ACCESS)
                        .tips("request_policy:multi_shard")
                        .cost("O(N) where N is the number of keys.")
                        .reads(StringCommands::mget)
                        .since("1.0.0", "Returns the values of several keys."),
                STRING.command("setrange", 4, WRITE, DENYOOM).key(RW, UPDATE)
                        .cost("O(N) where N is the length of the resulting value.")
                        .writes(StringCommands::setrange).since("2.2.0",
                                "Overwrites a part of a value, and extends the value if needed."),
                STRING.command("strlen", 2, READONLY, FAST).key(RO)
                        .reads(StringCommands::strlen)
                        .since("2.2.0", "Returns the length of a value in bytes."));
    }

    // Reads.

    private static CommandPlan get(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Read.Get(arguments.bytes(1)), ReplyFormats.VALUE);
    }

    private static CommandPlan mget(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Read.GetMany(arguments.allBytes()), ReplyFormats.VALUES);
    }

    private static CommandPlan strlen(CommandContext context, Arguments arguments) {
        return new CommandPlan(new Read.Describe(arguments.bytes(1)), LENGTH);
    }

    private static CommandPlan getrange(CommandContext context, Arguments arguments) {
        long start = WholeNumber.parse(arguments.get(2));
        long end = WholeNumber.parse(arguments.get(3));
        var call = new RedisCall(RedisCommand.GETRANGE, arguments.allBytes(), context.isResp3());
        return new CommandPlan(new Read.Query(call, 0, 0), (result, out) -> {
            if (result instanceof Result.Output(var reply)) {
                out.encoded(reply.array());
            } else {
                // Under older rules, a transaction reads the whole value.
                out.bulkString(part(ReplyFormats.bytes(result), start, end));
            }
        });
    }

    /// @param start first position; a negative one counts from the end
    /// @param end   last position, included; a negative one counts from the end
    private static Bytes part(Bytes whole, long start, long end) {
        long length = whole.length();
        long first = Math.max(0, start < 0 ? length + start : start);
        long last = Math.min(length - 1, Math.max(0, end < 0 ? length + end : end));
        boolean reversed = start < 0 && end < 0 && start > end;
        if (reversed || first > last) return Bytes.EMPTY;
        var part = new byte[(int) (last - first) + 1];
        System.arraycopy(whole.array(), (int) first, part, 0, part.length);
        return Bytes.wrap(part);
    }

    /// Without options, `GETEX` runs as [#get] instead.
    private static CommandPlan getex(CommandContext context, Arguments arguments) {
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

    private static CommandPlan incr(CommandContext context, Arguments arguments) {
        return add(arguments, 1);
    }

    private static CommandPlan decr(CommandContext context, Arguments arguments) {
        return add(arguments, -1);
    }

    private static CommandPlan incrby(CommandContext context, Arguments arguments) {
        return add(arguments, WholeNumber.parse(arguments.get(2)));
    }

    private static CommandPlan decrby(CommandContext context, Arguments arguments) {
        long number = WholeNumber.parse(arguments.get(2));
        // This number has no positive counterpart.
        if (number == Long.MIN_VALUE) throw new CommandError("ERR decrement would overflow");
        return add(arguments, -number);
    }

    private static CommandPlan add(Arguments arguments, long number) {
        return edit(arguments, new Amendment.Add(number), ReplyFormats.NUMBER);
    }

    private static CommandPlan incrbyfloat(CommandContext context, Arguments arguments) {
        return edit(arguments, new Amendment.AddDecimal(arguments.bytes(2)), DIGITS);
    }

    private static CommandPlan append(CommandContext context, Arguments arguments) {
        return edit(arguments, new Amendment.Append(arguments.bytes(2)), ReplyFormats.NUMBER);
    }

    private static CommandPlan setrange(CommandContext context, Arguments arguments) {
        long offset = WholeNumber.parse(arguments.get(2));
        if (offset < 0) throw new CommandError("ERR offset is out of range");
        var bytes = arguments.bytes(3);
        long length = offset + bytes.length();
        int lengthMax = Limits.STRING_BYTES_MAX;
        if (!bytes.isEmpty() && (length < 0 || length > lengthMax)) {
            throw new CommandError(tooLong(lengthMax), new Refusal.OverLimit("value",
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
