package org.bellwether.resp.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.redis.command.KeyFlag;
import org.bellwether.redis.command.KeySpec;
import org.bellwether.redis.command.KeySpec.Search;
import org.bellwether.redis.glob.Glob;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// `COMMAND`: returns the table of commands. go-redis uses it to find the commands that a replica can serve, redis-py to
/// find the keys, and redis-cli to show help.
final class CommandCommand {
    private static final Group SERVER = new Group("server", AclCategory.CONNECTION);
    private static final String UNORDERED = "nondeterministic_output_order";
    private static final String PER_COMMAND = "O(N) where N is the number of commands.";

    private final CommandTable<ServedCommand> table;

    CommandCommand(CommandTable<ServedCommand> table) {
        this.table = table;
    }

    static List<ServedCommand> rows() {
        return List.of(command("command", -1).tips(UNORDERED).subcommands(List.of(
                command("command|count", 2).since("2.8.13", "Returns the number of commands."),
                command("command|docs", -2).tips(UNORDERED).cost(PER_COMMAND)
                        .since("7.0.0", "Returns the documentation of commands."),
                command("command|getkeys", -3)
                        .cost("O(N) where N is the number of arguments.")
                        .since("2.8.13", "Returns the keys among the arguments of a command."),
                command("command|getkeysandflags", -3)
                        .cost("O(N) where N is the number of arguments.")
                        .since("7.0.0", "Like GETKEYS, with what the command does with each key."),
                command("command|info", -2).tips(UNORDERED).cost(PER_COMMAND)
                        .since("2.8.13", "Returns the properties of commands."),
                command("command|list", -2).tips(UNORDERED).cost(PER_COMMAND)
                        .since("7.0.0", "Returns the names of commands.")))
                .cost(PER_COMMAND).help("5.0.0", AclCategory.CONNECTION)
                .since("2.8.13", "Returns the properties of all commands."));
    }

    private static CommandRow command(String name, int arity) {
        return SERVER.command(name, arity, CommandFlag.LOADING, CommandFlag.STALE)
                .needs(AccessRequirement.LOGIN)
                .immediate((session, arguments, out) -> new CommandCommand(
                        session.server().commands()).reply(arguments, out));
    }

    /// @param arguments of `COMMAND`; their number is already checked
    void reply(Arguments arguments, ReplyWriter out) {
        if (arguments.count() == 1) {
            all(out);
            return;
        }
        switch (arguments.text(1).toLowerCase(Locale.ROOT)) {
            case "count" -> out.integer(table.list().size());
            case "docs" -> docs(arguments, out);
            case "getkeys" -> getKeys(arguments.from(2), false, out);
            case "getkeysandflags" -> getKeys(arguments.from(2), true, out);
            case "info" -> info(arguments, out);
            case "list" -> list(arguments, out);
            default -> throw new IllegalArgumentException("not in the table");
        }
    }

    private void all(ReplyWriter out) {
        out.array(table.list().size());
        for (var command : table.list())
            info(command, out);
    }

    private void info(Arguments arguments, ReplyWriter out) {
        if (arguments.count() == 2) {
            all(out);
            return;
        }
        out.array(arguments.count() - 2);
        for (int i = 2; i < arguments.count(); i++) {
            var command = table.findByName(arguments.raw(i));
            if (command == null) {
                out.nullBulkString();
            } else {
                info(command, out);
            }
        }
    }

    private static void info(ServedCommand command, ReplyWriter out) {
        out.array(10);
        out.bulkString(command.name());
        out.integer(command.spec().arity());
        statuses(command.spec().flags().stream().map(flag -> flag.word).toList(), out);
        legacyKeys(command.spec().keys(), out);
        statuses(command.spec().categories().stream().map(category -> category.word).toList(), out);
        out.set(command.spec().tips().size());
        for (var tip : command.spec().tips())
            out.bulkString(tip);
        out.set(command.spec().keys().size());
        for (var spec : command.spec().keys())
            keySpec(spec, out);
        var subcommands = command.subcommands().list();
        out.set(subcommands.size());
        for (var each : subcommands)
            info(each, out);
    }

    /// First position, last position and step of a single range, for clients that do not know key specifications.
    private static void legacyKeys(List<KeySpec> keys, ReplyWriter out) {
        var fixed = keys.stream().filter(KeySpec::isFixed).toList();
        out.integer(fixed.isEmpty() ? 0 : fixed.getFirst().first());
        out.integer(fixed.isEmpty() ? 0 : fixed.getLast().legacyLast());
        out.integer(fixed.isEmpty() ? 0 : fixed.getFirst().step());
    }

    private static void keySpec(KeySpec spec, ReplyWriter out) {
        out.map(spec.notes().isEmpty() ? 3 : 4);
        if (!spec.notes().isEmpty()) {
            out.bulkString("notes");
            out.bulkString(spec.notes());
        }
        out.bulkString("flags");
        statuses(spec.flags().stream().map(flag -> flag.word).toList(), out);
        out.bulkString("begin_search");
        beginSearch(spec, out);
        out.bulkString("find_keys");
        switch (spec.search()) {
            case Search.Fixed _, Search.AfterKeyword _ -> range(spec.last(), spec.step(), 0, out);
            case Search.AfterStreams _ -> range(-1, spec.step(), 2, out);
            case Search.Counted _ -> {
                typeAndSpec("keynum", 3, out);
                field("keynumidx", 0, out);
                field("firstkey", 1, out);
                field("keystep", spec.step(), out);
            }
            case Search.SortTarget _, Search.Unknown _ -> typeAndSpec("unknown", 0, out);
        }
    }

