package org.bellwether.redis.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.jobs.QueueRole;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// A command as `COMMAND INFO` and `COMMAND DOCS` describe it. The permissions that it needs follow
/// from its categories and its keys.
///
/// @param name        lower case; `container|name` for a subcommand
/// @param arity       number of arguments, names included; if negative, the minimum
/// @param categories  including those that follow from the flags
/// @param tips        hints for clients and proxies: where to send the command, how to combine replies
/// @param since       the first version of Redis or Valkey with this command
/// @param cost        time complexity
/// @param deprecation null if the command is not deprecated
/// @param help        the subcommand `HELP`; null unless the command has subcommands
public record CommandSpec(String name, int arity, Set<CommandFlag> flags,
        Set<AclCategory> categories, List<KeySpec> keys, List<String> tips, String group,
        String since, String cost, String summary, @Nullable Deprecation deprecation,
        @Nullable CommandSpec help, QueueRole queueRole) {

    public record Deprecation(String since, String replacedBy) {}

    public boolean is(CommandFlag flag) {
        return flags.contains(flag);
    }

    public boolean accepts(int argumentCount) {
        return arity >= 0 ? argumentCount == arity : argumentCount >= -arity;
    }

    /// Returns the keys among arguments that the command [accepts][#accepts].
    public List<Bytes> keysIn(Arguments arguments) {
        return keysIn(arguments, _ -> true);
    }

    /// Like [#keysIn(Arguments)], for some of the specifications.
    public List<Bytes> keysIn(Arguments arguments, Predicate<KeySpec> isWanted) {
        var found = new ArrayList<Bytes>(keys.size());
        for (var spec : keys) {
            if (isWanted.test(spec)) spec.forEach(arguments, at -> found.add(arguments.bytes(at)));
        }
        return found;
    }

    /// Whether the number of arguments alone makes the argument at this position a key.
    public boolean isFixedKey(int position, int argumentCount) {
        return keys.stream().anyMatch(spec -> spec.isFixedKey(position, argumentCount));
    }

    /// Returns the number of keys if any number of them fills the arguments; otherwise 1.
    public int repeatedKeys(int argumentCount) {
        if (keys.isEmpty() || keys.getFirst().last() >= 0) return 1;
        var spec = keys.getFirst();
        return Math.max(1, (argumentCount - spec.first()) / spec.step());
    }
}
