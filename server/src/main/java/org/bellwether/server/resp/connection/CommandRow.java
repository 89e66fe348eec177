package org.bellwether.server.resp.connection;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.KeySpec.Search;
import org.bellwether.server.security.CommandKind;
import org.bellwether.server.security.TypeCategory;
import org.jspecify.annotations.Nullable;

/// Builds one row of the [CommandTable]. [#since] completes it.
public final class CommandRow {
    private final String group;
    private final String name;
    private final int arity;
    private final Set<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
    private final Set<AclCategory> categories = EnumSet.noneOf(AclCategory.class);
    private final List<KeySpec> keys = new ArrayList<>();
    private final List<String> tips = new ArrayList<>();
    private final List<CommandInfo> subcommands = new ArrayList<>();
    private String cost = "O(1)";
    private String helpVersion = "5.0.0";
    private AclCategory[] helpCategories = {};
    private CommandInfo.@Nullable Deprecation deprecation;
    private @Nullable Action action;
    private @Nullable Permission permission;

    private CommandRow(String group, String name, int arity) {
        this.group = group;
        this.name = name;
        this.arity = arity;
    }

    /// Commands with a common group and common categories.
    public record Group(String name, AclCategory... categories) {
        /// @param arity see [CommandInfo#arity]
        public CommandRow command(String command, int arity, CommandFlag... flags) {
            var row = new CommandRow(name, command, arity);
            row.flags.addAll(List.of(flags));
            return row.in(categories);
        }

        /// Begins the row of a command that the state machine performs as it is.
        public CommandRow call(RedisCommand command, CommandFlag... flags) {
            var row = command(command.redisName(), command.arity(), flags);
            row.flags.add(command.writes() ? CommandFlag.WRITE : CommandFlag.READONLY);
            var planner = new CallPlanner(command);
            return command.writes() ? row.writes(planner) : row.reads(planner);
        }
    }

    public CommandRow in(AclCategory... more) {
        categories.addAll(List.of(more));
        return this;
    }

    /// The first argument is a key.
    public CommandRow key(KeyFlag... keyFlags) {
        return key(1, keyFlags);
    }

    public CommandRow key(int position, KeyFlag... keyFlags) {
        return keys(new KeySpec(position, 0, 1, setOf(keyFlags), "", new Search.Fixed()));
    }

    /// The first argument is a key, and so is every `step`th argument after it.
    public CommandRow keysEvery(int step, KeyFlag... keyFlags) {
        return keys(new KeySpec(1, -1, step, setOf(keyFlags), "", new Search.Fixed()));
    }

    /// @param last see [KeySpec#last]
    public CommandRow keyRange(int first, int last, KeyFlag... keyFlags) {
        return keys(new KeySpec(first, last, 1, setOf(keyFlags), "", new Search.Fixed()));
    }

    /// The argument at this position is the number of keys, and they follow it.
    public CommandRow countedKeys(int position, KeyFlag... keyFlags) {
        return movableKeys(new Search.Counted(), position + 1, keyFlags);
    }

    /// A key follows a keyword, which stands at this position or later.
    public CommandRow keyAfter(String keyword, int position, KeyFlag... keyFlags) {
        return movableKeys(new Search.AfterKeyword(keyword), position, keyFlags);
    }

    /// The keys follow `STREAMS`, which stands at this position or later.
    public CommandRow streamKeys(int position, KeyFlag... keyFlags) {
        return movableKeys(new Search.AfterStreams(), position, keyFlags);
    }

    /// `SORT` makes keys from patterns and elements.
    public CommandRow patternKeys(KeyFlag... keyFlags) {
        return movableKeys(new Search.Unknown(), 0, keyFlags);
    }

    /// `SORT` can store its result under a key.
    public CommandRow sortTarget(KeyFlag... keyFlags) {
        return movableKeys(new Search.SortTarget(), 2, keyFlags);
    }

    private CommandRow movableKeys(Search search, int first, KeyFlag... keyFlags) {
        flags.add(CommandFlag.MOVABLEKEYS);
        return keys(new KeySpec(first, 0, 1, setOf(keyFlags), "", search));
    }

    /// Explains the flags of the last key.
    public CommandRow note(String notes) {
        var spec = keys.removeLast();
        return keys(new KeySpec(spec.first(), spec.last(), spec.step(), spec.flags(), notes,
                spec.search()));
    }

    public CommandRow tips(String... more) {
        tips.addAll(List.of(more));
        return this;
    }

    /// Sets the time complexity; the default is constant time.
    public CommandRow cost(String time) {
        cost = time;
        return this;
    }

    /// The time grows with the number of these things.
    public CommandRow linearIn(String things) {
        return cost("O(N) where N is the number of " + things + ".");
    }

    /// The time grows with the logarithm of the number of these things.
    public CommandRow logarithmicIn(String things) {
        return cost("O(log(N)) where N is the number of " + things + ".");
    }

    public CommandRow deprecated(String since, String replacedBy) {
        deprecation = new CommandInfo.Deprecation(since, replacedBy);
        return this;
    }

    /// Sets what a user must be allowed. Commands that only read or write keys need no such line.
    public CommandRow needs(Permission permission) {
        this.permission = permission;
        return this;
    }

