package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.READONLY;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandContext;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandPlan;
import org.bellwether.server.resp.connection.CommandRow;
import org.bellwether.server.resp.connection.CommandRow.Group;
import org.bellwether.server.resp.connection.KeyFlag;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.RespWriter;
import org.bellwether.server.resp.protocol.WholeNumber;

/// `OBJECT` and `MEMORY`: how a value is stored. The store differs from Redis here, so `OBJECT` replies what Redis would
/// reply for a value that was just set.
final class ObjectCommands {
    private static final Group KEY = new Group("generic", AclCategory.KEYSPACE);
    private static final Group CONTAINER = new Group("generic");
    private static final Group SERVER = new Group("server");
    /// Redis embeds strings up to this length in the object header.
    private static final int EMBEDDED_BYTES_MAX = 44;
    /// Size of a row without key and value, on disk and in the block cache: revisions, lengths, its share of the index.
    private static final int ROW_BYTES = 48;

    private ObjectCommands() {}

    @FunctionalInterface
    private interface Answer {
        void write(Result.Described value, RespWriter out);
    }

    static List<CommandInfo> rows() {
        return List.of(
                SERVER.command("memory", -2).subcommands(List.of(
                        SERVER.command("memory|usage", -3, READONLY).key(2, KeyFlag.RO)
                                .cost("O(1)").reads(ObjectCommands::memoryUsage)
                                .since("4.0.0", "Returns the size of a key and its value.")))
                        .help("4.0.0").since("4.0.0", "Commands about memory."),
                CONTAINER.command("object", -2).subcommands(List.of(
                        object("encoding", ObjectCommands::encoding)
                                .since("2.2.3", "Returns how Redis would encode a value."),
                        object("freq", ObjectCommands::freq)
                                .since("4.0.0", "Returns an error; accesses are not counted."),
                        object("idletime", ObjectCommands::idletime)
                                .since("2.2.3", "Returns 0; the last access is not stored."),
                        object("refcount", ObjectCommands::refcount)
                                .since("2.2.3", "Returns 1 for every value.")))
                        .help("6.2.0", AclCategory.KEYSPACE)
                        .since("2.2.3", "Commands about the storage of values."));
    }

    private static CommandRow object(String name, CommandPlan.Planner planner) {
        return KEY.command("object|" + name, 3, READONLY).key(2, KeyFlag.RO)
                .tips("nondeterministic_output").reads(planner);
    }

    private static CommandPlan encoding(CommandContext context, Arguments arguments) {
        return about(arguments, (value, out) -> out.bulkString(value.encoding()));
    }

    private static String encoding(Bytes value) {
        if (value.length() > EMBEDDED_BYTES_MAX) return "raw";
        try {
            WholeNumber.parse(value.array());
            return "int";
        } catch (CommandError text) {
            return "embstr";
        }
    }

    private static CommandPlan refcount(CommandContext context, Arguments arguments) {
        return about(arguments, (_, out) -> out.integer(1));
    }

    /// The last access is not stored, because every read would then be a write.
    private static CommandPlan idletime(CommandContext context, Arguments arguments) {
        return about(arguments, (_, out) -> out.integer(0));
    }

    private static CommandPlan freq(CommandContext context, Arguments arguments) {
        return about(arguments, (_, out) -> out.error("ERR An LFU maxmemory policy is not"
                + " selected, access frequency not tracked. Please note that when switching"
                + " between policies at runtime LRU and LFU data will take some time to adjust."));
    }

    private static CommandPlan about(Arguments arguments, Answer answer) {
        return new CommandPlan(new Read.Describe(arguments.bytes(2)), (result, out) -> {
            switch (result) {
                case Result.Described collection -> answer.write(collection, out);
                case Result.Found(var string) -> answer.write(new Result.Described(string,
                        "string", encoding(string.value()), string.value().length()), out);
                default -> out.nullBulkString();
            }
        });
    }

    private static CommandPlan memoryUsage(CommandContext context, Arguments arguments) {
        boolean sampled = arguments.count() == 5 && arguments.is(3, "samples");
        if (arguments.count() != 3 && !sampled) throw CommandError.syntax();
        if (sampled && WholeNumber.parse(arguments.get(4)) < 0) throw CommandError.syntax();
        long key = arguments.bytes(2).length();
        return about(arguments, (value, out) -> out
                .integer(key + value.bytes() + ROW_BYTES));
    }
}
