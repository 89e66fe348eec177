package org.bellwether.redis.key;

import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.Family.KEY;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.machine.number.Integers;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.command.DefinitionBuilder;
import org.bellwether.redis.command.Family;
import org.bellwether.redis.command.KeyFlag;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;

/// `OBJECT` and `MEMORY`: how a value is stored. The store differs from Redis here, so `OBJECT` replies what Redis would
/// reply for a value that was just set.
public final class ObjectCommands {
    private static final Family SERVER = new Family("server");
    /// Redis embeds strings up to this length in the object header.
    private static final int EMBEDDED_BYTES_MAX = 44;
    /// Size of a row without key and value, on disk and in the block cache: revisions, lengths, its share of the index.
    private static final int ROW_BYTES = 48;

    private ObjectCommands() {}

    @FunctionalInterface
    private interface Answer {
        void write(Result.Described value, ReplyWriter out);
    }

    public static List<CommandDefinition> definitions() {
        return List.of(
                SERVER.container("memory", "4.0.0", List.of(
                        SERVER.command("memory|usage", -3, READONLY).key(2, KeyFlag.RO)
                                .cost("O(1)").plannedBy(ObjectCommands::memoryUsage)
                                .since("4.0.0", "Returns the size of a key and its value.")))
                        .since("4.0.0", "Commands about memory."),
                KEY.container("object", "6.2.0", List.of(
                        object("encoding", ObjectCommands::encoding)
                                .since("2.2.3", "Returns how Redis would encode a value."),
                        object("freq", ObjectCommands::freq)
                                .since("4.0.0", "Returns an error; accesses are not counted."),
                        object("idletime", ObjectCommands::idletime)
                                .since("2.2.3", "Returns 0; the last access is not stored."),
                        object("refcount", ObjectCommands::refcount)
                                .since("2.2.3", "Returns 1 for every value."),
                        object("revision", ObjectCommands::revision)
                                .since("7.4.0", "Returns the revision that last changed a key.")))
                        .since("2.2.3", "Commands about the storage of values."));
    }

    private static DefinitionBuilder object(String name, CommandPlan.Planner planner) {
        return KEY.command("object|" + name, 3, READONLY).key(2, KeyFlag.RO)
                .tips("nondeterministic_output").plannedBy(planner);
    }

    private static CommandPlan encoding(PlanContext context, Arguments arguments) {
        return about(context, arguments, (value, out) -> out.bulkString(value.encoding()));
    }

    private static String encoding(Bytes value) {
        if (value.length() > EMBEDDED_BYTES_MAX) return "raw";
        return Integers.parse(value.array()) == null ? "embstr" : "int";
    }

    /// Redis has no such command. Revisions only rise, so that of a lock is a fencing number.
    private static CommandPlan revision(PlanContext context, Arguments arguments) {
        return about(context, arguments,
                (value, out) -> out.integer(value.history().modified().number()));
    }

    private static CommandPlan refcount(PlanContext context, Arguments arguments) {
        return about(context, arguments, (_, out) -> out.integer(1));
    }

    /// The last access is not stored, because every read would then be a write.
    private static CommandPlan idletime(PlanContext context, Arguments arguments) {
        return about(context, arguments, (_, out) -> out.integer(0));
    }

    private static CommandPlan freq(PlanContext context, Arguments arguments) {
        return about(context, arguments, (_, out) -> out.error("ERR An LFU maxmemory policy is not"
                + " selected, access frequency not tracked. Please note that when switching"
                + " between policies at runtime LRU and LFU data will take some time to adjust."));
    }

    private static CommandPlan about(PlanContext context, Arguments arguments, Answer answer) {
        return about(context.describe(arguments.bytes(2)), answer);
    }

    private static CommandPlan about(Read.Plain read, Answer answer) {
        return new CommandPlan(read, (result, out) -> {
            switch (result) {
                case Result.Described collection -> answer.write(collection, out);
                case Result.Found(var string) -> answer.write(new Result.Described(string,
                        "string", encoding(string.value()), string.value().length()), out);
                default -> out.nullBulkString();
            }
        });
    }

    private static CommandPlan memoryUsage(PlanContext context, Arguments arguments) {
        boolean sampled = arguments.count() == 5 && arguments.is(3, "samples");
        if (arguments.count() != 3 && !sampled) throw CommandError.syntax();
        if (sampled && arguments.integer(4) < 0) throw CommandError.syntax();
        long key = arguments.bytes(2).length();
        return about(new Read.Measure(arguments.bytes(2)), (value, out) -> out
                .integer(key + value.bytes() + ROW_BYTES));
    }
}
