package org.bellwether.redis.command;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bellwether.jobs.QueueRole;
import org.bellwether.redis.command.KeySpec.Search;
import org.jspecify.annotations.Nullable;

/// Builds a [CommandSpec]. A subclass adds how the command runs.
///
/// @param <B> the subclass
public abstract class SpecBuilder<B extends SpecBuilder<B>> {
    private final String group;
    private final String name;
    private final int arity;
    private final Set<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
    private final Set<AclCategory> categories = EnumSet.noneOf(AclCategory.class);
    private final List<KeySpec> keys = new ArrayList<>();
    private final List<String> tips = new ArrayList<>();
    private QueueRole queueRole = QueueRole.NONE;
    private String cost = "O(1)";
    private String helpVersion = "5.0.0";
    private AclCategory[] helpCategories = {};
    private CommandSpec.@Nullable Deprecation deprecation;

    protected SpecBuilder(String group, String name, int arity, CommandFlag... flags) {
        this.group = group;
        this.name = name;
        this.arity = arity;
        this.flags.addAll(List.of(flags));
    }

    protected abstract B self();

    public B in(AclCategory... more) {
        categories.addAll(List.of(more));
        return self();
    }

    /// The first argument is a key.
    public B key(KeyFlag... keyFlags) {
        return key(1, keyFlags);
    }

    public B key(int position, KeyFlag... keyFlags) {
        return keys(new KeySpec(position, 0, 1, setOf(keyFlags), "", new Search.Fixed()));
    }

    /// The first argument is a key, and so is every `step`th argument after it.
    public B keysEvery(int step, KeyFlag... keyFlags) {
        return keys(new KeySpec(1, -1, step, setOf(keyFlags), "", new Search.Fixed()));
    }

    /// @param last see [KeySpec#last]
    public B keyRange(int first, int last, KeyFlag... keyFlags) {
        return keys(new KeySpec(first, last, 1, setOf(keyFlags), "", new Search.Fixed()));
    }

    /// The argument at this position is the number of keys, and they follow it.
    public B countedKeys(int position, KeyFlag... keyFlags) {
        return movableKeys(new Search.Counted(), position + 1, keyFlags);
    }

    /// Like [#countedKeys], with a value after each key.
    public B countedPairs(int position, KeyFlag... keyFlags) {
        flags.add(CommandFlag.MOVABLEKEYS);
        return keys(new KeySpec(position + 1, 0, 2, setOf(keyFlags), "", new Search.Counted()));
    }

    /// A key follows a keyword, which stands at this position or later.
    public B keyAfter(String keyword, int position, KeyFlag... keyFlags) {
        return movableKeys(new Search.AfterKeyword(keyword), position, keyFlags);
    }

    /// The keys follow `STREAMS`, which stands at this position or later.
    public B streamKeys(int position, KeyFlag... keyFlags) {
        return movableKeys(new Search.AfterStreams(), position, keyFlags);
    }

    /// `SORT` makes keys from patterns and elements.
    public B patternKeys(KeyFlag... keyFlags) {
        return movableKeys(new Search.Unknown(), 0, keyFlags);
    }

    /// `SORT` can store its result under a key.
    public B sortTarget(KeyFlag... keyFlags) {
        return movableKeys(new Search.SortTarget(), 2, keyFlags);
    }

    private B movableKeys(Search search, int first, KeyFlag... keyFlags) {
        flags.add(CommandFlag.MOVABLEKEYS);
        return keys(new KeySpec(first, 0, 1, setOf(keyFlags), "", search));
    }

    /// Explains the flags of the last key.
    public B note(String notes) {
        var spec = keys.removeLast();
        return keys(new KeySpec(spec.first(), spec.last(), spec.step(), spec.flags(), notes,
                spec.search()));
    }

    /// Declares what the command does to a job queue. Only a declared pop gets redelivery.
    public B inQueues(QueueRole role) {
        queueRole = role;
        return self();
    }

    public B tips(String... more) {
        tips.addAll(List.of(more));
        return self();
    }

    /// Adds the [#tips] with which a cluster client sends the command to every node.
    public B forAllNodes() {
        return tips("request_policy:all_nodes", "response_policy:all_succeeded");
    }

    /// Sets the time complexity; the default is constant time.
    public B cost(String time) {
        cost = time;
        return self();
    }

    /// The time grows with the number of these things.
    public B linearIn(String things) {
        return cost("O(N) where N is the number of " + things + ".");
    }

    /// The time grows with the logarithm of the number of these things.
    public B logarithmicIn(String things) {
        return cost("O(log(N)) where N is the number of " + things + ".");
    }

    public B deprecated(String since, String replacedBy) {
        deprecation = new CommandSpec.Deprecation(since, replacedBy);
        return self();
    }

    /// Sets what is known about the subcommand `HELP`, which every command with subcommands gets.
    ///
    /// @param version the first version of Redis with it; the default is 5.0.0
    public B help(String version, AclCategory... in) {
        helpVersion = version;
        helpCategories = in;
        return self();
    }

    /// @param version the first version of Redis or Valkey with this command
    protected final CommandSpec spec(String version, String summary, boolean hasSubcommands) {
        if (removesElements() && queueRole == QueueRole.NONE)
            throw new IllegalStateException(name + " removes elements, but has no role in queues");
        categories.addAll(AclCategory.impliedBy(flags));
        // As in Redis, `+@read` does not allow `EVAL_RO`.
        if (categories.contains(AclCategory.SCRIPTING)) categories.remove(AclCategory.READ);
        return new CommandSpec(name, arity, Collections.unmodifiableSet(flags),
                Collections.unmodifiableSet(categories), List.copyOf(keys), List.copyOf(tips),
                group, version, cost, summary, deprecation, hasSubcommands ? helpSpec() : null,
                queueRole);
    }

    private boolean removesElements() {
        return (categories.contains(AclCategory.LIST) || categories.contains(AclCategory.SORTEDSET))
                && keys.stream().anyMatch(key -> key.flags().contains(KeyFlag.DELETE));
    }

    private CommandSpec helpSpec() {
        var helpFlags = EnumSet.of(CommandFlag.LOADING, CommandFlag.STALE);
        var all = AclCategory.impliedBy(helpFlags);
        all.addAll(List.of(helpCategories));
        return new CommandSpec(name + "|help", 2, helpFlags, all, List.of(), List.of(), group,
                helpVersion, "O(1)", "Returns the subcommands.", null, null, QueueRole.NONE);
    }

    private B keys(KeySpec spec) {
        keys.add(spec);
        return self();
    }

    private static Set<KeyFlag> setOf(KeyFlag... keyFlags) {
        var set = EnumSet.noneOf(KeyFlag.class);
        set.addAll(List.of(keyFlags));
        return Collections.unmodifiableSet(set);
    }
}