    public CommandRow immediate(Action.Answer answer) {
        action = new Action.Immediate(answer);
        return this;
    }

    /// Like [#immediate], for a command that scripts can call too.
    public CommandRow simple(Action.SimpleAnswer answer) {
        return immediate(answer);
    }

    public CommandRow runsScript(Action.ScriptStarter starter) {
        permission = Permission.KEYS;
        action = new Action.RunsScript(starter);
        return this;
    }

    public CommandRow exclusive(Action.Task task) {
        action = new Action.Exclusive(task, null);
        return this;
    }

    /// @param inTransaction replies instead inside a transaction
    public CommandRow exclusive(Action.Task task, Action.Answer inTransaction) {
        action = new Action.Exclusive(task, inTransaction);
        return this;
    }

    public CommandRow reads(CommandPlan.Planner planner) {
        permission = Permission.KEYS;
        action = new Action.Reads(planner);
        return this;
    }

    public CommandRow writes(CommandPlan.Planner planner) {
        permission = Permission.KEYS;
        action = new Action.Writes(planner, null);
        return this;
    }

    /// @param withoutOptions used for the minimum of arguments, with which the command only reads
    public CommandRow writes(CommandPlan.Planner planner, CommandPlan.Planner withoutOptions) {
        permission = Permission.KEYS;
        action = new Action.Writes(planner, new Action.Reads(withoutOptions));
        return this;
    }

    public CommandRow subcommands(List<CommandInfo> more) {
        subcommands.addAll(more);
        cost = "Depends on subcommand.";
        return this;
    }

    /// Sets what is known about the subcommand `HELP`, which every command with subcommands gets.
    ///
    /// @param version the first version of Redis with it; the default is 5.0.0
    public CommandRow help(String version, AclCategory... in) {
        helpVersion = version;
        helpCategories = in;
        return this;
    }

    /// Completes the row.
    ///
    /// @param version the first version of Redis or Valkey with this command
    /// @throws IllegalStateException if the row does not say what a user must be allowed
    public CommandInfo since(String version, String summary) {
        categories.addAll(AclCategory.impliedBy(flags));
        // As in Redis, `+@read` does not allow `EVAL_RO`.
        if (categories.contains(AclCategory.SCRIPTING)) categories.remove(AclCategory.READ);
        if (!subcommands.isEmpty()) subcommands.add(help());
        return new CommandInfo(name, arity, Collections.unmodifiableSet(flags),
                Collections.unmodifiableSet(categories), List.copyOf(keys),
                List.copyOf(tips), group, version, cost, summary, deprecation,
                new CommandNames(subcommands), action, permission(), kind());
    }

    private @Nullable CommandKind kind() {
        if (permission == Permission.ADMIN) return CommandKind.ADMIN;
        if (categories.contains(AclCategory.SCRIPTING)) return CommandKind.SCRIPTING;
        return switch (name) {
            case "keys" -> CommandKind.KEYS;
            case "flushall" -> CommandKind.FLUSHALL;
            case "flushdb" -> CommandKind.FLUSHDB;
            case "info" -> CommandKind.INFO;
            case "sort" -> CommandKind.SORT;
            case "sort_ro" -> CommandKind.SORT_RO;
            case "restore" -> CommandKind.RESTORE;
            case "swapdb" -> CommandKind.SWAPDB;
            // Every user can subscribe to the events of Sentinel.
            case "unsubscribe", "punsubscribe" -> null;
            default -> {
                var type = categories.stream().map(each -> TypeCategory.named(each.word))
                        .filter(Objects::nonNull).findFirst();
                if (flags.contains(CommandFlag.WRITE))
                    yield type.map(TypeCategory::writing).orElse(CommandKind.WRITE);
                if (flags.contains(CommandFlag.READONLY))
                    yield type.map(TypeCategory::reading).orElse(CommandKind.READ);
                yield flags.contains(CommandFlag.PUBSUB) ? CommandKind.PUBSUB : null;
            }
        };
    }

    private Permission permission() {
        if (permission != null) return permission;
        if (action == null) return Permission.LOGIN;
        throw new IllegalStateException("the command " + name + " states no permission");
    }

    private CommandInfo help() {
        var lines = new ArrayList<String>();
        lines.add(name.toUpperCase(Locale.ROOT)
                + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        for (var each : subcommands) {
            lines.add(each.name().substring(name.length() + 1).toUpperCase(Locale.ROOT));
            lines.add("    " + each.summary());
        }
        lines.add("HELP");
        lines.add("    Print this help.");
        return new Group(group, helpCategories)
                .command(name + "|help", 2, CommandFlag.LOADING, CommandFlag.STALE)
                .needs(Permission.LOGIN)
                .immediate((_, _, out) -> {
                    out.array(lines.size());
                    for (var line : lines)
                        out.simpleString(line);
                })
                .since(helpVersion, "Returns the subcommands.");
    }

    private CommandRow keys(KeySpec spec) {
        keys.add(spec);
        return this;
    }

    private static Set<KeyFlag> setOf(KeyFlag... keyFlags) {
        var set = EnumSet.noneOf(KeyFlag.class);
        set.addAll(List.of(keyFlags));
        return Collections.unmodifiableSet(set);
    }
}