    private static void beginSearch(KeySpec spec, ReplyWriter out) {
        switch (spec.search()) {
            case Search.Fixed _, Search.Counted _ -> {
                typeAndSpec("index", 1, out);
                field("index", spec.isFixed() ? spec.first() : spec.first() - 1, out);
            }
            case Search.AfterKeyword(var keyword) -> keyword(keyword, spec.first(), out);
            case Search.AfterStreams _ -> keyword("STREAMS", spec.first(), out);
            case Search.SortTarget _, Search.Unknown _ -> typeAndSpec("unknown", 0, out);
        }
    }

    private static void keyword(String keyword, int from, ReplyWriter out) {
        typeAndSpec("keyword", 2, out);
        field("keyword", keyword, out);
        field("startfrom", from, out);
    }

    /// @param limit 2 if only half of the range are keys; otherwise 0
    private static void range(int last, int step, int limit, ReplyWriter out) {
        typeAndSpec("range", 3, out);
        field("lastkey", last, out);
        field("keystep", step, out);
        field("limit", limit, out);
    }

    private static void typeAndSpec(String type, int fields, ReplyWriter out) {
        out.map(2);
        out.bulkString("type");
        out.bulkString(type);
        out.bulkString("spec");
        out.map(fields);
    }

    private static void field(String name, int value, ReplyWriter out) {
        out.bulkString(name);
        out.integer(value);
    }

    private static void statuses(Collection<String> words, ReplyWriter out) {
        out.set(words.size());
        for (var word : words)
            out.simpleString(word);
    }

    private void docs(Arguments arguments, ReplyWriter out) {
        var asked = new ArrayList<ServedCommand>();
        for (int i = 2; i < arguments.count(); i++) {
            var command = table.findByName(arguments.raw(i));
            if (command != null) asked.add(command);
        }
        docs(arguments.count() == 2 ? table.list() : asked, out);
    }

    private static void docs(List<ServedCommand> commands, ReplyWriter out) {
        out.map(commands.size());
        for (var command : commands) {
            out.bulkString(command.name());
            docs(command, out);
        }
    }

    private static void docs(ServedCommand command, ReplyWriter out) {
        var deprecation = command.spec().deprecation();
        boolean container = !command.subcommands().isEmpty();
        out.map(4 + (deprecation == null ? 0 : 3) + (container ? 1 : 0));
        field("summary", command.spec().summary(), out);
        field("since", command.spec().since(), out);
        field("group", command.spec().group(), out);
        field("complexity", command.spec().cost(), out);
        if (deprecation != null) {
            out.bulkString("doc_flags");
            statuses(List.of("deprecated"), out);
            field("deprecated_since", deprecation.since(), out);
            field("replaced_by", deprecation.replacedBy(), out);
        }
        if (container) {
            out.bulkString("subcommands");
            docs(command.subcommands().list(), out);
        }
    }

    private static void field(String name, String value, ReplyWriter out) {
        out.bulkString(name);
        out.bulkString(value);
    }

    private void list(Arguments arguments, ReplyWriter out) {
        var filter = filter(arguments);
        if (filter == null) {
            out.error("ERR syntax error");
            return;
        }
        var names = new ArrayList<String>();
        for (var command : table.list()) {
            if (filter.test(command)) names.add(command.name());
            for (var each : command.subcommands().list()) {
                if (filter.test(each)) names.add(each.name());
            }
        }
        out.array(names.size());
        for (var name : names)
            out.bulkString(name);
    }

    private static @Nullable Predicate<ServedCommand> filter(Arguments arguments) {
        if (arguments.count() == 2) return _ -> true;
        if (arguments.count() != 5 || !arguments.is(2, "filterby")) return null;
        if (arguments.is(3, "module")) return _ -> false;
        if (arguments.is(3, "aclcat")) {
            var word = "@" + arguments.text(4).toLowerCase(Locale.ROOT);
            return command -> command.spec().categories().stream()
                    .anyMatch(category -> category.word.equals(word));
        }
        if (!arguments.is(3, "pattern")) return null;
        var pattern = Glob.compileIgnoringCase(arguments.raw(4));
        return pattern == null
                ? _ -> false
                : command -> pattern.matches(command.name()
                        .getBytes(ISO_8859_1));
    }

    private void getKeys(Arguments asked, boolean withFlags, ReplyWriter out) {
        var command = table.find(asked);
        if (command == null) {
            out.error("ERR Invalid command specified");
        } else if (command.spec().keys().isEmpty()) {
            out.error("ERR The command has no key arguments");
        } else if (!command.spec().accepts(asked.count())) {
            out.error("ERR Invalid number of arguments specified for command");
        } else {
            var keys = command.spec().keysIn(asked);
            if (keys.isEmpty() && !command.is(CommandFlag.NO_MANDATORY_KEYS)) {
                out.error("ERR Invalid arguments specified for command");
            } else if (withFlags) {
                out.array(keys.size());
                for (var spec : command.spec().keys())
                    writeKeysWithFlags(command, spec, asked, out);
            } else {
                ReplyFormats.writeKeys(keys, out);
            }
        }
    }

    private static void writeKeysWithFlags(ServedCommand command, KeySpec spec, Arguments asked,
            ReplyWriter out) {
        boolean overwrites = command.name().equals("set")
                && IntStream.range(3, asked.count()).noneMatch(i -> asked.is(i, "get"));
        var flags = overwrites ? List.of(KeyFlag.OW, KeyFlag.UPDATE) : spec.flags();
        for (var key : command.spec().keysIn(asked, spec::equals)) {
            out.array(2);
            out.bulkString(key);
            statuses(flags.stream().filter(flag -> flag != KeyFlag.VARIABLE_FLAGS)
                    .map(flag -> flag.word).toList(), out);
        }
    }
}
